import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { encodeSyncResponse, type SyncResponse } from '#chain/sync/sync.ts';
import type { Frame } from '#runtime/formats/frame.ts';
import { FRAME_SYNC, FRAME_TIP } from '../frame-kinds.ts';
import { encodeSyncReply } from '../sync-response.ts';
import { AnnouncementReader, encodeTip } from './announcement.ts';

const blockHash = new Uint8Array(32).fill(7);
const block = { block: Uint8Array.of(1, 2, 3), commitQc: Uint8Array.of(4) };

const tip = (height: bigint, pushBytes = 0): Frame => ({
  kind: FRAME_TIP,
  payload: encodeTip({ height, blockHash, pushBytes }),
});
const reply = (response: SyncResponse): Frame => ({
  kind: FRAME_SYNC,
  payload: encodeSyncReply(encodeSyncResponse(response)),
});
const push = (frame: Frame): Frame[] => [tip(1n, frame.payload.length), frame];
const BLOCK = reply({ kind: 'blocks', blocks: [block] });

describe('announcements', () => {
  it('are read with and without a block', () => {
    const reader = new AnnouncementReader(100);
    const first = { height: 1n, blockHash, pushBytes: BLOCK.payload.length, block: null };
    assert.deepEqual(
      [...push(BLOCK), tip(2n ** 40n)].map((frame) => reader.read(frame)),
      [first, { ...first, block }, { height: 2n ** 40n, blockHash, pushBytes: 0, block: null }],
    );
  });

  const violations: Record<string, Frame[]> = {
    'a repeated height': [tip(1n), tip(1n)],
    'a short tip': [{ kind: FRAME_TIP, payload: new Uint8Array(8) }],
    'a block above the limit': [tip(1n, 101)],
    'a block without a tip': [BLOCK],
    'a tip in place of the block': [tip(1n, 44), tip(2n)],
    'a block of another size': [tip(1n, 99), BLOCK],
    'two blocks': push(reply({ kind: 'blocks', blocks: [block, block] })),
    'another response': push(reply({ kind: 'chunk', chunk: null })),
    garbage: push({ kind: FRAME_SYNC, payload: Uint8Array.of(0, 255, 255) }),
  };
  for (const [name, frames] of Object.entries(violations)) {
    it(`are rejected for ${name}`, () => {
      const reader = new AnnouncementReader(100);
      for (const frame of frames.slice(0, -1)) reader.read(frame);
      assert.throws(() => reader.read(frames.at(-1)!), { code: 'PEER_PROTOCOL' });
    });
  }
});

it('refuses a tip in a frame of another kind', () => {
  const payload = encodeTip({ height: 1n, blockHash: new Uint8Array(32), pushBytes: 0 });
  assert.throws(() => new AnnouncementReader(0).read({ kind: FRAME_SYNC, payload }), { code: 'PEER_PROTOCOL' });
});
