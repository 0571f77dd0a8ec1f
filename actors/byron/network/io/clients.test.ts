import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { delegateOf, K, MAGIC, proposal, transferItem, voteFor } from '#actors/byron/chain/testing/fixtures.ts';
import { ORIGIN, type Point } from '#actors/byron/storage/protocol.ts';
import { bytesOf, FIRST, grow } from '#actors/byron/storage/testing/chains.ts';
import { startNodeFor, type TestNode } from '#actors/byron/testing/node.ts';
import type { TraceName } from '#actors/byron/traces.ts';
import { systemClock } from '#runtime/clock.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { ODD_PATH } from '#runtime/testing/odd-paths.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import { toHex } from '#wasm/bytes.ts';
import { encodePoint } from '../core/protocols/point.ts';
import { stateQuery } from '../core/protocols/state-query.ts';
import { decodeId } from '../core/protocols/transaction-encoding.ts';
import { txSubmission } from '../core/protocols/tx-submission.ts';
import { submitTransaction } from '../submit.ts';
import { Connection } from './mux/connection.ts';
import { initiateHandshake, respondToHandshake } from './mux/handshake.ts';

const OFFER = { magic: MAGIC, initiatorOnly: false, peerSharing: false, query: false };
const CHAIN_POINT = '8103';
const UPDATE_STATE = '82008200820000';

const connectionOn = (socket: Socket): Connection => new Connection(socket, systemClock, { moved: () => undefined });

const submitTransfer = ({ storage }: TestNode) =>
  storage.ask('submit', { items: [transferItem(1_000_000n)], wait: true });

test('a client can query the state after each of the last k blocks', async (t) => {
  const update = proposal(delegateOf(0), [0, 1, 0], 8192n);
  const votes = [1, 2, 3, 4].map((maker) => voteFor(update.hash, delegateOf(maker)));
  const chain = [FIRST, ...grow(FIRST, K)];
  chain.push(...grow(chain.at(-1)!, 1, 0, { proposal: update.bytes }));
  chain.push(...grow(chain.at(-1)!, 1, 0, { votes }));
  const [fork] = grow(chain.at(-3)!, 1, 5);
  const node = await startNodeFor(t, { blocks: bytesOf([...chain, fork!]) });
  const connection = connectionOn(connect(node.socket));
  await initiateHandshake(connection, 'client', OFFER);
  const channel = connection.open(stateQuery, 'client');
  /** The result in hex, or the reason why the point cannot be acquired. */
  const query = async (point: Point, hex: string): Promise<string> => {
    await channel.send({ type: 'acquire', target: { at: 'point', point } });
    const acquired = await channel.receive();
    if (acquired.type === 'failed') return acquired.reason;
    await channel.send({ type: 'query', content: Buffer.from(hex, 'hex') });
    const result = await channel.receive();
    await channel.send({ type: 'release' });
    return result.type === 'result' ? toHex(result.content) : result.type;
  };

  for (const block of chain.slice(-K - 1)) assert.equal(await query(block, CHAIN_POINT), toHex(encodePoint(block)));
  for (const old of [chain.at(-K - 2)!, ORIGIN]) assert.equal(await query(old, CHAIN_POINT), 'tooOld');
  for (const other of [fork!, { ...chain.at(-2)!, slot: 1n }])
    assert.equal(await query(other, CHAIN_POINT), 'notOnChain');

  const id = `5820${toHex(update.hash)}`;
  const application = '6474657374';
  // No candidates, applications, proposals, votes or endorsements.
  assert.match(await query(chain.at(-3)!, UPDATE_STATE), /^818b00830000008e.*9fffa0a0a0a0a0d9010280a0$/);
  // Proposed in slot 50, as a protocol update and as version 1 of the application.
  const proposed = `9fffa0a1${id}82830001008e.*a1${id}8282${application}01a0a0a0d9010280a1${id}1832$`;
  assert.match(await query(chain.at(-2)!, UPDATE_STATE), new RegExp(proposed));
  // Confirmed in slot 51 by four votes.
  const confirmed = `9fffa1${application}83011833a0a1${id}82.*a0a1${id}1833a1${id}d9010284(581c.{56}){4}d9010280a1${id}1832$`;
  assert.match(await query(chain.at(-1)!, UPDATE_STATE), new RegExp(confirmed));

  await assert.rejects(query(chain.at(-1)!, '8109'), { code: 'PEER_CLOSED' });
  assert(node.logged.some(({ level, reason }) => level === 40 && /state query .*8109/.test(String(reason))));
});

test('a peer that closes the connection on an offer is offered the other encoding next time', async (t) => {
  const offered: string[] = [];
  const serve = async (connection: Connection): Promise<void> => {
    await respondToHandshake(connection, 'node', OFFER);
    const channel = connection.open(txSubmission, 'server');
    await channel.receive();
    await channel.send({ type: 'waitForIds', acknowledged: 0, wanted: 1 });
    const reply = await channel.receive();
    if (reply.type !== 'ids') return;
    const { form } = decodeId(reply.ids[0]!.id);
    offered.push(form);
    if (form === 'embedded') {
      await channel.send({ type: 'request', ids: [reply.ids[0]!.id] });
      await channel.receive();
    }
    connection.close(new Error('done'));
  };
  const server = createServer((socket) => {
    const connection = connectionOn(socket);
    connection.run(serve(connection));
  });
  const node = await startNodeFor(t, { peers: [await listenOnFreePort(server)], blocks: [FIRST.bytes] });
  t.after(() => void server.close());
  await submitTransfer(node);
  await until('three offers', async () => offered.length >= 3);
  assert.deepEqual(offered.slice(0, 3), ['kind', 'embedded', 'embedded']);
});

test('only the traces that are switched on are logged', async (t) => {
  const serving: TraceName[] = ['BlockFetch.Server', 'ChainSync.ServerHeader', 'Mempool', 'TxSubmission.TxOutbound'];
  const fetching: TraceName[] = [
    'BlockFetch.Client',
    'BlockFetch.Decision',
    'ChainDB',
    'ChainSync.Client',
    'TxSubmission.TxInbound',
  ];
  const a = await startNodeFor(t, { blocks: bytesOf([FIRST, ...grow(FIRST, 2)]), traces: serving });
  const b = await startNodeFor(t, { peers: [a.port], traces: fetching });
  const traced = ({ logged }: TestNode) => [...new Set(logged.flatMap(({ trace }) => trace ?? []))].sort();
  await until('the chain', async () => (await b.storage.ask('tips', {})).tip.blockNumber === 2n);
  await submitTransfer(a);
  await until('the transaction', async () => traced(b).includes('TxSubmission.TxInbound'));
  assert.deepEqual([traced(a), traced(b)], [serving, fetching]);
});

test('a client reaches a socket at any path', async (t) => {
  const socket = join(temporaryDirectory(), ODD_PATH, 'node.socket');
  await startNodeFor(t, { socket, blocks: bytesOf([FIRST]) });
  assert.ok(statSync(socket).isSocket());
  await submitTransaction(socket, MAGIC, transferItem(1_000_000n).bytes);
});
