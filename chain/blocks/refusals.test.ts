import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromBinary } from '@bufbuild/protobuf';
import { encodeQc, STEP_COMMIT } from '../consensus/consensus.ts';
import { validatorSet } from '../consensus/validators.ts';
import { MAX_BLOCK_BYTES } from '../encoding/sizes.ts';
import { BlockHeaderSchema } from '../gen/block_pb.ts';
import { testHeader, testHeaders, testQc, testValidators } from '../testing/fixtures.ts';
import { assertMalformed, withFields } from '../testing/malformed.ts';
import { continuesBeacon } from './beacon.ts';
import { blockHash, decodeBlock, decodeHeader, encodeBlock, encodeHeader, locateBlock } from './block.ts';
import { encodeBody, joinBlock } from './body.ts';
import { trustHeader, verifyHeader } from './light-client.ts';

const header = testHeader();

test('a received header has one encoding of its time, and a limited number of trees', () => {
  const encoded = encodeHeader(header);
  const { timestamp, stateTreeHashes } = fromBinary(BlockHeaderSchema, encoded);
  const trees = Array.from({ length: 33 }, (_, index) => ({ ...stateTreeHashes[0], key: `tree${10 + index}` }));
  assertMalformed(
    (fields: object) => decodeHeader(withFields(BlockHeaderSchema, encoded, fields)),
    [
      ['timestamp', { timestamp: { ...timestamp, nanos: -1_000_000 } }],
      ['timestamp', { timestamp: { ...timestamp, nanos: 1_000_000_000 } }],
      ['state_tree_hashes', { stateTreeHashes: trees }],
    ],
  );
});

test('a received block is no draft, has a limited size, and has no empty transaction', () => {
  assertMalformed(locateBlock, [
    ['state_hash', encodeBlock({ header: { ...header, stateHash: new Uint8Array() }, transactions: [] })],
    ['block', new Uint8Array(MAX_BLOCK_BYTES + 1)],
  ]);
  const body = [new Uint8Array()];
  assertMalformed(decodeBlock, [['transactions', joinBlock(encodeHeader(testHeader(body)), encodeBody(body))]]);
});

test('a header without a beacon cannot follow one with a beacon', () => {
  const beacon = { proof: new Uint8Array(80), previous: header.parentHash };
  assert.deepEqual([continuesBeacon(header, header), continuesBeacon(header, { ...header, beacon })], [true, false]);
});

test('votes for the hash of a header at another height do not commit it', () => {
  const validators = testValidators(1);
  const [parent, child] = testHeaders(2, () => validators);
  const verifyAt = (height: bigint) => {
    const qc = testQc(validators, { height, round: 0, step: STEP_COMMIT, blockHash: blockHash(child!) });
    verifyHeader(trustHeader(parent!), child!, encodeQc(qc), validatorSet(validators));
  };
  verifyAt(2n);
  assert.throws(() => verifyAt(3n), { code: 'LIGHT_QC_FOREIGN' });
});
