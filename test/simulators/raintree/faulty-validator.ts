import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { Stream } from '@libp2p/interface';
import { encodeFragment } from '#actors/pocket/p2p/core/fragmentation.ts';
import { FRAME_HELLO, FRAME_VERDICT } from '#actors/pocket/p2p/core/frame-kinds.ts';
import { encodeVerdict } from '#actors/pocket/p2p/core/handshake.ts';
import type { Violation } from '#actors/pocket/p2p/core/score.ts';
import { encodeControl } from '#actors/pocket/p2p/core/tree/frames.ts';
import { CONSENSUS_PROTOCOL } from '#actors/pocket/p2p/io/connections/outbound-stream.ts';
import { hexOf, type TestNode, until } from '#actors/pocket/p2p/testing/network.ts';
import { authenticate } from '#actors/pocket/p2p/testing/scripted-peer.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { encodeFrame, FrameReader } from '#runtime/formats/frame.ts';
import { startUnknownPeer } from '#test/support/faults/unknown-peer.ts';
import { sha256 } from '#wasm/hash/hash.ts';

const INDEX = 3;
const ADDRESS = hexOf(INDEX);
const FRAMES_PER_WRITE = 500;

/** A validator whose frames a test writes. */
interface ScriptedValidator {
  readonly stream: Stream;
  stop(): Promise<void>;
}

/** Connects to a test node as validator 3, with a new peer id. */
async function connectValidator(node: TestNode): Promise<ScriptedValidator> {
  const peer = await startUnknownPeer({});
  await peer.handle(CONSENSUS_PROTOCOL, (inbound) => {
    const reader = new FrameReader(1_000_000);
    inbound.addEventListener('message', ({ data }) =>
      reader.push(data.subarray(), ({ kind }) => {
        if (kind !== FRAME_HELLO) return;
        inbound.send(encodeFrame(FRAME_VERDICT, encodeVerdict({ accepted: true, code: '', reason: '' })));
      }),
    );
  });
  const { stream } = await authenticate(peer, node, INDEX);
  await until(() => node.known().includes(ADDRESS), 'the handshake');
  const stop = async (): Promise<void> => {
    await peer.stop();
    await until(() => !node.known().includes(ADDRESS), 'the disconnect');
  };
  return { stream, stop };
}

const randomId = (): string => toHex(randomBytes(32));

function repeated(frame: () => Uint8Array): Uint8Array {
  return Buffer.concat(Array.from({ length: FRAMES_PER_WRITE }, frame));
}

function bodyFrames(body: Uint8Array): Uint8Array {
  const [id, frames] = [sha256(body), [] as Uint8Array[]];
  for (let offset = 0; offset < body.length;) {
    const { frame, next } = encodeFragment(body, offset, id);
    frames.push(frame);
    offset = next;
  }
  return Buffer.concat(frames);
}

/** Announces a message that the receiver is to send back, and delivers it. */
function announcedBody(sizeBytes: number): Uint8Array {
  const body = randomBytes(sizeBytes);
  const position = { parent: ADDRESS, children: [ADDRESS], neighbours: [ADDRESS] };
  const id = toHex(sha256(body));
  const announce = encodeControl({ kind: 'announce', id, size: sizeBytes, stepMs: 0, deadlineMs: 9_000, ...position });
  return Buffer.concat([announce, bodyFrames(body), encodeControl({ kind: 'want', id })]);
}

/** Input that a node must penalize, and the bytes of one write. */
export type BadInput = readonly [name: string, penalty: Violation, write: () => Uint8Array];

export const BAD_INPUTS: readonly BadInput[] = [
  ['a wrong body', 'frame_malformed', () => encodeFragment(randomBytes(9_000), 0, randomBytes(32)).frame],
  ['endless fragments', 'frame_too_large', () => encodeFragment(new Uint8Array(99_000), 0, new Uint8Array(32)).frame],
  ['a flood of requests', 'tree_rate', () => repeated(() => encodeControl({ kind: 'want', id: randomId() }))],
  ['a flood of broadcasts by a validator that does not lead', 'tree_rate', () => repeated(() => announcedBody(100))],
];

/** Too costly for the test suite. */
export const HEAVY_BAD_INPUTS: readonly BadInput[] = [
  ['a flood of HAVEs', 'tree_rate', () => repeated(() => encodeControl({ kind: 'have', id: randomId() }))],
  [
    'a flood of unknown references',
    'tree_rate',
    () => repeated(() => encodeControl({ kind: 'brief', id: randomId(), offset: 0, rest: randomBytes(500) })),
  ],
];

/** Writes the input until the node ends the stream, and asserts that it penalized the sender and sent no copy. */
export async function sendBadInput(node: TestNode, [name, reason, write]: BadInput): Promise<void> {
  const penalties = () => node.violations(reason);
  const copies = () => node.metric('potoroo_p2p_tree_copies_sent_total');
  const [penaltiesBefore, copiesBefore] = [await penalties(), await copies()];
  const { stream, stop } = await connectValidator(node);
  let ended: Error | undefined;
  stream.addEventListener('close', ({ error }) => {
    ended = error;
  });
  try {
    await until(() => {
      for (let count = 0; count < 2 && stream.status === 'open' && !stream.writableNeedsDrain; count++) {
        stream.send(write());
      }
      return stream.status !== 'open';
    }, `the end of the stream after ${name}`);
  } finally {
    await stop();
  }
  assert.ok((await penalties()) > penaltiesBefore, `no penalty for ${name}: ${ended}`);
  assert.equal(await copies(), copiesBefore);
}
