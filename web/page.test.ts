// @built: it reads the page
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const PAGE = new URL('../dist/page/', import.meta.url);
/** Importing the chain's codecs, which have about 65 kB, or its cryptography would exceed this. */
const MAX_SCRIPT_BYTES = 430_000;

test('the script of the page is small, and uses no Node.js API', () => {
  const [, script] = /<script type="module" src="([^"]+)"/.exec(readFileSync(new URL('index.html', PAGE), 'utf8'))!;
  const program = readFileSync(new URL(script!.replace('assets/', ''), PAGE), 'utf8');
  assert.ok(program.length > 10_000 && program.length < MAX_SCRIPT_BYTES, `${program.length} bytes`);
  assert.deepEqual(program.match(/\b(?:Buffer|process|require|__dirname)\b(?=\.\w|[([])/g), null);
});
