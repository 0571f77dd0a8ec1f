import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const PAGE = new URL('../page/', import.meta.url);

test('the page loads without Node-only APIs', () => {
  const [, script] = /<script type="module" src="([^"]+)"/.exec(readFileSync(new URL('index.html', PAGE), 'utf8'))!;
  const program = readFileSync(new URL(script!.replace('assets/', ''), PAGE), 'utf8');
  assert.ok(program.length > 10_000);
  assert.deepEqual(program.match(/\b(?:Buffer|process|require|__dirname)\b(?=[.([])/g), null);
});
