import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sha256 } from '#wasm/hash/hash.ts';
import { encodeHeader } from '../blocks/block.ts';
import { decodeQc, encodeQc } from '../consensus/consensus.ts';
import { encodeValidatorSet, validatorSet } from '../consensus/validators.ts';
import { encodeCanonical } from '../encoding/canonical.ts';
import { MAX_QC_BYTES } from '../encoding/sizes.ts';
import { SyncResponseSchema } from '../gen/consensus_pb.ts';
import { SnapshotChunkSchema } from '../gen/snapshot_pb.ts';
import { testHeaderQc, testHeaders, testValidators } from '../testing/fixtures.ts';
import { assertMalformed } from '../testing/malformed.ts';
import { decodeSnapshotChunk, encodeSnapshotManifest, isSnapshotChunk, type SnapshotChunkInfo } from './snapshot.ts';
import { decodeSyncResponse, encodeSyncResponse, MAX_SYNC_BLOCKS } from './sync.ts';

const BYTE = Uint8Array.of(1);

test('a manifest needs a QC of its height, and the true sizes of chunks that are not empty', () => {
  const validators = testValidators(1);
  const header = testHeaders(1, () => validators)[0]!;
  const commitQc = testHeaderQc(header, validators);
  const chunk: SnapshotChunkInfo = { tree: 'account', hash: sha256(BYTE), bytes: 2, rows: 1 };
  const voters = encodeValidatorSet(validatorSet(validators));
  const parts = { header: encodeHeader(header), commitQc, voters, chunks: [chunk] };
  assertMalformed(encodeSnapshotManifest, [
    ['commit_qc', { ...parts, commitQc: encodeQc({ ...decodeQc(commitQc), height: 2n }) }],
    ['bytes', { ...parts, chunks: [{ ...chunk, bytes: 0 }] }],
    ['bytes', { ...parts, chunks: [{ ...chunk, bytes: 1.5 }] }],
    ['rows', { ...parts, chunks: [{ ...chunk, rows: 0 }] }],
    ['rows', { ...parts, chunks: [{ ...chunk, rows: 1.5 }] }],
  ]);
  assert.deepEqual([isSnapshotChunk({ ...chunk, bytes: 1 }, BYTE), isSnapshotChunk(chunk, BYTE)], [true, false]);
  assertMalformed(decodeSnapshotChunk, [
    ['values', encodeCanonical(SnapshotChunkSchema, { version: 1, tree: 'account' })],
  ]);
});

test('a received response is checked for its version and its limits', () => {
  const entry = { header: new Uint8Array(300), commitQc: BYTE };
  const withHeaders = (headers: (typeof entry)[], version = 1) =>
    encodeCanonical(SyncResponseSchema, { version, response: { case: 'headers', value: { headers } } });
  assert.throws(() => decodeSyncResponse(withHeaders([entry], 2)), { code: 'SYNC_VERSION_UNSUPPORTED' });
  assertMalformed(decodeSyncResponse, [
    ['headers', withHeaders(Array(MAX_SYNC_BLOCKS + 1).fill(entry))],
    ['commit_qc', withHeaders([{ ...entry, commitQc: new Uint8Array(MAX_QC_BYTES + 1) }])],
  ]);
  assertMalformed(encodeSyncResponse, [['vote', { kind: 'checkpoint', votes: [new Uint8Array()] }]]);
});
