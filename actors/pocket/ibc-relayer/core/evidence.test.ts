import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create, toBinary } from '@bufbuild/protobuf';
import { accusedVotes } from '#actors/pocket/rpc/core/ibc/checkpoints.ts';
import { submitEvidence } from '#api/routes/checkpoints.ts';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { BlockIDFlag, SignedHeaderSchema, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { type Header as ClientUpdate, HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { ZERO_TIME } from '#chain/ibc/checkpoint.ts';
import type { CheckpointVote } from '#chain/ibc/checkpoint-vote.ts';
import { pack, packIbcMessage } from '#chain/ibc/messages.ts';
import { testVote } from '#chain/ibc/testing/checkpoints.ts';
import { TEST_NETWORK, type TestValidator, testValidators } from '#chain/testing/fixtures.ts';
import { reduceToEvidence } from './evidence.ts';
import { updatesIn } from './untrusted.ts';

const [offender, puppet] = testValidators(2) as [TestValidator, TestValidator];
const HASH = new Uint8Array(32).fill(7);
const CONTENT = { height: 9n, round: 0, headerHash: HASH, partCount: 1, partsHash: HASH, seconds: 5n, nanos: 0 };
const VOTE = testVote(offender, CONTENT);
const memberOf = ({ address, publicKey }: TestValidator) => ({ address, pubKey: { ed25519: publicKey } });

/** An update with these votes, whose new set has this member at every position. */
function forged(votes: readonly CheckpointVote[], member = offender): ClientUpdate {
  const signatures = votes.map(({ address, signature, seconds }) => ({
    blockIdFlag: BlockIDFlag.BLOCK_ID_FLAG_COMMIT,
    validatorAddress: address,
    timestamp: seconds === ZERO_TIME.seconds ? undefined : { seconds },
    signature,
  }));
  const commit = { height: 9n, blockId: { hash: HASH, partSetHeader: { total: 1, hash: HASH } }, signatures };
  return create(HeaderSchema, {
    signedHeader: { header: { chainId: TEST_NETWORK, height: 9n }, commit },
    validatorSet: { validators: votes.map(() => memberOf(member)) },
    trustedValidators: { validators: [memberOf(offender)] },
  });
}

/** The votes that a node takes from a report. */
function accused({ signedHeader, validatorSet }: Partial<ClientUpdate>): CheckpointVote[] {
  const request = {
    signed_header: toHex(toBinary(SignedHeaderSchema, signedHeader!)),
    validator_set: validatorSet && toHex(toBinary(ValidatorSetSchema, validatorSet)),
  };
  return accusedVotes(submitEvidence.request!.parse(request), TEST_NETWORK);
}

const reported = (update: ClientUpdate) => accused({ signedHeader: reduceToEvidence(update)! });

test('a signer is found whether the commit or the new set names somebody else', () => {
  for (const update of [forged([VOTE], puppet), forged([{ ...VOTE, address: puppet.address }])]) {
    assert.deepEqual(reported(update), [VOTE]);
    assert.ok(accused(update).some(({ address }) => toHex(address) === toHex(offender.address)));
  }
  const aliased = forged([{ ...VOTE, address: puppet.address }], puppet);
  aliased.trustedValidators!.validators[0]!.address = puppet.address;
  assert.deepEqual(reported(aliased), [VOTE]);
});

test('padding does not make a report too large, and the trusted signers come first', () => {
  const puppetVote = testVote(puppet, CONTENT);
  const padding = Array.from({ length: MAX_VALIDATORS }, () => ({ ...puppetVote, signature: Uint8Array.of(1) }));
  const update = forged([puppetVote, ...padding, VOTE], puppet);
  update.signedHeader!.header!.appHash = new Uint8Array(300_000);
  assert.deepEqual(reported(update), [VOTE, puppetVote]);
});

test('a vote without a time is reported with the time that Go signs for it', () => {
  const vote = testVote(offender, { ...CONTENT, ...ZERO_TIME });
  assert.deepEqual(reported(forged([vote])), [vote]);
});

test('an update without a valid signature is no evidence', () => {
  assert.equal(reduceToEvidence(forged([{ ...VOTE, seconds: 6n }])), null);
  assert.equal(reduceToEvidence(create(HeaderSchema)), null);
});

test('a malformed header in the same block does not hide a forged one', () => {
  const clientId = '07-tendermint-0';
  const real = pack(HeaderSchema, forged([VOTE]));
  const messages = [{ ...real, value: Uint8Array.of(0xff) }, real].map((clientMessage) =>
    packIbcMessage(create(MsgUpdateClientSchema, { clientId, clientMessage })),
  );
  assert.deepEqual(updatesIn(messages, clientId).flatMap(reported), [VOTE]);
});
