import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import {
  decodeSyncResponse,
  encodeSyncRequest,
  encodeSyncResponse,
  MAX_SYNC_SNAPSHOTS,
  type SyncRequest,
  type SyncResponse,
} from '#chain/sync/sync.ts';
import { CodedError } from '#runtime/errors.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { FRAME_SYNC } from '../../core/frame-kinds.ts';
import { encodeSyncReply, MAX_SERVED_BLOCKS, MAX_SERVED_BYTES } from '../../core/sync-response.ts';
import {
  addressOfValidator,
  frozenClock,
  GENESIS,
  startNode,
  stubPeer,
  type TestNode,
  testNode,
  testTip,
  until,
  untilValidators,
} from '../../testing/network.ts';
import { admit, authenticate, startPeer } from '../../testing/scripted-peer.ts';
import { SYNC_PROTOCOL } from './client.ts';

const HASH = new Uint8Array(32).fill(9);
const BLOCK = new Uint8Array(1_000).fill(5);

/** Records its requests, and responds as the test directs. */
class FakePersistence {
  readonly asked: { type: string; body: Record<string, unknown> }[] = [];
  answer: (type: string, body: Record<string, unknown>) => Promise<object> = async () => ({ blocks: [] });
  readonly peer = stubPeer<PersistenceProtocol>(async (type, body: Record<string, unknown>) => {
    if (type === 'tip') return testTip(GENESIS, 7n);
    this.asked.push({ type, body });
    return this.answer(type, body);
  });
}

const blocks = (count: number) => encodeSyncRequest({ kind: 'blocks', from: 7n, count });

describe('sync', () => {
  const store = new FakePersistence();
  let server: TestNode;
  let client: TestNode;
  before(async () => {
    server = await testNode({ index: 0, persistence: store.peer });
    client = await testNode({ index: 1, peers: [server.address] });
    await untilValidators(1, client, server);
  });
  after(() => Promise.all([server.stop(), client.stop()]));
  const ask = (request: Uint8Array, timeoutMs = 5_000) =>
    client.network.request(addressOfValidator(0), request, timeoutMs);

  it('fetches multi-megabyte blocks within the limits of the server', async () => {
    const block = new Uint8Array(700_000).fill(1);
    store.answer = async () => ({ blocks: Array.from({ length: 6 }, () => ({ block, commitQc: Uint8Array.of(1) })) });
    const response = decodeSyncResponse(await ask(blocks(200)));
    assert.ok(response.kind === 'blocks' && response.blocks.length === 6);
    assert.deepEqual(store.asked.at(-1), {
      type: 'blocks',
      body: { from: 7n, count: MAX_SERVED_BLOCKS, maxBytes: MAX_SERVED_BYTES },
    });
  });

  it('fetches a single block, or reports that it is missing', async () => {
    const request = encodeSyncRequest({ kind: 'block', blockHash: HASH });
    store.answer = async () => ({ block: BLOCK });
    const found = decodeSyncResponse(await ask(request));
    assert.ok(found.kind === 'block' && found.block?.length === 1_000);
    store.answer = async () => ({ block: null });
    assert.deepEqual(decodeSyncResponse(await ask(request)), { kind: 'block', block: null });
    assert.ok((await server.metric('potoroo_p2p_sync_requests_total', { side: 'served', outcome: 'ok' })) >= 3);
  });

  it('fetches the status of a peer, headers and snapshot chunks', async () => {
    const { blockHash: tipHash } = testTip(GENESIS);
    const headers = [{ header: HASH, commitQc: HASH, validators: new Uint8Array() }];
    const snapshots = Array.from({ length: MAX_SYNC_SNAPSHOTS + 2 }, (_, index) => BigInt(index + 1));
    const answers: Record<string, object> = {
      snapshots: { heights: snapshots, earliest: 3n },
      headers: { headers },
      manifest: { manifest: null },
      chunk: { chunk: HASH },
    };
    store.answer = async (type) => answers[type]!;
    const exchanges: [SyncRequest, SyncResponse][] = [
      [
        { kind: 'metadata' },
        { kind: 'metadata', metadata: { minHeight: 3n, maxHeight: 7n, tipHash, snapshots: snapshots.slice(2) } },
      ],
      [
        { kind: 'headers', from: 4n, count: 2 },
        { kind: 'headers', headers },
      ],
      [
        { kind: 'manifest', height: 4n },
        { kind: 'manifest', manifest: null },
      ],
      [
        { kind: 'chunk', height: 4n, index: 1 },
        { kind: 'chunk', chunk: HASH },
      ],
    ];
    for (const [request, response] of exchanges) {
      assert.deepEqual(decodeSyncResponse(await ask(encodeSyncRequest(request))), response);
    }
    assert.deepEqual(store.asked.at(-1), { type: 'chunk', body: { height: 4n, index: 1 } });
    store.answer = async () => ({ headers: [headers[0], headers[0]] });
    await assert.rejects(ask(encodeSyncRequest({ kind: 'headers', from: 4n, count: 1 })), { code: 'PEER_PROTOCOL' });
  });

  it('times out, and keeps working afterwards', async () => {
    const slow = Promise.withResolvers<object>();
    store.answer = () => slow.promise;
    await assert.rejects(ask(blocks(1), 300), { code: 'DEADLINE_EXCEEDED' });
    slow.resolve({ blocks: [] });
    store.answer = async () => {
      throw new CodedError('ACTOR_RESTARTED', 'persistence is down');
    };
    await assert.rejects(ask(blocks(1)), { code: 'PEER_UNREACHABLE' });
    await assert.rejects(client.network.request(addressOfValidator(3), blocks(1), 1_000), { code: 'PEER_UNREACHABLE' });
    store.answer = async () => ({ blocks: [] });
    assert.deepEqual(decodeSyncResponse(await ask(blocks(1))), { kind: 'blocks', blocks: [] });
  });

  it('keeps the slot of an abandoned request until its database read ends', async () => {
    const slow = Promise.withResolvers<object>();
    store.answer = () => slow.promise;
    const before = store.asked.length;
    while (store.asked.length < before + 4) await assert.rejects(ask(blocks(1), 100));
    await assert.rejects(ask(blocks(1)), { code: 'PEER_UNREACHABLE' });
    assert.equal(store.asked.length, before + 4);
    assert.equal(await server.violations('too_many_streams'), 0, 'the delay is that of the server');
    slow.resolve({ blocks: [] });
    assert.deepEqual(decodeSyncResponse(await ask(blocks(1))), { kind: 'blocks', blocks: [] });
  });

  it('limits in-flight requests on both the client and the server', async () => {
    const release: (() => void)[] = [];
    store.answer = () => new Promise((resolve) => release.push(() => resolve({ blocks: [] })));
    const results = Array.from({ length: 6 }, () =>
      ask(blocks(1)).then(
        () => 'ok',
        (error: { code: string }) => error.code,
      ),
    );
    await until(() => release.length === 4, 'the first four');
    for (const one of release) one();
    assert.deepEqual(await Promise.all(results), ['ok', 'ok', 'ok', 'ok', 'PEER_UNREACHABLE', 'PEER_UNREACHABLE']);
  });
});

describe('sync while every slot is taken', () => {
  it('answers polls, lets a request wait for a slot, and refuses it if none comes free', async (t) => {
    const store = new FakePersistence();
    const reads: (() => void)[] = [];
    store.answer = async (type) => {
      if (type === 'snapshots') return { heights: [], earliest: 1n };
      return new Promise((resolve) => reads.push(() => resolve({ blocks: [] })));
    };
    const server = await startNode(t, { index: 0, discover: false, persistence: store.peer });
    const join = (index: number) => startNode(t, { index, discover: false, peers: [server.address] });
    const [first, second] = await Promise.all([join(10), join(11)]);
    await until(() => first.known().length + second.known().length === 2, 'the handshakes');
    const ask = ({ network }: TestNode, request = blocks(1)) => network.request(addressOfValidator(0), request, 30_000);
    const held = Array.from({ length: 4 }, () => ask(first));
    await until(() => reads.length === 4, 'the reads');

    await ask(second, encodeSyncRequest({ kind: 'metadata' }));
    await assert.rejects(ask(second), { code: 'PEER_UNREACHABLE', data: { busy: true } });
    const received = () => server.metric('potoroo_p2p_messages_total', { protocol: 'sync', direction: 'in' });
    const waiting = ask(second);
    await until(async () => (await received()) === 7, 'the request');
    assert.equal(reads.length, 4);
    for (const finish of reads.splice(0)) finish();
    await until(() => reads.length === 1, 'the read of the waiting request');
    reads[0]!();
    await Promise.all([...held, waiting]);
  });
});

describe('sync with a peer that violates the protocol', () => {
  it('serves no peer without a handshake', async (t) => {
    const store = new FakePersistence();
    const server = await startNode(t, { index: 0, persistence: store.peer });
    const peer = await startPeer(t);
    const connection = await peer.dial(multiaddr(server.address));
    const stream = await connection.newStream(SYNC_PROTOCOL);
    await until(() => stream.status !== 'open', 'the refusal');
    assert.equal(await server.violations('sync_before_handshake'), 1);
    assert.equal(store.asked.length, 0);
  });

  it('sends no request to a peer that has not accepted the hello yet', async (t) => {
    const client = await startNode(t, { index: 1 });
    const peer = await startPeer(t);
    let requests = 0;
    await peer.handle(SYNC_PROTOCOL, () => void requests++);
    await authenticate(peer, client, 0);
    await until(() => client.network.peers().peers.some(({ address }) => address !== ''), 'the proof');
    await assert.rejects(client.network.request(addressOfValidator(0), blocks(1), 2_000), { code: 'PEER_UNREACHABLE' });
    assert.equal(requests, 0);
  });

  it('rate-limits a peer, and notifies it', async (t) => {
    const store = new FakePersistence();
    const server = await startNode(t, { index: 0, persistence: store.peer, clock: frozenClock() });
    const client = await startNode(t, { index: 1, peers: [server.address] });
    await untilValidators(1, client, server);
    for (let n = 0; n < 50; n++) {
      const ask = () => client.network.request(addressOfValidator(0), blocks(1), 5_000);
      await Promise.all([ask(), ask(), ask(), ask()]);
    }
    const refused = client.network.request(addressOfValidator(0), blocks(1), 5_000);
    await assert.rejects(refused, { code: 'PEER_UNREACHABLE', data: { busy: true } });
    assert.equal(await server.violations('sync_rate'), 1);
    assert.equal(store.asked.length, 200);
  });

  it('rejects and counts a response that does not match the request', async (t) => {
    const client = await startNode(t, { index: 1 });
    const { peer } = await admit(t, client, 0);
    const answers = [
      encodeFrame(FRAME_SYNC, encodeSyncReply(Uint8Array.of(1, 2, 3))),
      encodeFrame(FRAME_SYNC, Uint8Array.of(77)),
      encodeFrame(FRAME_SYNC, encodeSyncReply(encodeSyncResponse({ kind: 'block', block: null }))),
    ];
    const left = [...answers];
    await peer.handle(SYNC_PROTOCOL, (stream) => void stream.send(left.shift()!));
    for (const _ of answers) {
      await assert.rejects(client.network.request(addressOfValidator(0), blocks(1), 2_000), { code: 'PEER_PROTOCOL' });
    }
    assert.equal(await client.violations('sync_answer'), 3);
  });
});
