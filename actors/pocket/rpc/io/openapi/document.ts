import swagger from '@fastify/swagger';
import type { FastifyInstance, FastifySchema } from 'fastify';
import * as z from 'zod';
import { BINARY_TYPE, HEIGHT_HEADER, NETWORK_HEADER, SYNCING_HEADER } from '#api/routes/route.ts';
import { shareComponents } from './components.ts';
import { openResponse } from './open-responses.ts';
import { EXAMPLES } from './recorded-examples.ts';
import type { Document, Example, JsonSchema, Operation } from './types.ts';

const DESCRIPTION =
  'Pocket Network V1 routes and shapes. Every error is {code, message}; the codes are in errors.md. ' +
  'Later releases add fields, values and forms to responses: x-extensible-enum lists the values so far. ' +
  'Examples are from a local network. In responses, lists are cut to their first items, and hex above 64 bytes to 16 bytes. ' +
  `The response header ${NETWORK_HEADER} names the network, and ${HEIGHT_HEADER} a height that the node had committed when the request arrived. ${SYNCING_HEADER} is present while the node knows that it is not in sync.`;

/** Serves the OpenAPI document, generated from the route table. */
export async function registerOpenApi(app: FastifyInstance, version: string): Promise<void> {
  await app.register(swagger, {
    openapi: { openapi: '3.1.0', info: { title: 'Potoroo node API', version, description: DESCRIPTION } },
    transform: ({ schema, url }) => ({ schema: convertSchemas(withBinaryBody(schema ?? {}), 'input') as object, url }),
    transformObject: (generated) =>
      completeDocument((generated as { openapiObject: object }).openapiObject as Document),
  });
  app.get('/v1/openapi.json', { schema: { hide: true } }, (_request, reply) => reply.send(app.swagger()));
}

function completeDocument(document: Document): object {
  const operations = Object.values(document.paths).flatMap((methods) => Object.values(methods));
  for (const operation of operations) {
    const example = EXAMPLES[operation.operationId];
    if (example !== undefined) addExample(operation, JSON.parse(example));
  }
  return { ...document, components: shareComponents(operations) };
}

function addExample({ parameters = [], requestBody, responses }: Operation, example: Example): void {
  for (const parameter of parameters) parameter.example = example.request[parameter.name];
  if (requestBody !== undefined) requestBody.content['application/json']!.example = example.request;
  for (const media of Object.values(responses[200]!.content!)) media.example = example.response;
}

/** Lists both content types of a route that also accepts a binary body. */
function withBinaryBody({ binaryRequest, ...schema }: FastifySchema & { binaryRequest?: string }): FastifySchema {
  if (binaryRequest === undefined) return schema;
  const binary = { type: 'string', format: 'binary', description: binaryRequest };
  const content = { 'application/json': { schema: schema.body }, [BINARY_TYPE]: { schema: binary } };
  return { ...schema, body: { content } };
}

/** Replaces each zod schema in the description of a route with its JSON schema. */
function convertSchemas(value: unknown, io: 'input' | 'output'): unknown {
  if (value instanceof z.core.$ZodType)
    return io === 'output' ? openResponse(jsonSchema(value, io)) : jsonSchema(value, io);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [key, convertSchemas(inner, key === 'response' ? 'output' : io)]),
  );
}

/** What this version sends or accepts. Our clients accept more: see `txMessage`. */
function jsonSchema(schema: z.core.$ZodType, io: 'input' | 'output'): JsonSchema {
  const { $schema: _, ...converted } = z.toJSONSchema(schema, {
    io,
    unrepresentable: 'any',
    override({ zodSchema, jsonSchema: json }) {
      const { documentedAs } = z.globalRegistry.get(zodSchema) ?? {};
      if (documentedAs instanceof z.ZodType) Object.assign(json, jsonSchema(documentedAs, io));
      // Without a format, many generators choose 32 bits, which hold no time in ms.
      if (json.type === 'integer' && json.maximum === Number.MAX_SAFE_INTEGER) json.format = 'int64';
      if (io === 'output' && json.type === 'number') json.format = 'double';
      delete json.documentedAs;
    },
  });
  return converted as JsonSchema;
}
