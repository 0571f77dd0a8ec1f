import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import type { BlockSummary } from '#api/routes/blocks.ts';
import { CodedError } from '#runtime/errors.ts';
import { isNameMatch } from '../text/names.ts';
import { getParticipation, getSignedShare, KEPT_BLOCKS, measureIntervalMs, refreshBlocks } from './blocks.ts';
import { Query, type QueryState } from './query.ts';
import { findMistake, parseRoute, toHref } from './route.ts';
import { mergeSamples, type Sample, SPAN_MS, toPoints } from './samples.ts';
import { resolveSearch } from './search.ts';
import { cpuPath, listOutages } from './timeline.ts';
import { layOutTree } from './tree-layout.ts';

const ADDRESS = 'da034209758b78eaea06dd99c07909ab54c99b45';
const HASH = 'ab'.repeat(32);

test('a route encodes the view, the ID and the parameters', () => {
  assert.deepEqual(parseRoute(''), { view: 'explore', id: '', params: {} });
  assert.deepEqual(parseRoute(toHref('account', ADDRESS, { to: 'a&b?', from: '' })), {
    view: 'account',
    id: ADDRESS,
    params: { to: 'a&b?' },
  });
  assert.deepEqual(parseRoute(`#/account/0x${ADDRESS.toUpperCase()}?from=`), {
    view: 'account',
    id: ADDRESS,
    params: {},
  });
  const name = 'a/b c?<i>.json';
  assert.equal(parseRoute(toHref('crash', name)).id, name);
  assert.equal(parseRoute('#/crash/%zz').id, '%zz');
});

test('a mistyped ID is noticed before the node is asked', () => {
  const mistakeOf = (path: string) => findMistake(parseRoute(`#/${path}`));
  for (const path of [
    'block/0',
    'referendum/1',
    `transaction/0x${HASH}`,
    `account/${ADDRESS}`,
    'balances',
    'constructor/x',
  ])
    assert.equal(mistakeOf(path), null, path);
  assert.deepEqual(['block/1.5', 'referendum/0', 'transaction/ab', 'account'].map(mistakeOf), [
    'the height of a block',
    'the number of a referendum',
    'the hash of a transaction',
    'an address',
  ]);
});

test('search recognizes heights, addresses and hashes in any notation', () => {
  for (const text of ['812', ' 812 ', '#812', '0812']) assert.equal(resolveSearch(text), '#/block/812');
  assert.equal(resolveSearch('1,234,567'), '#/block/1234567');
  for (const text of [ADDRESS, `0x${ADDRESS}`, `0X${ADDRESS.toUpperCase()}`, ` ${ADDRESS}\n`]) {
    assert.equal(resolveSearch(text), `#/account/${ADDRESS}`);
  }
  const bech32 = 'poto1dguq840stxgz58rd477fhfrjjgf00j4vczq2nl';
  assert.equal(parseRoute(resolveSearch(` ${bech32} `)!).id, bech32);
  assert.equal(resolveSearch('1234567890'.repeat(4)), `#/account/${'1234567890'.repeat(4)}`);
  assert.equal(resolveSearch(`0x${HASH.toUpperCase()}`), `#/find/${HASH}`);
  assert.equal(resolveSearch('message_send_fee'), '#/parameters/message_send_fee');
  assert.equal(resolveSearch(' '), null);
});

test('any other search term is a name, whose imitations match too', () => {
  for (const text of ['hello', '0x12', `${HASH}00`, '<b>', 'Node1Staking', 'my_node', 'a/b?c&d=#%', 'CAFE'])
    assert.deepEqual(parseRoute(resolveSearch(text)!), { view: 'search', id: '', params: { name: text } });
  assert.equal(resolveSearch('"812"'), '#/search?name=812');
  for (const name of ['The ACME One', 'Ácme\u200b one', 'ａｃｍｅone']) assert.ok(isNameMatch(name, 'acme one'), name);
  for (const term of ['acne', '.*', '\u200b']) assert.ok(!isNameMatch('Acme', term), term);
});

test('the usual block interval ignores an outage', () => {
  const usual = { blocks: 100, duration_ms: 50_000 };
  const outage = { blocks: 1, duration_ms: 9e6 };
  const recent = [0, 700, 9e6, 9e6 + 700].map((timestamp_ms, index) => ({ height: index + 1, timestamp_ms }));
  assert.equal(measureIntervalMs([usual, outage, usual, usual, usual], recent), 500);
  assert.equal(measureIntervalMs([outage], recent), 700);
});

test('a query has one request in flight, and repeats once if it was refreshed meanwhile', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const states: QueryState<string>[] = [];
  const waiting: { resolve: (value: string) => void; reject: (error: CodedError) => void }[] = [];
  const send = () => new Promise<string>((resolve, reject) => waiting.push({ resolve, reject }));
  const query = new Query(send, (state) => states.push(state));
  for (let i = 0; i < 3; i++) void query.refresh();
  assert.equal(waiting.length, 1);
  waiting[0]!.resolve('first');
  await settled();
  assert.equal(waiting.length, 2);

  const [busy, unknown] = [
    new CodedError('RPC_BUSY', '', { status: 503 }),
    new CodedError('TX_NOT_FOUND', '', { status: 404 }),
  ];
  waiting[1]!.reject(busy);
  await settled();
  t.mock.timers.tick(1_000);
  await settled();
  assert.equal(waiting.length, 3, 'a transient error is retried');
  waiting[2]!.reject(unknown);
  await settled();
  const expected = [
    { value: 'first', error: undefined },
    { value: 'first', error: busy },
    { value: undefined, error: unknown },
  ];
  assert.deepEqual(states, expected);
  query.end();
  void query.refresh();
  assert.equal(waiting.length, 3);
});

const block = (height: number, fields: Partial<BlockSummary> = {}): BlockSummary => ({
  height,
  hash: HASH,
  timestamp_ms: height * 1_000,
  proposer: '',
  transactions: 0,
  size_bytes: 0,
  round: 0,
  signers: [],
  missed: [],
  ...fields,
});

/** A node at this height. Records the size of each request. */
function chainAt(height: number, requests: number[] = [], fork = '') {
  return async (count: number) => {
    requests.push(count);
    return Array.from({ length: Math.min(count, height) }, (_, i) =>
      block(height - i, { hash: `${fork}${height - i}` }),
    );
  };
}

test('the list of blocks stays complete, however many arrive during a request', async () => {
  const known = await refreshBlocks([], 0, chainAt(100));
  assert.equal(known.length, KEPT_BLOCKS);
  for (const height of [100, 101, 102, 103, 104, 150, 500]) {
    assert.deepEqual(await refreshBlocks(known, 101, chainAt(height)), await chainAt(height)(KEPT_BLOCKS));
  }
  assert.equal((await refreshBlocks(known, 101, chainAt(90)))[0]?.height, 90, 'after a rollback');
  const requests: number[] = [];
  await refreshBlocks(known, 101, chainAt(102, requests));
  assert.deepEqual(requests, [4]);
  assert.deepEqual(
    await refreshBlocks(known, 101, chainAt(101, [], 'fork')),
    await chainAt(101, [], 'fork')(KEPT_BLOCKS),
  );
});

test('a validator is marked as missing only final blocks that it had to sign', () => {
  const recent = [
    block(1, { proposer: ADDRESS, signers: [ADDRESS] }),
    block(2, { signers: [ADDRESS] }),
    block(3, { missed: [ADDRESS] }),
    block(4),
    block(5, { missed: null }),
  ];
  assert.deepEqual(
    recent.map((one) => getParticipation(ADDRESS, one)),
    ['proposed', 'signed', 'missed', 'none', 'none'],
  );
  assert.equal(getSignedShare(ADDRESS, recent), 2 / 3);
  assert.equal(getSignedShare(ADDRESS, recent.slice(3)), null);
});

const sample = (timeMs: number): Sample => ({
  time_ms: timeMs,
  transactions_per_s: null,
  block_interval_ms: null,
  commit_ms: null,
  mempool_transactions: 0,
  peers: 3,
  cpu: { p2p: 0.25 },
});

test('history that arrives after live samples is merged before them', () => {
  const merged = mergeSamples([sample(SPAN_MS + 500)], [sample(0), sample(1_000), sample(SPAN_MS + 500)]);
  assert.deepEqual(merged, [sample(1_000), sample(SPAN_MS + 500)]);
});

test('a timeline has a gap where its actor was down, for the duration that the supervisor reports', () => {
  const outage = (atMs: number, recovery_ms: number | null) => ({
    time: new Date(atMs).toISOString(),
    code: 'EXITED',
    recovery_ms,
  });
  const outages = [outage(10_600, 700), outage(12_100, null)];
  const open = { fromMs: 12_100, toMs: null, reason: 'EXITED' };
  assert.deepEqual(listOutages({ outages }, 13_000), [{ fromMs: 10_600, toMs: 11_300, reason: 'EXITED' }, open]);
  assert.deepEqual(listOutages({ outages }, 12_000 + SPAN_MS), [open], 'old outages are dropped');
});

test('the path of a timeline shows CPU usage, with gaps where there are no samples', () => {
  const points = toPoints([0, 1_000, 9_000].map(sample), ({ cpu }) => cpu.p2p ?? null);
  assert.equal(cpuPath(points, SPAN_MS), 'M0 1L0 0.500L1000 0.500L1000 1ZM9000 1L9000 0.500L9000 1Z');
  assert.equal(cpuPath([], SPAN_MS), '');
});

test('a tree has one row per leaf, and centres each parent on its children', () => {
  const parents = { a: null, b: 'a', c: 'a', d: 'b', e: 'b', f: null };
  const nodes = layOutTree(Object.entries(parents).map(([address, parent]) => ({ address, parent })));
  assert.deepEqual(
    nodes.map(({ address, column, row }) => `${address} ${column} ${row}`),
    ['a 0 1.25', 'b 1 0.5', 'd 2 0', 'e 2 1', 'c 1 2', 'f 0 3'],
  );
});
