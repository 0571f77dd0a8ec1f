import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { applyEdits } from './edits.ts';

function edited(text: string, ...pairs: [from: string, to: string][]): string {
  const workspace = temporaryDirectory();
  writeFileSync(join(workspace, 'page.md'), text);
  applyEdits(
    workspace,
    pairs.map(([from, to]) => ({ file: 'page.md', from, to, step: 'a step' })),
  );
  return readFileSync(join(workspace, 'page.md'), 'utf8');
}

test('edits replace every occurrence literally, one after the other', () => {
  assert.equal(edited('a 1.\nb 1. 12', ['1.', '$& 2'], ['b $&', 'c']), 'a $& 2\nc 2 12');
});

test('an edit that finds nothing is stale', () => {
  assert.throws(() => edited('a 1', ['a 2', 'a 3']), /STALE page\.md: a 2/);
});
