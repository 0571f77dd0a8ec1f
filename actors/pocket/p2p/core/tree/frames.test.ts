import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { FRAME_HEADER_BYTES, FrameReader } from '#runtime/formats/frame.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { encodeFragment } from '../fragmentation.ts';
import { TreeFrameQueue } from './frame-queue.ts';
import { type Announce, type Body, encodeControl, type TreeFrame, TreeFrameDecoder } from './frames.ts';

const MAX_BYTES = 200_000;
const [ID, A, B] = ['ab'.repeat(32), '0a'.repeat(20), '0b'.repeat(20)];
const ANNOUNCE: Announce = {
  kind: 'announce',
  id: ID,
  size: 258,
  stepMs: 3,
  deadlineMs: 4,
  parent: A,
  children: [B],
  neighbours: [A, B],
};

function bodyOf(size: number): Body {
  const body = new Uint8Array(size).fill(7);
  return { kind: 'body', id: toHex(sha256(body)), body };
}

function decodeAll(...writes: Uint8Array[]): TreeFrame[] {
  const [reader, decoder] = [new FrameReader(MAX_BYTES), new TreeFrameDecoder(MAX_BYTES)];
  const frames: (TreeFrame | undefined)[] = [];
  for (const bytes of writes) reader.push(bytes, ({ kind, payload }) => frames.push(decoder.decode(kind, payload)));
  return frames.filter((frame) => frame !== undefined);
}

describe('tree frames', () => {
  it('have a fixed layout', () => {
    const cases = [
      [ANNOUNCE, `0000007f08${ID}000001020000000300000004${A}01${B}02${A}${B}`],
      [{ kind: 'have', id: ID }, `000000210a${ID}`],
      [{ kind: 'want', id: ID }, `000000210b${ID}`],
      [{ kind: 'brief', id: ID, offset: 1, rest: Uint8Array.of(5, 6) }, `000000270c${ID}000000010506`],
    ] as const;
    for (const [frame, hex] of cases) {
      assert.equal(toHex(encodeControl(frame)), hex);
      assert.deepEqual(decodeAll(fromHex(hex)), [frame]);
    }
    assert.equal(toHex(encodeFragment(Uint8Array.of(5), 0, fromHex(ID)).frame), `0000002309${ID}0005`);
  });

  it('are refused if truncated or extended', () => {
    for (const frame of [encodeControl(ANNOUNCE), encodeControl({ kind: 'want', id: ID })]) {
      const payload = Uint8Array.of(...frame.subarray(FRAME_HEADER_BYTES), 0);
      for (let length = 0; length <= payload.length; length++) {
        const decode = () => new TreeFrameDecoder(MAX_BYTES).decode(frame[4]!, payload.subarray(0, length));
        if (length !== payload.length - 1) assert.throws(decode, { code: 'FRAME_MALFORMED' });
      }
    }
  });

  it('are refused with a wrong hash, long lists, endless or mixed fragments, or a size beyond the limit', () => {
    const { id, body } = bodyOf(100_000);
    const first = encodeFragment(body, 0, fromHex(id));
    const cases: [string, ...Uint8Array[]][] = [
      ['FRAME_MALFORMED', encodeFragment(Uint8Array.of(1), 0, fromHex(ID)).frame],
      ['FRAME_MALFORMED', first.frame, encodeFragment(body, 0, fromHex(ID)).frame],
      ['FRAME_MALFORMED', encodeControl({ ...ANNOUNCE, children: Array(17).fill(A) })],
      ['FRAME_MALFORMED', encodeControl({ ...ANNOUNCE, neighbours: Array(9).fill(A) })],
      ['FRAME_MALFORMED', encodeControl({ kind: 'brief', id, offset: 2, rest: Uint8Array.of(1) })],
      ['FRAME_TOO_LARGE', first.frame, first.frame, first.frame, first.frame],
      ['FRAME_TOO_LARGE', encodeControl({ ...ANNOUNCE, size: MAX_BYTES + 1 })],
      ['FRAME_TOO_LARGE', encodeControl({ kind: 'brief', id, offset: 0, rest: new Uint8Array(4_097) })],
    ];
    for (const [code, ...writes] of cases) assert.throws(() => decodeAll(...writes), { code });
  });
});

describe('the queue of tree frames', () => {
  it('lets small frames overtake a body, and reports its progress', () => {
    const queue = new TreeFrameQueue();
    const body = bodyOf(150_000);
    const progress: boolean[] = [];
    queue.pushBody(body, (isDone) => progress.push(isDone));
    const writes = [queue.next()!];
    queue.pushControl(ANNOUNCE);
    for (let bytes = queue.next(); bytes; bytes = queue.next()) writes.push(bytes);
    assert.deepEqual(decodeAll(...writes), [ANNOUNCE, body]);
    assert.deepEqual(progress, [false, false, true]);
  });

  it('stays bounded for a peer that does not read, and releases every sender', () => {
    const queue = new TreeFrameQueue();
    const body = bodyOf(1);
    let [dropped, released] = [0, 0];
    for (let count = 0; count < 300; count++)
      dropped += queue.pushControl(ANNOUNCE) + queue.pushBody(body, () => released++);
    assert.deepEqual([queue.size, dropped + queue.clear(), released], [260, 600, 300]);
  });
});
