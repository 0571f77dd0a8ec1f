import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '#test/support/pages.ts';

/** The ledger's errors, health reasons and help are written for POKT, and renamed in one place each. These are not. */
const DIRECTORIES = [
  'cli',
  'load',
  'local-network',
  'sdk',
  'web',
  ...['fisherman', 'gateway', 'ibc-relayer', 'miner', 'relay', 'servicer'].map((name) => `actors/pocket/${name}`),
];
/** The name after a computed value, or on a line that prints or throws. */
const HARD_CODED = /\} ?u?(?:POKT|pokt)\b|(?:\bprint|\bnote|Error)\(.*\bu?POKT\b/;
const EXEMPT = /^\s*(?:\/?\*|\/\/)|withTokenName/;

test('no output has a hard-coded name of the token', () => {
  const files = DIRECTORIES.flatMap((directory) =>
    readdirSync(join(ROOT, directory), { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name)),
  ).filter((file) => /(?<!\.test)\.tsx?$/.test(file) && !file.includes('/testing/'));
  const found = files.flatMap((file) =>
    readFileSync(join(ROOT, file), 'utf8')
      .split('\n')
      .flatMap((line, index) => (HARD_CODED.test(line) && !EXEMPT.test(line) ? `${file}:${index + 1}` : [])),
  );
  assert.deepEqual(found, [], `Use formatTokens, tokenName or withTokenName in ${found.join(', ')}`);
});
