import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { POINT_FILES } from '../point.ts';
import { planStoragePoints } from './plan.ts';
import { loseJournalWrites } from './power-loss.ts';

test('thirty points include the journal, the commit, the indexer, pruning and power failures', () => {
  const plan = planStoragePoints(30, 1);
  assert.deepEqual(planStoragePoints(30, 1), plan);
  const targets = new Set<string>(plan.map(({ target }) => target));
  for (const target of ['mempool', 'mempool.new', 'commit', 'index', 'prune']) assert.ok(targets.has(target), target);
  assert.ok(plan.some(({ target, power }) => target === 'mempool' && power !== 'none'));
});

test('a power failure undoes the writes and the rename that were not flushed, and a kill does not', () => {
  const control = temporaryDirectory();
  const journal = join(control, 'journal');
  const after = (power: 'none' | 'lost'): string => {
    loseJournalWrites(journal, control, { power, part: 0 });
    return readFileSync(journal, 'utf8');
  };
  writeFileSync(journal, 'abcd');
  writeFileSync(join(control, POINT_FILES.unflushed + statSync(journal).ino), '[2,4]\n');
  assert.deepEqual([after('none'), after('lost')], ['abcd', 'ab\0\0']);
  writeFileSync(join(control, POINT_FILES.replaced), 'older');
  assert.equal(after('lost'), 'older');
});
