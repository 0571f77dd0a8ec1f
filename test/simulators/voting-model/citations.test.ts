import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readPage } from '#test/support/pages.ts';
import { MODEL } from './spin.ts';

const PAGE = 'docs/protocol/consensus.md';

test('each rule that the model cites exists', () => {
  const specification = readPage(PAGE);
  for (const path of [MODEL, 'docs/internals/voting-model.md']) {
    const cited = readPage(path).match(/\b[A-Z]\d+\b/g);
    assert.ok(cited, `${path} cites no rule`);
    for (const rule of cited) {
      assert.ok(specification.includes(`**${rule}.**`), `${path} cites ${rule}, which ${PAGE} lacks`);
    }
  }
});
