import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { configJsonSchema } from '#config/schema.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { ROOT, readPage } from '#test/support/pages.ts';
import { byronConfigReference, configReference, ibcConfigReference } from './config.ts';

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

test('the configuration reference has the description of a nested section', async () => {
  assert.match(await configReference(), /^\| `\S+\.health_check` \| object \| +\| A request that/m);
});

test('every key of ibc.json and of a Byron node has a description', () => {
  const references = ibcConfigReference() + byronConfigReference();
  assert.match(references, /^\| `chains\.<name>\.gas_price` \| string \| required \|/m);
  assert.match(references, /^\| `TargetNumberOfKnownPeers` .*default: 150/m);
  assert.deepEqual(references.match(/^\| `.*\| +\|$/gm), null);
});

test('every configuration key is named by a test', () => {
  const sources = ['actors', 'cli', 'config', 'nodes', 'test']
    .flatMap((top) => listDirectory(join(ROOT, top), { recursive: true }).map((one) => join(top, one)))
    // Scenarios and simulators count. Shared harnesses do not, because they set keys without testing them.
    .filter((file) => /\.test\.ts$|^test\/(?!support\/).*\.ts$/.test(file) && !file.includes('node_modules'))
    .map(readPage)
    .join('\n');
  const missing = propertyNames(configJsonSchema()).filter((name) => !new RegExp(`\\b${name}\\b`).test(sources));
  assert.deepEqual(missing, [], `Add a test that sets each of these keys and observes its effect: ${missing}`);
});
