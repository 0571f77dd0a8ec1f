import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeSyncRequest, encodeSyncResponse, type SyncedBlock } from '#chain/sync/sync.ts';
import { decodeBlockReply, decodeSyncReply, encodeSyncReply } from './sync-response.ts';

const synced = { block: Uint8Array.of(1), commitQc: Uint8Array.of(2) };
const replyWith = (...blocks: SyncedBlock[]) => encodeSyncReply(encodeSyncResponse({ kind: 'blocks', blocks }));

test('a reply needs a known status, and no more blocks than requested; only a busy peer commits no offence', () => {
  const request = encodeSyncRequest({ kind: 'blocks', from: 1n, count: 1 });
  const decode = (reply: Uint8Array) => decodeSyncReply(request, reply);
  const otherKind = encodeSyncReply(encodeSyncResponse({ kind: 'headers', headers: [] }));
  for (const read of [decode, decodeBlockReply]) {
    read(replyWith(synced));
    for (const reply of [replyWith(synced).with(0, 1), replyWith(synced, synced), otherKind]) {
      assert.throws(() => read(reply), { code: 'PEER_PROTOCOL' });
    }
  }
  assert.throws(() => decode(encodeSyncReply(undefined)), { code: 'PEER_UNREACHABLE' });
});
