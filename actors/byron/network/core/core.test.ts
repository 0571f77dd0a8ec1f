import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reachOf } from '#actors/byron/peering/address.ts';
import { ORIGIN, type Point } from '#actors/byron/storage/protocol.ts';
import { toHex } from '#wasm/bytes.ts';
import { Candidate } from './candidate.ts';
import { splitIntoRanges } from './fetch-ranges.ts';
import type { OfferedHeader } from './header.ts';
import { InFlightBlocks, STALL_MS } from './in-flight-blocks.ts';
import { KnownTransactions } from './known-transactions.ts';
import {
  handshake,
  negotiateVersion,
  proposeVersions,
  readAcceptedVersion,
  type VersionData,
} from './protocols/handshake.ts';
import { answerQuery } from './state-queries.ts';

const bytesOf = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, 'hex'));
const at = (slot: number): Point => ({ slot: BigInt(slot), hash: new Uint8Array(32).fill(slot) });
const header = (slot: number, size = 700): OfferedHeader => ({
  kind: 1,
  header: new Uint8Array(),
  size,
  point: at(slot),
  blockNumber: BigInt(slot),
});
const slots = (headers: readonly OfferedHeader[]): number[] => headers.map(({ point }) => Number(point.slot));

const own: VersionData = { magic: 7, initiatorOnly: false, peerSharing: true, query: false };

test('the handshake negotiates the highest common version and the options that both sides support', () => {
  const propose = (network: 'node' | 'client', offer: VersionData) => {
    const message = proposeVersions(network, offer);
    assert(message.type === 'propose');
    return negotiateVersion(network, own, message.table);
  };
  const { reply, agreement } = propose('node', { ...own, initiatorOnly: true, peerSharing: false });
  assert.deepEqual(agreement, { ...own, version: 16, initiatorOnly: true, peerSharing: false });
  assert(reply.type === 'accept');
  assert.deepEqual(readAcceptedVersion('node', own, reply.version, reply.data), agreement);
  assert.equal(readAcceptedVersion('node', { ...own, magic: 8 }, reply.version, reply.data), undefined);
  assert.equal(propose('client', own).agreement?.version, 0x8000 | 23);

  const other = propose('node', { ...own, magic: 8 });
  assert.equal(other.agreement, undefined);
  assert.match(Buffer.from(handshake.encode(other.reply)).toString('latin1'), /network magic 7 \/= 8/);
  assert.equal(propose('node', { ...own, query: true }).reply.type, 'versions');
  const unknown = negotiateVersion('node', own, new Map([[99, bytesOf('f4')]]));
  assert.equal(toHex(handshake.encode(unknown.reply)), '820282008a0708090a0b0c0d0e0f10');
  const broken = negotiateVersion('node', own, new Map([[14, bytesOf('8107')]]));
  assert.deepEqual(broken.reply.type === 'refuse' && broken.reply.reason, 'undecodable');
});

test('a candidate follows its peer through rollbacks', () => {
  const candidate = new Candidate(ORIGIN);
  for (const slot of [1, 2, 3, 4]) candidate.extend(header(slot));
  candidate.stored(header(2));
  assert.deepEqual([candidate.after, slots(candidate.headers)], [at(2), [3, 4]]);
  candidate.rollBack(at(3));
  assert.deepEqual(slots(candidate.headers), [3]);
  candidate.extend(header(5));
  candidate.rollBack(at(1));
  assert.deepEqual([candidate.after, slots(candidate.headers)], [at(1), []]);
  // The block that was stored meanwhile is no longer on its chain.
  candidate.stored(header(5));
  assert.deepEqual(candidate.after, at(1));
});

test('a block is fetched from one peer, and from the next if that peer stalls', () => {
  const claims = new InFlightBlocks<string>();
  const blocks = [1, 2, 3, 4].map((slot) => header(slot));
  assert.deepEqual(slots(claims.take('a', blocks.slice(1, 3), 0)), [2, 3]);
  assert.deepEqual(slots(claims.take('b', blocks, 0)), [1]);
  assert.deepEqual(slots(claims.take('b', blocks.slice(1), 0)), []);
  claims.progressed('a', 5_000);
  assert.deepEqual(claims.take('c', blocks.slice(1), STALL_MS), []);
  assert.deepEqual(slots(claims.take('c', blocks.slice(1), 5_000 + STALL_MS)), [2, 3, 4]);
  claims.release('c');
  assert.deepEqual(slots(claims.take('b', blocks, 20_000)), [1, 2, 3, 4]);
});

test('ranges are bounded in blocks and bytes, and contain each block once', () => {
  const run = Array.from({ length: 1_200 }, (_, i) => header(i));
  assert.deepEqual(
    splitIntoRanges(run, 2_160).map(({ length }) => length),
    [500, 500, 200],
  );
  assert.deepEqual(
    splitIntoRanges(run.slice(0, 5), 1).map(({ length }) => length),
    [2, 2, 1],
  );
  const large = [header(1, 3_000_000), header(2, 1_500_000), header(3, 400_000), header(4, 400_000)];
  // The first two blocks stay together, whatever their size.
  assert.deepEqual(splitIntoRanges([header(0), ...large], 2_160).map(slots), [[0, 1], [2, 3], [4]]);
  assert.deepEqual(splitIntoRanges([], 2_160), []);
});

test('addresses are classified by reachability', () => {
  const expected = {
    '127.0.0.1': 0,
    '::1': 0,
    '10.1.2.3': 1,
    '172.31.0.1': 1,
    '192.168.0.1': 1,
    'fd00::1': 1,
    '203.0.113.7': 2,
    '2001:db8::1': 2,
    '0:0:0:0:0:ffff:7f00:1': 0,
    '172.32.0.1': 2,
  };
  for (const [host, reach] of Object.entries(expected)) assert.equal(reachOf(host), reach, host);
  for (const host of [
    '0.0.0.0',
    '169.254.1.1',
    '224.0.0.1',
    '255.255.255.255',
    '::',
    'fe80::1',
    'ff02::1',
    '0:0:0:0:0:ffff:a9fe:101',
  ])
    assert.equal(reachOf(host), undefined, host);
});

test('local state queries are answered as by current Cardano nodes', () => {
  const calendar = { startMs: 1_506_203_091_000, slotMs: 20_000, k: 2_160 };
  const tip = { point: at(3), blockNumber: 300n };
  const ask = (query: string, where = tip, version = 16): string =>
    toHex(answerQuery(bytesOf(query), { ...where, updateState: bytesOf('17') }, calendar, version));
  // 23 September 2017 is day 266; 21:44:51 UTC.
  assert.equal(ask('8101'), `831907e119010a1b${(78_291n * 10n ** 12n).toString(16).padStart(16, '0')}`);
  assert.equal(ask('8102'), '820119012c');
  assert.equal(ask('8102', { point: ORIGIN, blockNumber: 0n }), '8100');
  assert.equal(ask('8103'), `82035820${'03'.repeat(32)}`);
  assert.equal(ask('820082028101'), '00');
  assert.equal(ask('820082028100'), '9f8383000000f684195460194e2083001910e081001910e0ff');
  assert.equal(ask('8200820082018100'), '828201675368656c6c65798200654279726f6e');
  assert.equal(ask('820082028100', tip, 15), '9f8383000000f683195460194e2083001910e08100ff');
  assert.equal(ask('82008200820000'), '8117');
  assert.equal(ask('82008301810000'), '8183000000');
  assert.equal(ask('82008301810001'), '80');
  for (const unknown of ['8109', '82008200820001', '820082028107', '82008301810100'])
    assert.throws(() => ask(unknown), { code: 'PEER_PROTOCOL', message: new RegExp(`state query .*: ${unknown}$`) });
});

test('a transaction offered by several peers at once is fetched from one, or from the next if that one fails', async () => {
  const transactions = new KnownTransactions();
  const id = new Uint8Array(32);
  const asked: string[] = [];
  const offer = (peer: string, isGood: boolean): Promise<void> =>
    transactions.fetchNew([{ id }], async () => {
      asked.push(peer);
      await Promise.resolve();
      if (!isGood) throw new Error('the peer is gone');
      transactions.add(id);
    });
  const answers = await Promise.allSettled([offer('a', false), offer('b', true), offer('c', true), offer('d', true)]);
  assert.deepEqual(asked, ['a', 'b']);
  assert.deepEqual(
    answers.map(({ status }) => status),
    ['rejected', 'fulfilled', 'fulfilled', 'fulfilled'],
  );
});
