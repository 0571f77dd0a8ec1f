import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

test('the oracle imports nothing from outside its directory', () => {
  const directory = new URL('./', import.meta.url);
  const files = readdirSync(directory).filter((name) => /^[a-z-]+\.ts$/.test(name));
  const sources = files.map((name) => readFileSync(new URL(name, directory), 'utf8')).join('\n');
  const roots = [...sources.matchAll(/^import [^;]*?['"]([^/'"]+)/gm)].map(([, root]) => root);
  assert.deepEqual(new Set(roots), new Set(['.']));
});
