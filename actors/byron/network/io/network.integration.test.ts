import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, it } from 'node:test';
import { blob, embedded, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { alterBlock } from '#actors/byron/chain/testing/alter.ts';
import { delegateOf, genesisText, K, MAGIC, MAKERS, transferItem } from '#actors/byron/chain/testing/fixtures.ts';
import { bytesOf, FIRST, grow } from '#actors/byron/storage/testing/chains.ts';
import { reaches, startNode, startNodeFor, type TestNode } from '#actors/byron/testing/node.ts';
import { until } from '#test/support/command.ts';
import { encodeFrame } from '../core/frame.ts';
import { readOfferedHeader } from '../core/header.ts';
import { type ChainSyncMessage, chainSync } from '../core/protocols/chain-sync.ts';
import { type TxSubmissionMessage, txSubmission } from '../core/protocols/tx-submission.ts';

const add = ({ storage }: TestNode, blocks: readonly Uint8Array[]) => storage.ask('add', { blocks: [...blocks] });
const hotPeers = async ({ network }: TestNode): Promise<number> =>
  (await network.ask('peers', {})).peers.filter(({ phase }) => phase === 'hot').length;
const blocksOf = (one: TestNode, direction: string) => one.counted('potoroo_byron_network_blocks_total', { direction });
const endsOf = (one: TestNode, reason: string) => one.counted('potoroo_byron_network_ended_total', { reason });

describe('Byron network nodes', () => {
  const chain = [FIRST, ...grow(FIRST, 300)];
  const blocks = bytesOf(chain);

  it('fetch a chain, follow it, and switch to a longer one', async (t) => {
    const a = await startNodeFor(t, { blocks: blocks.slice(0, 281) });
    const b = await startNodeFor(t, { peers: [a.port] });
    await reaches(b, chain[280]!);
    await add(a, blocks.slice(281, 282));
    await reaches(b, chain[281]!);
    const branch = grow(chain[260]!, 30, 1);
    await add(a, bytesOf(branch));
    await reaches(b, branch.at(-1)!);
  });

  it('fetch every Byron block before they leave a peer in a later era', async (t) => {
    // No node here can serve Shelley, so the server's last headers and its transaction are relabelled as they are sent.
    const [{ encode }, { encode: encodeOffer }] = [chainSync, txSubmission];
    t.mock.method(chainSync, 'encode', (message: ChainSyncMessage) => {
      const isLater = message.type === 'forward' && readOfferedHeader(message.content, K).blockNumber > 280n;
      return encode(isLater ? { ...message, content: record(uint(1), embedded(record())) } : message);
    });
    const ids = [{ id: record(uint(1), blob(new Uint8Array(32))), size: 200 }];
    t.mock.method(txSubmission, 'encode', (message: TxSubmissionMessage) =>
      encodeOffer(message.type === 'ids' ? { ...message, ids } : message),
    );
    const a = await startNodeFor(t, { blocks });
    await a.storage.ask('submit', { items: [transferItem(1n)], wait: false });
    const b = await startNodeFor(t, { peers: [a.port] });
    await until('the end of the era', async () => (await endsOf(b, 'PEER_CHAIN')) > 0);
    assert.equal((await b.storage.ask('tips', {})).tip.blockNumber, 280n);
    assert.equal(await endsOf(b, 'PEER_PROTOCOL'), 0);
  });

  it('fetch a history in which every range ends in a block that cardano-ledger refuses', async (t) => {
    const history = [FIRST];
    for (let i = 0; i < 3 * K; i++) {
      const [next] = grow(history.at(-1)!, 1);
      history.push({ ...next!, ...alterBlock(next!, { '1.0.4.2': uint(0) }, delegateOf(i % MAKERS)) });
    }
    history.push(...grow(history.at(-1)!, 1));
    const a = await startNodeFor(t, { blocks: bytesOf(history) });
    const b = await startNodeFor(t, { peers: [a.port] });
    await reaches(b, history.at(-1)!);
    assert.equal(await endsOf(b, 'PEER_CHAIN'), 0);
  });

  it('request each block once, even if all peers have it', async (t) => {
    const servers = await Promise.all([1, 2, 3].map(() => startNodeFor(t, { blocks })));
    const client = await startNodeFor(t, { peers: servers.map(({ port }) => port) });
    await reaches(client, chain.at(-1)!);
    await until('all peers', async () => (await hotPeers(client)) === 3);
    const sent = await Promise.all(servers.map((server) => blocksOf(server, 'out')));
    assert.equal(sent[0]! + sent[1]! + sent[2]!, blocks.length);
  });

  it('reconnect to a restarted peer, and fetch blocks from inbound peers', async (t) => {
    const a = await startNode({ blocks: blocks.slice(0, 11) });
    const b = await startNodeFor(t, { peers: [a.port], blocks: blocks.slice(0, 21) });
    await reaches(a, chain[20]!).finally(() => a.stop());
    await startNodeFor(t, { port: a.port, blocks: blocks.slice(0, 31) });
    await reaches(b, chain[30]!);
  });

  it('accept a peer that built its own fork, and let it catch up', async (t) => {
    const a = await startNodeFor(t, { blocks });
    const alone = [...blocks.slice(0, 51), ...bytesOf(grow(chain[50]!, 2, 1))];
    const b = await startNodeFor(t, { peers: [a.port], blocks: alone });
    await reaches(b, chain.at(-1)!);
    await until('both follow each other', async () => (await hotPeers(a)) === 1 && (await hotPeers(b)) === 1);
    const [next] = grow(chain.at(-1)!, 1);
    await add(b, [next!.bytes]);
    await reaches(a, next!);
    assert.equal((await endsOf(a, 'PEER_CHAIN')) + (await endsOf(b, 'PEER_CHAIN')), 0);
  });

  it('forward a transaction once per connection', async (t) => {
    const a = await startNodeFor(t, { blocks: blocks.slice(0, 2) });
    const c = await startNodeFor(t, { blocks: blocks.slice(0, 2) });
    const b = await startNodeFor(t, { peers: [a.port, c.port], blocks: blocks.slice(0, 2) });
    await until(
      'all connections',
      async () => (await hotPeers(b)) === 2 && (await hotPeers(a)) + (await hotPeers(c)) === 2,
    );
    const { verdicts } = await a.storage.ask('submit', { items: [transferItem(1_000_000n)], wait: true });
    assert.equal(verdicts[0]!.message, '');
    await until('the transaction', async () => (await c.storage.ask('mempool', {})).count === 1);
    const received = [a, b, c].map((one) =>
      one.counted('potoroo_byron_network_transactions_total', { direction: 'in' }),
    );
    assert.deepEqual(await Promise.all(received), [0, 1, 1]);
  });

  it('reject peers from a different network', async (t) => {
    const a = await startNodeFor(t);
    const b = await startNodeFor(t, { peers: [a.port], genesis: genesisText(MAGIC + 1) });
    await until(
      'the refusal',
      async () => (await endsOf(a, 'PEER_REFUSED')) > 0 && (await endsOf(b, 'PEER_REFUSED')) > 0,
    );
  });

  it('keep running whatever arrives on their ports', async (t) => {
    const a = await startNodeFor(t, { blocks: blocks.slice(0, 51) });
    const handshake = (...payload: readonly number[]): Uint8Array =>
      encodeFrame({ protocol: 0, from: 'initiator', payload: Uint8Array.from(payload) }, 0);
    const garbage = [
      new Uint8Array(100).fill(0xff),
      new Uint8Array(8),
      handshake(0x1f),
      handshake(0x81, 0x07),
      encodeFrame({ protocol: 0, from: 'responder', payload: Uint8Array.of(0x81, 0x00) }, 0),
      encodeFrame({ protocol: 2, from: 'initiator', payload: new Uint8Array(60_000) }, 0),
    ];
    for (const bytes of garbage) {
      const socket = connect(a.port, '127.0.0.1', () => socket.end(bytes));
      socket.on('error', () => undefined);
      await once(socket, 'close');
    }
    const b = await startNodeFor(t, { peers: [a.port] });
    await reaches(b, chain[50]!);
  });
});
