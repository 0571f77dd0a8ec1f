import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCanonical } from '../encoding/canonical.ts';
import { toHex } from '../encoding/hex.ts';
import { MAX_TIMEOUT_CERTIFICATE_BYTES } from '../encoding/sizes.ts';
import { HotstuffMessageSchema, StreamCertificateSchema, TimeoutCertificateSchema } from '../gen/consensus_pb.ts';
import { ValidatorSetSchema } from '../gen/state_pb.ts';
import { testMessage, testQc, testValidators } from '../testing/fixtures.ts';
import { assertMalformed, withFields } from '../testing/malformed.ts';
import { decodeCertificate, encodeCertificate } from './certificate.ts';
import {
  decodeConsensusMessage,
  encodeConsensusMessage,
  encodeQc,
  MESSAGE_PROPOSE,
  STEP_DECIDE,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from './consensus.ts';
import { decodeTimeoutCertificate, encodeTimeoutCertificate } from './timeout-certificate.ts';
import { decodeValidatorSet, MAX_VALIDATORS } from './validators.ts';

const validator = testValidators(1)[0]!;
const { address, publicKey } = validator;
const zeros = (length: number) => new Uint8Array(length);
const signature = zeros(64);

test('a received message has only the parts that its type, step and round allow', () => {
  const encoded = encodeConsensusMessage(testMessage(validator));
  const decode = (fields: object) => decodeConsensusMessage(withFields(HotstuffMessageSchema, encoded, fields));
  const proposal = { type: MESSAGE_PROPOSE, block: zeros(1), timeoutCertificate: zeros(1) };
  const precommit = { type: MESSAGE_PROPOSE, step: STEP_PRECOMMIT, quorumCertificate: zeros(1) };
  for (const valid of [{}, precommit, { ...proposal, vrfProof: zeros(80) }]) decode(valid);
  assertMalformed(decode, [
    ['partial_signature', { partialSignature: undefined }],
    ['type', { ...precommit, type: 0 }],
    ['step', { ...precommit, step: 0 }],
    ['step', { ...precommit, step: STEP_DECIDE + 1 }],
    ['timeout_certificate', { ...proposal, round: 0 }],
    ['timeout_certificate', { ...proposal, timeoutCertificate: zeros(0) }],
    ['timeout_certificate', { ...proposal, timeoutCertificate: zeros(MAX_TIMEOUT_CERTIFICATE_BYTES + 1) }],
    ['vrf_proof', { vrfProof: zeros(80) }],
    ['vrf_proof', { ...precommit, vrfProof: zeros(80) }],
    ['vrf_proof', { ...proposal, vrfProof: zeros(79) }],
  ]);
});

test('the fields of a QC and of a timeout certificate have fixed ranges', () => {
  const qc = testQc([validator], { height: 1n, round: 0, step: STEP_PREPARE, blockHash: zeros(32) });
  assertMalformed(encodeQc, [
    ['height', { ...qc, height: 2n ** 64n }],
    ['address', { ...qc, signatures: [{ address: zeros(19), signature }] }],
  ]);
  const entry = { address, justifyHash: zeros(0), signature };
  const timeout = { height: 1n, round: 1, entries: [entry] };
  assertMalformed(encodeTimeoutCertificate, [
    ['height', { ...timeout, height: 2n ** 64n }],
    ['round', { ...timeout, round: 2 ** 32 }],
  ]);
  const decode = (fields: object) =>
    decodeTimeoutCertificate(encodeCanonical(TimeoutCertificateSchema, { version: 1, ...timeout, ...fields }));
  assertMalformed(decode, [
    ['height', { height: 0n }],
    ['address', { entries: [{ ...entry, address: zeros(19) }] }],
    ['justify_hash', { entries: [{ ...entry, justifyHash: zeros(31) }] }],
    ['signature', { entries: [{ ...entry, signature: zeros(63) }] }],
  ]);
});

test('a received stream certificate is checked for its version and form', () => {
  const encoded = encodeCertificate({ networkId: 'test', peerId: 'peer', expiresMs: 1, publicKey, signature });
  const decode = (fields: object) => decodeCertificate(withFields(StreamCertificateSchema, encoded, fields));
  assert.throws(() => decode({ version: 2 }), { code: 'CERTIFICATE_VERSION_UNSUPPORTED' });
  assertMalformed(decode, [['public_key', { publicKey: zeros(31) }]]);
});

test('a received validator set has a limited size, and one encoding of each power', () => {
  const decode = (powers: string[]) => {
    const validators = powers.map((votingPower, index) => {
      return { address: `${index}`.padStart(40, '0'), pubKey: toHex(publicKey), votingPower };
    });
    return decodeValidatorSet(encodeCanonical(ValidatorSetSchema, { validators }));
  };
  assert.throws(() => decode(Array(MAX_VALIDATORS + 1).fill('')), { code: 'VALIDATORS_INVALID' });
  assertMalformed(decode, [['voting_power', ['1']]]);
});
