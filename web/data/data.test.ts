import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import type { BlockLine, Figures } from './answers.ts';
import { type Answer, ApiError, Asking } from './asking.ts';
import { intervalsOf, KEPT_BLOCKS, partsOf, withNewBlocks } from './blocks.ts';
import { lifePath, lived, NO_LIFE, SPAN_ms } from './lifeline.ts';
import { hrefOf, parseRoute, searchTarget } from './route.ts';

const ADDRESS = 'da034209758b78eaea06dd99c07909ab54c99b45';
const HASH = 'ab'.repeat(32);

test('an address of a view says which, of what, and which page', () => {
  assert.deepEqual(parseRoute(''), { view: 'network', id: '', page: 1 });
  assert.deepEqual(parseRoute(hrefOf('account', ADDRESS, 3)), { view: 'account', id: ADDRESS, page: 3 });
  assert.deepEqual(parseRoute(`#/account/0x${ADDRESS.toUpperCase()}?page=x`), {
    view: 'account',
    id: ADDRESS,
    page: 1,
  });
  const name = 'a/b c?<i>.json';
  assert.equal(parseRoute(hrefOf('crash', name)).id, name);
  assert.equal(parseRoute('#/crash/%zz').id, '%zz');
});

test('a search finds heights, addresses and hashes however they are written', () => {
  for (const text of ['812', ' 812 ', '#812', '0812']) assert.equal(searchTarget(text), '#/block/812');
  assert.equal(searchTarget('1,234,567'), '#/block/1234567');
  for (const text of [ADDRESS, `0x${ADDRESS}`, `0X${ADDRESS.toUpperCase()}`, ` ${ADDRESS}\n`]) {
    assert.equal(searchTarget(text), `#/account/${ADDRESS}`);
  }
  assert.equal(searchTarget('1234567890'.repeat(4)), `#/account/${'1234567890'.repeat(4)}`);
  assert.equal(searchTarget(`0x${HASH.toUpperCase()}`), `#/find/${HASH}`);
  assert.equal(searchTarget('message_send_fee'), '#/parameters/message_send_fee');
  for (const text of ['', 'hello', '0x12', `${HASH}00`, '<b>']) assert.equal(searchTarget(text), null);
});

test('a question is asked once at a time, and once more if that was wished meanwhile', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const told: Answer<string>[] = [];
  const waiting: { resolve: (value: string) => void; reject: (error: ApiError) => void }[] = [];
  const question = () => new Promise<string>((resolve, reject) => waiting.push({ resolve, reject }));
  const asking = new Asking(question, (answer) => told.push(answer));
  for (let i = 0; i < 3; i++) void asking.again();
  assert.equal(waiting.length, 1);
  waiting[0]!.resolve('first');
  await settled();
  assert.equal(waiting.length, 2);

  const [busy, unknown] = [new ApiError('RPC_BUSY', '', true), new ApiError('TX_NOT_FOUND', '', false)];
  waiting[1]!.reject(busy);
  await settled();
  t.mock.timers.tick(1_000);
  await settled();
  assert.equal(waiting.length, 3, 'what passes is asked again');
  waiting[2]!.reject(unknown);
  await settled();
  const answers = [
    { value: 'first', error: undefined },
    { value: 'first', error: busy },
    { value: undefined, error: unknown },
  ];
  assert.deepEqual(told, answers);
  asking.end();
  void asking.again();
  assert.equal(waiting.length, 3);
});

const block = (height: number, part: Partial<BlockLine> = {}): BlockLine => ({
  ...{ height, hash: HASH, timestamp_ms: height * 1_000, proposer: '', transactions: 0, size_bytes: 0, round: 0 },
  signers: [],
  missed: [],
  ...part,
});

test('new blocks join those that are known, and never leave a gap', () => {
  const heights = (list: readonly BlockLine[]) => list.map(({ height }) => height);
  const known = [block(3), block(2), block(1)];
  assert.deepEqual(heights(withNewBlocks(known, [block(5), block(4)])), [5, 4, 3, 2, 1]);
  assert.deepEqual(heights(withNewBlocks(known, [block(4), block(3)])), [4, 3, 2, 1]);
  assert.deepEqual(heights(withNewBlocks(known, [block(9)])), [9], 'what lies between is not known');
  assert.deepEqual(heights(withNewBlocks(known, [block(2)])), [2, 1], 'the chain was taken back');
  assert.deepEqual(heights(withNewBlocks(known, [])), [3, 2, 1]);
  const many = Array.from({ length: KEPT_BLOCKS }, (_, i) => block(KEPT_BLOCKS - i));
  assert.equal(withNewBlocks(many, [block(KEPT_BLOCKS + 1)]).length, KEPT_BLOCKS);
  assert.deepEqual(intervalsOf([block(4), block(2), block(1)]), [
    { at_ms: 2_000, value: 1_000 },
    { at_ms: 4_000, value: 2_000 },
  ]);
});

test('a validator has proposed a block, signed it, or neither', () => {
  const seen = [block(1, { proposer: ADDRESS, signers: [ADDRESS] }), block(2, { signers: [ADDRESS] }), block(3)];
  assert.deepEqual(partsOf(ADDRESS, seen), ['proposed', 'signed', 'absent']);
});

const actor = (part: Partial<Figures>): Figures => ({
  ...{ name: 'p2p', group: 'chain', phase: 'running', restarts: 0, uptime_s: 1, recovery_ms: null, last_death: null },
  ...{ mailbox: 0, delay_ms: 0, cpu: 0.25, memory_bytes: 0, heap_bytes: 0, external_bytes: 0 },
  ...part,
});
const death = (at_ms: number) => ({ time: new Date(at_ms).toISOString(), code: 'EXITED', message: '', report: null });

test('a lifeline breaks where its actor was down, for as long as the supervisor says', () => {
  let line = lived(NO_LIFE, 10_000, actor({}));
  line = lived(line, 11_000, actor({ phase: 'starting', last_death: death(10_600) }));
  assert.deepEqual(line.breaks, [{ from_ms: 10_600, to_ms: null, reason: 'EXITED' }]);
  line = lived(line, 12_000, actor({ last_death: death(10_600), recovery_ms: 700 }));
  assert.deepEqual(line.breaks, [{ from_ms: 10_600, to_ms: 11_300, reason: 'EXITED' }]);
  line = lived(line, 13_000, actor({ last_death: death(12_100), recovery_ms: 300 }));
  assert.deepEqual(
    line.breaks.map(({ to_ms }) => to_ms),
    [11_300, 12_400],
  );
  line = lived(line, 12_000 + SPAN_ms, actor({ last_death: death(12_100), recovery_ms: 300 }));
  assert.equal(line.breaks.length, 1, 'what is too old leaves');
  assert.equal(line.samples.length, 3);
});

test('the path of a lifeline goes by the share of a core, and has gaps where nothing was heard', () => {
  const line = { samples: [0, 1_000, 9_000].map((at_ms) => ({ at_ms, cpu: 0.25 })), breaks: [] };
  assert.equal(lifePath(line, SPAN_ms), 'M0 1L0 0.500L1000 0.500L1000 1ZM9000 1L9000 0.500L9000 1Z');
  assert.equal(lifePath(NO_LIFE, SPAN_ms), '');
});
