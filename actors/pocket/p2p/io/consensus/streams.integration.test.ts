import assert from 'node:assert/strict';
import { test } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import { pino } from 'pino';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { BATCH_ID_BYTES, encodeCompact } from '../../core/compact/packets.ts';
import { FRAME_MESSAGES, FRAME_OFFER } from '../../core/frame-kinds.ts';
import { encodeOffer } from '../../core/offers.ts';
import type { Violation } from '../../core/score.ts';
import { encodeControl } from '../../core/tree/frames.ts';
import { frozenClock, hexOf, startNode, testGenesis, until, untilViolations } from '../../testing/network.ts';
import { authenticate, startPeer } from '../../testing/scripted-peer.ts';
import { RETIRED_PROTOCOL } from '../connections/outbound-stream.ts';

const id = '00'.repeat(32);
const HAVE = encodeControl({ kind: 'have', id });
const frameOf = (count: number, message: Uint8Array = Uint8Array.of(1)) =>
  encodeFrame(FRAME_MESSAGES, joinByteList(Array(count).fill(message)));

test('a peer whose proven key is no validator cannot send messages, offers or tree frames', async (t) => {
  const node = await startNode(t);
  const { stream } = await authenticate(await startPeer(t), node, 50);
  for (const frame of [frameOf(1), encodeFrame(FRAME_OFFER, encodeOffer({ id, size: 1 })), HAVE]) stream.send(frame);
  await untilViolations(node, 'message_observer', 3);
  assert.deepEqual(node.received, []);
});

test('a peer that is too old is disconnected each time, and logged once', async (t) => {
  const warnings: string[] = [];
  const node = await startNode(t, { log: pino({ level: 'warn' }, { write: (line) => void warnings.push(line) }) });
  const peer = await startPeer(t);
  await peer.handle(RETIRED_PROTOCOL, () => undefined);
  for (let attempt = 0; attempt < 2; attempt++) {
    const connection = await peer.dial(multiaddr(node.address));
    await until(() => connection.status !== 'open', 'the disconnect');
  }
  assert.equal(await node.metric('potoroo_p2p_handshakes_total', { direction: 'out', outcome: 'refused' }), 2);
  assert.equal(warnings.length, 1);
  assert.match(warnings[0]!, new RegExp(`${peer.peerId}.*Upgrade Potoroo.*too old`));
});

const run = { batch: '00'.repeat(BATCH_ID_BYTES), first: 0, count: 1, offset: 0, length: 1_000_000 };
const BURSTS: [string, Violation, Uint8Array[]][] = [
  ['messages', 'consensus_rate', Array(130).fill(frameOf(100))],
  ['restored bytes', 'consensus_rate', [frameOf(135, encodeCompact(id, new Uint8Array(), [run]))]],
  ['tree frames', 'tree_rate', Array(2_001).fill(HAVE)],
];
for (const [what, violation, frames] of BURSTS) {
  test(`a validator has a limited rate of ${what}`, async (t) => {
    const node = await startNode(t, { clock: frozenClock() });
    const { stream } = await authenticate(await startPeer(t), node, 1);
    stream.send(Buffer.concat(frames));
    await until(async () => (await node.violations(violation)) > 0, violation);
  });
}

test('a message that is completed after its sender has left the set is not delivered', async (t) => {
  const node = await startNode(t);
  const whole = Uint8Array.of(7, 7, 7);
  const hash = toHex(sha256(whole));
  const leaver = await authenticate(await startPeer(t), node, 1);
  const compact = encodeCompact(hash, whole, [{ ...run, length: whole.length }]);
  leaver.stream.send(encodeFrame(FRAME_MESSAGES, joinByteList([Uint8Array.of(1), compact])));
  await until(() => node.received.length === 1, 'the frame');
  const remaining = genesisValidators(testGenesis(4)).list.filter(({ address }) => toHex(address) !== hexOf(1));
  node.network.committed(1n, remaining);
  // The set before the current one still counts.
  node.network.committed(
    2n,
    remaining.filter(({ address }) => toHex(address) !== hexOf(3)),
  );
  (await authenticate(await startPeer(t), node, 2)).stream.send(frameOf(1, whole));
  await until(() => node.received.length > 1, 'the whole message');
  assert.deepEqual(
    node.received.map(({ from }) => from),
    [hexOf(1), hexOf(2)],
  );
});
