import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const MODEL = '#actors/pocket/utility/testing/model/holders/';

test('the oracle and its model of token holders import only types from the product', () => {
  const sources = [new URL('./', import.meta.url), new URL(`../../../../${MODEL.slice(1)}`, import.meta.url)].flatMap(
    (directory) => {
      const files = readdirSync(directory).filter((name) => /^[a-z-]+\.ts$/.test(name));
      return files.map((name) => readFileSync(new URL(name, directory), 'utf8'));
    },
  );
  const imports = sources.join('\n').matchAll(/^(?:import (?!type )|export \{)[^;]*?['"](.+)['"];/gm);
  const outside = [...imports]
    .map(([, path]) => path!)
    .filter((path) => !path.startsWith('./') && !path.startsWith(MODEL));
  assert.deepEqual(new Set(outside), new Set(['node:crypto']));
});
