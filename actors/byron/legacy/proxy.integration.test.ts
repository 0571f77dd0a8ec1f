import assert from 'node:assert/strict';
import { connect, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { headerHashInput, headerOf } from '#actors/byron/chain/block.ts';
import { join } from '#actors/byron/chain/cbor-writer.ts';
import { digest } from '#actors/byron/chain/hashes.ts';
import { type ForgedBlock, transferItem } from '#actors/byron/chain/testing/fixtures.ts';
import { boundary, bytesOf, FIRST, grow } from '#actors/byron/storage/testing/chains.ts';
import { reaches, startNodeFor, type TestNode, type TestNodeOptions } from '#actors/byron/testing/node.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { until } from '#test/support/command.ts';
import { toHex } from '#wasm/bytes.ts';
import { u32 } from './core/frames.ts';
import { CONNECT_REQUEST } from './core/handshake.ts';
import {
  blockMessage,
  getBlocksMessage,
  getHeadersMessage,
  headersMessage,
  offerMessage,
  requestMessage,
  streamMessage,
} from './core/messages.ts';
import type { Connection, Conversation } from './io/connection.ts';
import { OldNode, type OldNodeOptions, offerTransaction, subscribe } from './testing/old-node.ts';
import { mutated, RECORDING } from './testing/samples.ts';

/** Three epochs, so that blocks lie in finished chunks, in the open chunk and in the volatile part (k = 50). */
const CHAIN = [FIRST, ...grow(FIRST, 20)];
for (const count of [20, 70]) CHAIN.push(boundary(CHAIN.at(-1)!), ...grow(boundary(CHAIN.at(-1)!), count));
const TIP = CHAIN.at(-1)!;
const UNKNOWN = new Uint8Array(32).fill(9);
const ENDED = 'potoroo_byron_legacy_ended_total';

const hashAt = (index: number): Uint8Array => CHAIN[index]!.hash;
const hexOf = (blocks: readonly ForgedBlock[]): string[] => bytesOf(blocks).map(toHex);

function oldNode(t: TestContext, chain: readonly ForgedBlock[] = [], options: OldNodeOptions = {}): OldNode {
  const old = new OldNode(chain, options);
  t.after(() => old.stop());
  return old;
}

async function startFollowing(t: TestContext, old: OldNode, options: Partial<TestNodeOptions> = {}): Promise<TestNode> {
  const peers = [{ host: '127.0.0.1', port: await old.listen() }];
  return startNodeFor(t, { ...options, legacy: { ...options.legacy, peers } });
}

function ends(node: TestNode, reason: string, count = 1): Promise<boolean> {
  return until(reason, async () => (await node.counted(ENDED, { reason })) >= count);
}

/** Blocks as hex, and the types of other messages. */
async function receiveBlocks(conversation: Conversation, max = Number.POSITIVE_INFINITY): Promise<string[]> {
  const received: string[] = [];
  while (received.length < max) {
    const message = await conversation.receive(blockMessage);
    if (message === undefined) break;
    received.push(message.type === 'block' ? toHex(message.bytes) : message.type);
  }
  return received;
}

function requestHeaders(connection: Connection, checkpoints: Uint8Array[], to?: Uint8Array) {
  return connection.converse('getHeaders', async (conversation) => {
    conversation.send(getHeadersMessage, { checkpoints, to });
    return (await conversation.receive(headersMessage))?.map(({ bytes }) => toHex(bytes));
  });
}

function headersOf(blocks: readonly ForgedBlock[]): string[] {
  return blocks.map(({ bytes }) => toHex(headerOf(bytes).bytes)).reverse();
}

test('blocks go from an old node through an empty proxy to a new node, also after a fork and a lost connection', async (t) => {
  const old = oldNode(t, CHAIN);
  const proxy = await startFollowing(t, old);
  const node = await startNodeFor(t, { peers: [proxy.port] });
  await reaches(node, TIP);
  old.disconnect();
  const fork = grow(CHAIN.at(-11)!, 12, 3);
  old.chain = [...CHAIN.slice(0, -10), ...fork];
  await reaches(node, old.chain.at(-1)!);
  old.chain = [...old.chain, boundary(fork.at(-1)!)];
  await reaches(node, old.chain.at(-1)!);
  assert.equal(await proxy.counted('potoroo_byron_legacy_blocks_total', { direction: 'in' }), CHAIN.length + 13);
});

test('a stalled peer and duplicate blocks from two others do not hold the proxy up', async (t) => {
  const olds = [oldNode(t, CHAIN, { stallsAfter: 10 }), oldNode(t, CHAIN), oldNode(t, CHAIN)];
  const peers = await Promise.all(olds.map(async (old) => ({ host: '127.0.0.1', port: await old.listen() })));
  const proxy = await startNodeFor(t, { legacy: { peers } });
  await reaches(proxy, TIP);
  assert.equal(await proxy.counted(ENDED, {}), 0);
});

test('an old node that cannot stream or take subscriptions is followed by headers and ranges', async (t) => {
  const old = oldNode(t, CHAIN, { answered: ['getHeaders', 'getBlocks'], headersMax: 40 });
  await reaches(await startFollowing(t, old), TIP);
  assert.equal(old.connections.length, 1);
});

test('the first block of an unknown network is fetched by the configured hash', async (t) => {
  // The same first block, with another attribute in its header.
  const header = join(headerOf(FIRST.bytes).bytes.subarray(0, -1), Uint8Array.of(0xa1, 0x01, 0x40));
  const rest = FIRST.bytes.subarray(3 + headerOf(FIRST.bytes).bytes.length);
  const bytes = join(FIRST.bytes.subarray(0, 3), header, rest);
  const first = { ...FIRST, bytes, hash: digest(headerHashInput(true, header)) };
  const chain = [first, ...grow(first, 3)];
  const proxy = await startFollowing(t, oldNode(t, chain), { legacy: { firstBlock: toHex(first.hash) } });
  await reaches(proxy, chain[3]!);
});

test('an old node that dials the proxy is followed when it announces a block', async (t) => {
  const proxy = await startNodeFor(t, { blocks: bytesOf(CHAIN.slice(0, 3)), legacy: {} });
  const connection = await oldNode(t, CHAIN.slice(0, 9)).dial(proxy.legacyPort);
  await connection.converse('announce', async (one) => one.send(headersMessage, [headerOf(CHAIN[8]!.bytes)]));
  await reaches(proxy, CHAIN[8]!);
});

test('blocks of the new network are served to old nodes', async (t) => {
  const node = await startNodeFor(t, { blocks: bytesOf(CHAIN) });
  const proxy = await startNodeFor(t, { peers: [node.port], legacy: {} });
  await reaches(proxy, TIP);
  const old = oldNode(t);
  const connection = await old.dial(proxy.legacyPort);

  await t.test('every block is found by its hash alone', async () => {
    for (const { slot, hash } of [...CHAIN, ...CHAIN]) {
      const { point } = await proxy.storage.ask('locate', { hashes: [FIRST.hash, hash, UNKNOWN] });
      assert.deepEqual([point?.slot, toHex(point!.hash)], [slot, toHex(hash)]);
    }
    const samePrefix = join(hashAt(5).subarray(0, 4), UNKNOWN.subarray(4));
    assert.equal((await proxy.storage.ask('locate', { hashes: [samePrefix] })).point, null);
  });

  await t.test('GetHeaders', async () => {
    assert.deepEqual(await requestHeaders(connection, []), headersOf([TIP]));
    assert.deepEqual(await requestHeaders(connection, [], hashAt(21)), headersOf([CHAIN[21]!]));
    assert.deepEqual(await requestHeaders(connection, [hashAt(5), UNKNOWN, hashAt(2)]), headersOf(CHAIN.slice(6)));
    assert.deepEqual(await requestHeaders(connection, [hashAt(5)], hashAt(30)), headersOf(CHAIN.slice(6, 31)));
    assert.deepEqual(await requestHeaders(connection, [hashAt(30)], hashAt(5)), []);
    assert.deepEqual(await requestHeaders(connection, [UNKNOWN]), []);
    assert.deepEqual(await requestHeaders(connection, [TIP.hash]), []);
  });

  await t.test('GetBlocks', async () => {
    const range = (from: Uint8Array, to: Uint8Array) =>
      connection.converse('getBlocks', (conversation) => {
        conversation.send(getBlocksMessage, { from, to });
        return receiveBlocks(conversation);
      });
    assert.deepEqual(await range(FIRST.hash, TIP.hash), hexOf(CHAIN));
    assert.deepEqual(await range(hashAt(21), hashAt(21)), hexOf([CHAIN[21]!]));
    assert.deepEqual(await range(hashAt(9), hashAt(3)), []);
    assert.deepEqual(await range(FIRST.hash, UNKNOWN), []);
  });

  await t.test('Stream', async () => {
    const stream = (checkpoint: Uint8Array, to: Uint8Array, window: number) =>
      connection.converse('stream', (conversation) => {
        conversation.send(streamMessage, { type: 'start', checkpoints: [checkpoint], to, window });
        return receiveBlocks(conversation);
      });
    assert.deepEqual(await stream(hashAt(19), hashAt(23), 100), [...hexOf(CHAIN.slice(20, 24)), 'end']);
    assert.deepEqual(await stream(FIRST.hash, UNKNOWN, CHAIN.length - 1), [...hexOf(CHAIN.slice(1)), 'end']);
    assert.deepEqual(await stream(UNKNOWN, TIP.hash, 100), ['none']);
  });

  await t.test('a stream keeps to its window, and ends when its chain is rolled back', async () => {
    const fork = grow(CHAIN.at(-11)!, 11, 3);
    await connection.converse('stream', async (conversation) => {
      conversation.send(streamMessage, { type: 'start', checkpoints: [CHAIN.at(-11)!.hash], to: TIP.hash, window: 2 });
      conversation.send(streamMessage, { type: 'update', window: 3 });
      assert.deepEqual(await receiveBlocks(conversation, 5), hexOf(CHAIN.slice(-10, -5)));
      await proxy.storage.ask('add', { blocks: bytesOf(fork) });
      conversation.send(streamMessage, { type: 'update', window: 100 });
      assert.deepEqual(await receiveBlocks(conversation), ['end']);
    });
  });
});

test('the tip is announced to subscribers and configured peers, but a boundary block never is', async (t) => {
  const [peer, subscriber] = [oldNode(t, [FIRST]), oldNode(t)];
  const proxy = await startFollowing(t, peer, { blocks: bytesOf(CHAIN.slice(0, 22)) });
  const connection = await subscriber.dial(proxy.legacyPort);
  subscribe(connection);
  const announced = (count: number) =>
    until('announcements', () => [peer, subscriber].every((old) => old.announced.length >= count));
  await announced(1);
  assert.deepEqual(await requestHeaders(connection, []), headersOf([CHAIN[20]!]));
  await proxy.storage.ask('add', { blocks: [CHAIN[22]!.bytes] });
  await announced(2);
  for (const old of [peer, subscriber])
    assert.deepEqual(old.announced.map(({ bytes }) => toHex(bytes)).reverse(), headersOf([CHAIN[20]!, CHAIN[22]!]));
});

test('transactions cross both ways, and are not offered back', async (t) => {
  const first = transferItem(900_000_000n);
  const second = transferItem(800_000_000n, first.id);
  const old = oldNode(t, [FIRST]);
  const proxy = await startFollowing(t, old, { blocks: [FIRST.bytes] });
  const node = await startNodeFor(t, { blocks: [FIRST.bytes], peers: [proxy.port] });
  const connection = await until('a connection', () => old.connections[0]);
  await until('a subscription', async () => (await proxy.counted('potoroo_byron_legacy_connections', {})) > 0);

  const unfunded = transferItem(1n, UNKNOWN);
  assert.equal(await offerTransaction(connection, unfunded.id, unfunded.bytes), 'rejected');
  assert.equal(await offerTransaction(connection, first.id, first.bytes), 'accepted');
  assert.equal(await offerTransaction(connection, first.id, first.bytes), 'declined');
  await until('old to new', async () => (await node.storage.ask('mempool', {})).count === 1);
  await node.storage.ask('submit', { items: [second], wait: false });
  await until('new to old', () => old.transactions.length > 0);
  assert.deepEqual(old.transactions.map(toHex), [toHex(second.bytes)]);

  const response = await connection.converse('requestTransaction', (conversation) => {
    for (const id of [UNKNOWN, first.id]) conversation.send(requestMessage, { type: 'request', id });
    return conversation.receive(offerMessage);
  });
  assert.equal(response?.type === 'transaction' && toHex(response.bytes), toHex(first.bytes));
  await offerTransaction(connection, UNKNOWN, first.bytes).catch(() => undefined);
  await ends(proxy, 'PEER_PROTOCOL');
});

test('an invalid block ends the connection, the blocks before it are kept, and the peer is dialled again', async (t) => {
  const forged = grow(CHAIN[5]!, 1, 0, { sign: () => new Uint8Array(64) });
  const old = oldNode(t, [...CHAIN.slice(0, 6), ...forged]);
  const proxy = await startFollowing(t, old);
  await ends(proxy, 'PEER_CHAIN');
  await reaches(proxy, CHAIN[5]!);
  old.chain = CHAIN.slice(0, 9);
  await reaches(proxy, CHAIN[8]!);
});

test('a peer of another network, with an unrelated chain, or of another protocol is disconnected', async (t) => {
  const other = createServer((socket) => socket.on('error', () => undefined).end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  t.after(() => void other.close());
  const peers = [{ host: '127.0.0.1', port: await listenOnFreePort(other) }];
  await ends(await startNodeFor(t, { legacy: { peers } }), 'PEER_REFUSED', 2);
  const proxy = await startFollowing(t, oldNode(t, CHAIN.slice(10)), { blocks: bytesOf(CHAIN.slice(0, 3)) });
  await ends(proxy, 'PEER_CHAIN');
  await assert.rejects(requestHeaders(await oldNode(t, [], { magic: 2 }).dial(proxy.legacyPort), []));
  await ends(proxy, 'PEER_REFUSED');
});

test('bad bytes and excess connections affect no other connection', async (t) => {
  const proxy = await startNodeFor(t, { blocks: bytesOf(CHAIN.slice(0, 3)), legacy: { maxConnections: 8 } });
  const good = await oldNode(t).dial(proxy.legacyPort);
  const inputs = [u32(6), join(u32(1_024), u32(2 ** 31)), join(u32(1), u32(1_024)), join(u32(0), u32(3))];
  for (const [i, bytes] of inputs.entries()) {
    const socket = connect(proxy.legacyPort, '127.0.0.1').on('error', () => undefined);
    socket.resume().write(join(CONNECT_REQUEST, bytes));
    await new Promise((resolve) => socket.on('close', resolve));
    await ends(proxy, 'PEER_PROTOCOL', i + 1);
  }
  await oldNode(t).dial(proxy.legacyPort);
  await assert.rejects(oldNode(t).dial(proxy.legacyPort), { code: 'PEER_CLOSED' });
  await ends(proxy, 'LEGACY_CONNECTIONS_FULL');
  assert.deepEqual(await requestHeaders(good, []), headersOf([CHAIN[2]!]));
});

test('a running proxy survives mutated and truncated conversations, and releases their connections', async (t) => {
  const proxy = await startNodeFor(t, { blocks: bytesOf(CHAIN.slice(0, 3)), legacy: {} });
  const good = await oldNode(t).dial(proxy.legacyPort);
  const numRuns = 200;
  const property = fc.property(mutated(join(CONNECT_REQUEST, RECORDING)), async (bytes) => {
    const socket = connect(proxy.legacyPort, '127.0.0.1').on('error', () => undefined);
    await new Promise((resolve) => socket.resume().end(bytes).on('close', resolve));
  });
  await fc.assert(property, { numRuns });
  await until('every connection', async () => (await proxy.counted(ENDED, {})) === numRuns);
  const reasons = ['PEER_PROTOCOL', 'PEER_REFUSED', 'PEER_CLOSED'];
  const [violations = 0, refusals = 0, closed = 0] = await Promise.all(
    reasons.map((reason) => proxy.counted(ENDED, { reason })),
  );
  assert(violations > numRuns / 4);
  assert.equal(violations + refusals + closed, numRuns);
  assert.equal(await proxy.counted('potoroo_byron_legacy_connections', {}), 1);
  assert.deepEqual(await requestHeaders(good, []), headersOf([CHAIN[2]!]));
});
