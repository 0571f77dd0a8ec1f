import swagger from '@fastify/swagger';
import type { FastifyInstance } from 'fastify';
import * as z from 'zod';

/** Serves the OpenAPI document, generated from the schemas that validate requests. */
export async function registerOpenApi(app: FastifyInstance, version: string): Promise<void> {
  await app.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: {
        title: 'Potoroo node API',
        version,
        description: 'Pocket Network V1 routes and shapes. Every error is {code, message}; the codes are in errors.md.',
      },
    },
    transform: ({ schema, url }) => ({ schema: jsonSchemas(schema ?? {}), url }),
  });
  app.get('/v1/openapi.json', { schema: { hide: true } }, (_request, reply) => reply.send(app.swagger()));
}

function jsonSchemas(schema: object): Record<string, unknown> {
  const out: Record<string, unknown> = { ...schema };
  for (const part of ['body', 'querystring'] as const) {
    if (out[part] instanceof z.ZodType) out[part] = jsonSchema(out[part], 'input');
  }
  const answers = Object.entries((out.response ?? {}) as Record<string, unknown>);
  if (answers.length > 0) {
    out.response = Object.fromEntries(answers.map(([status, answer]) => [status, answerSchema(answer)]));
  }
  return out;
}

/** Converts a response schema. Responses other than JSON list their schemas by content type. */
function answerSchema(answer: unknown): unknown {
  if (answer instanceof z.ZodType) return schemaOf(answer);
  const { content = {}, ...rest } = answer as { content?: Record<string, { schema: unknown }> };
  const parts = Object.entries(content).map(([type, { schema }]) => [type, { schema: schemaOf(schema) }]);
  return { ...rest, content: Object.fromEntries(parts) };
}

function schemaOf(schema: unknown): unknown {
  return schema instanceof z.ZodType ? jsonSchema(schema, 'output') : schema;
}

function jsonSchema(schema: z.ZodType, io: 'input' | 'output'): unknown {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io, unrepresentable: 'any' });
  return rest;
}
