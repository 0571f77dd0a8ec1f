import type { JsonSchema } from '#actors/pocket/rpc/io/openapi/types.ts';

/**
 * A response as a later release might send it: each object has a new field, and each growing list a new value.
 * @param schema without references
 * @param hasNewForms also replaces each member of a union with an unknown form
 */
export function fromLaterRelease(json: unknown, schema: JsonSchema, hasNewForms: boolean): unknown {
  const { properties, additionalProperties, items, anyOf } = schema;
  const grow = (inner: unknown, its: JsonSchema = {}) => fromLaterRelease(inner, its, hasNewForms);
  if (json === null) return json;
  if (anyOf?.[1]?.type === 'null') return grow(json, anyOf[0]);
  if (schema['x-extensible-enum']) return 'later_value';
  if (typeof json !== 'object') return json;
  if (Array.isArray(json)) return json.map((item) => grow(item, items));
  if (anyOf && hasNewForms) return { later_form: 1 };
  if (anyOf)
    return grow(
      json,
      anyOf.find(({ required }) => required?.every((name) => name in json)),
    );
  const fields = Object.entries(json).map(([name, field]) => [
    name,
    grow(field, properties?.[name] ?? Object(additionalProperties)),
  ]);
  return { ...Object.fromEntries(fields), ...(properties && { later_field: 1 }) };
}
