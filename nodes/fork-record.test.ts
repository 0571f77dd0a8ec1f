import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { CodedError } from '#runtime/errors.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ForkRecord } from './fork-record.ts';

const FORK = new CodedError('CONSENSUS_FORK', '', { height: 7n, blockHash: 'aa', other: 'bb' });
const log = { error: () => undefined };

test('a fork stops the node, which starts again only without the record', async () => {
  const file = join(temporaryDirectory(), 'fork.json');
  const record = new ForkRecord(file, log);
  record.observe(new CodedError('ACTOR_STALLED', ''));
  assert.doesNotThrow(() => new ForkRecord(file, log));
  record.observe(FORK);
  assert.match((await record.found).message, /fork\.json/);
  assert.deepEqual(JSON.parse(readFileSync(file, 'utf8')), { height: 7, blockHash: 'aa', other: 'bb' });
  assert.throws(() => new ForkRecord(file, log), { code: 'CONSENSUS_FORK' });
  rmSync(file);
  assert.doesNotThrow(() => new ForkRecord(file, log));
});

test('a fork stops the node even if it cannot be recorded', async () => {
  const record = new ForkRecord(join(temporaryDirectory(), 'missing', 'fork.json'), log);
  record.observe(FORK);
  assert.equal(await record.found, FORK);
});
