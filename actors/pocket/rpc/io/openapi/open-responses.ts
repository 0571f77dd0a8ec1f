import type { JsonSchema } from './types.ts';

/** The last form of every union of objects. */
export const OTHER_FORM = {
  title: 'OtherForm',
  description: 'A form that a later release has added.',
  type: 'object',
  additionalProperties: true,
} as const satisfies JsonSchema;

/**
 * Lets a response have the fields, values and forms that later releases add, because generated clients enforce the
 * schema. A constant stays, such as the name of an event: it tells the forms of a union apart.
 */
export function openResponse({ enum: values, oneOf, anyOf = oneOf, ...schema }: JsonSchema): JsonSchema {
  const { properties, additionalProperties, items } = schema;
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, openResponse(field)]);
  const otherForms = anyOf?.every((form) => form.properties) ? [OTHER_FORM] : [];
  return {
    ...schema,
    // Some generators close an object that does not say this.
    ...(properties && { properties: Object.fromEntries(fields), additionalProperties: true }),
    ...(typeof additionalProperties === 'object' && { additionalProperties: openResponse(additionalProperties) }),
    ...(items && { items: openResponse(items) }),
    ...(anyOf && { anyOf: [...anyOf.map(openResponse), ...otherForms] }),
    ...(values && { 'x-extensible-enum': values }),
  };
}
