import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromBinary } from '@bufbuild/protobuf';
import { sign } from '#wasm/ed25519/ed25519.ts';
import { encodeQc, type QuorumCertificate, STEP_COMMIT, STEP_PREPARE, voteSignBytes } from '../consensus/consensus.ts';
import { validatorSet } from '../consensus/validators.ts';
import { toHex } from '../encoding/hex.ts';
import { BlockHeaderSchema } from '../gen/block_pb.ts';
import { testHeader, testValidators } from '../testing/fixtures.ts';
import { decodeHeader, encodeHeader, type Header } from './block.ts';
import { presentValidators, verifyLateVotes } from './late-votes.ts';

const keys = testValidators(5);
const voters = validatorSet(keys.slice(0, 4));
const parent = { parentHash: new Uint8Array(32).fill(8) };
const base: Header = { ...testHeader(), height: 10n };

function votesOf(
  signers: readonly number[],
  changes: Partial<QuorumCertificate> = {},
  networkId = base.networkId,
): Uint8Array {
  const vote = { height: 8n, round: 1, step: STEP_COMMIT, blockHash: parent.parentHash, ...changes };
  const bytes = voteSignBytes({ ...vote, networkId });
  return encodeQc({
    ...vote,
    signatures: signers.map((at) => ({ address: keys[at]!.address, signature: sign(keys[at]!.seed, bytes) })),
  });
}

const header: Header = { ...base, quorumCertificate: votesOf([0, 1, 2], { height: 9n }), lateVotes: votesOf([3]) };

test('a valid late vote proves presence', () => {
  verifyLateVotes(header, parent, voters);
  assert.deepEqual(presentValidators(header), new Set(voters.list.map(({ address }) => toHex(address))));
});

test('late votes add no header field, so decoders that predate them compute the same hash', () => {
  const bytes = encodeHeader(header);
  assert.deepEqual(decodeHeader(bytes), header);
  const { quorumCertificate } = fromBinary(BlockHeaderSchema, bytes);
  assert.deepEqual(encodeHeader({ ...base, quorumCertificate }), bytes);
});

test('bytes that only resemble late votes decode as before, and encode unchanged', () => {
  for (const bytes of [[0x42], [0x42, 1, 7], [0x42, 0, 0x4a, 1, 7], [0x42, 1, 7, 0x4a, 1, 7, 0]]) {
    const odd = { ...base, quorumCertificate: Uint8Array.from(bytes) };
    assert.deepEqual(decodeHeader(encodeHeader(odd)), odd);
  }
});

test('any other late votes make the header invalid', () => {
  const cases = {
    'another height': votesOf([3], { height: 7n }),
    'another block': votesOf([3], { blockHash: new Uint8Array(32) }),
    'another step': votesOf([3], { step: STEP_PREPARE }),
    'another network': votesOf([3], {}, 'other'),
    'no validator': votesOf([3, 4]),
    'also in the QC': votesOf([2, 3]),
    malformed: Uint8Array.of(1, 2, 3),
  };
  for (const [name, lateVotes] of Object.entries(cases)) {
    assert.throws(() => verifyLateVotes({ ...header, lateVotes }, parent, voters), { code: 'HEADER_INVALID' }, name);
  }
});
