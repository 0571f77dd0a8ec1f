import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configJsonSchema } from '../../config/schema.ts';
import { configReference } from './config.ts';

/** The names of all properties in a JSON Schema, however they are nested. */
function propertyNames(schema: unknown): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const own = Object.keys((schema as { properties?: object }).properties ?? {});
  return [...own, ...Object.values(schema).flatMap(propertyNames)];
}

test('the configuration reference lists every key, including those inside maps and lists', async () => {
  const reference = await configReference();
  const missing = propertyNames(configJsonSchema()).filter(
    (name) => !new RegExp(`^## ${name}$|^\\| \`(\\S+\\.)?${name}[\`.]`, 'm').test(reference),
  );
  assert.deepEqual(missing, []);
  assert.match(reference, /^\| `servicer\.\w+\.<name>\.url` \| string \| required \|/m);
});
