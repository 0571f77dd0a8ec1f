import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

test('the oracle imports only types from outside its directory', () => {
  const directory = new URL('./', import.meta.url);
  const files = readdirSync(directory).filter((name) => /^[a-z-]+\.[jt]s$/.test(name));
  const sources = files.map((name) => readFileSync(new URL(name, directory), 'utf8')).join('\n');
  const imported = [...sources.matchAll(/^import (?!type )[^;]*?['"](.+)['"];/gm)].map(([, path]) => path!);
  assert.deepEqual(new Set(imported.filter((path) => !path.startsWith('./'))), new Set(['node:crypto']));
});
