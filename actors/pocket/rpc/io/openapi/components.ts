import { isDeepStrictEqual } from 'node:util';
import { toPascalCase } from '#api/routes/route.ts';
import { invariant } from '#runtime/errors.ts';
import type { Components, JsonSchema, Operation, Response } from './types.ts';

/**
 * Moves schemas and error responses to the document's components, so that a generated client has one type for each.
 * A schema is named by its `title`. An object without one is named after its place, as in `GovernanceFeature`.
 */

type Schemas = Components['schemas'];

const ERROR_RESPONSES: Readonly<Record<string, readonly [name: string, description: string]>> = {
  400: ['BadRequest', 'The request is invalid. The message names the field.'],
  403: ['Forbidden', 'This origin or host name may not use the route.'],
  404: ['NotFound', 'The node has no such record, page or height.'],
  410: ['Pruned', 'The node no longer has this height. Use a later one, or an archive node.'],
  413: ['BodyTooLarge', 'The body exceeds the limit of the route.'],
  415: ['UnsupportedMediaType', 'The route does not accept this content type.'],
  503: ['Unavailable', 'The node is busy or restarting. Repeat the request after `retry-after` seconds.'],
  504: ['Timeout', 'The request took too long. It is safe to repeat.'],
};
const PLAIN_ERROR = { 'application/json': { schema: { $ref: '#/components/schemas/ApiError' } } };

/** Leaves references in the operations. */
export function shareComponents(operations: readonly Operation[]): Components {
  const { schemas, responses }: Components = { schemas: {}, responses: {} };
  for (const operation of operations) {
    const name = toPascalCase(operation.operationId);
    shareBody(schemas, operation.requestBody, `${name}Request`);
    for (const [status, response] of Object.entries(operation.responses)) {
      shareBody(schemas, response, /^Get(.*)/.exec(name)?.[1] ?? `${name}Response`);
      if (!isDeepStrictEqual(response.content, PLAIN_ERROR)) continue;
      const [shared, description] = ERROR_RESPONSES[status]!;
      responses[shared] = { description, content: PLAIN_ERROR };
      operation.responses[status] = { $ref: `#/components/responses/${shared}` };
    }
  }
  return { schemas: Object.fromEntries(Object.entries(schemas).sort(([a], [b]) => (a < b ? -1 : 1))), responses };
}

function shareBody(schemas: Schemas, body: Response | undefined, place: string): void {
  for (const media of Object.values(body?.content ?? {})) media.schema = share(schemas, media.schema, place);
}

/** @param isField a field's description tells what the value means there, so it stays beside the reference */
function share(schemas: Schemas, inline: JsonSchema, place: string, isField = false): JsonSchema {
  const { title, description, ...rest } = inline;
  const name = title ?? place;
  const schema = shareParts(schemas, rest, name);
  if (title === undefined && schema.properties === undefined) return { description, ...schema };
  const { description: earlier, ...known } = schemas[name] ?? schema;
  invariant(isDeepStrictEqual(known, schema), `two different schemas of the API are named ${name}`);
  schemas[name] = { description: isField ? earlier : (earlier ?? description), ...schema };
  return { $ref: `#/components/schemas/${name}`, ...(isField && { description }) };
}

function shareParts(schemas: Schemas, schema: JsonSchema, name: string): JsonSchema {
  const { properties, additionalProperties: values, items, anyOf } = schema;
  const shareItem = (item: JsonSchema) => share(schemas, item, name.replace(/s$/, ''));
  const fields = Object.entries(properties ?? {}).map(([key, field]) => [
    key,
    share(schemas, field, name + toPascalCase(key), true),
  ]);
  return {
    ...schema,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(typeof values === 'object' && { additionalProperties: shareItem(values) }),
    ...(items && { items: shareItem(items) }),
    ...(anyOf && { anyOf: anyOf.toSorted(mostFieldsFirst).map((one) => share(schemas, one, name)) }),
  };
}

/** A generated client takes the first form whose required fields are present, and would read a report as a claim. */
function mostFieldsFirst(a: JsonSchema, b: JsonSchema): number {
  const count = (fields: object = {}) => Object.keys(fields).length;
  return count(b.properties) - count(a.properties) || count(b.required) - count(a.required);
}
