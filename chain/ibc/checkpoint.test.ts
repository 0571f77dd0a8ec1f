import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { create, fromBinary } from '@bufbuild/protobuf';
import * as fc from '#runtime/testing/fast-check.ts';
import { certificateSignBytes } from '../consensus/certificate.ts';
import { STEP_COMMIT, voteSignBytes } from '../consensus/consensus.ts';
import { validatorSet } from '../consensus/validators.ts';
import { toHex } from '../encoding/hex.ts';
import { nullIfInvalid } from '../encoding/invalid-data.ts';
import { SignedHeaderSchema, ValidatorSetSchema } from '../gen/ibc/cometbft_pb.ts';
import { ClientStateSchema, HeaderSchema } from '../gen/ibc/tendermint_pb.ts';
import { TEST_NETWORK, type TestValidator, testHeaders, testValidators } from '../testing/fixtures.ts';
import { signedBytes } from '../transactions/transaction.ts';
import {
  type Checkpoint,
  checkpointSet,
  decodeSignedHeader,
  encodeCheckpointSet,
  encodeSignedHeader,
  isCheckpointQuorum,
} from './checkpoint.ts';
import {
  checkpointSignBytes,
  decodeCheckpointVote,
  encodeCheckpointVote,
  MAX_CHECKPOINT_VOTE_BYTES,
  verifyCheckpointVote,
  votesOfCommit,
} from './checkpoint-vote.ts';
import { NS_PER_SECOND } from './tendermint/time.ts';
import { consensusStateOf, POWER_LIMIT, verifyUpdate } from './tendermint/verify-header.ts';
import { testCheckpoint, testVote } from './testing/checkpoints.ts';
import { mutations } from './testing/mutations.ts';

// Stakes beyond CometBFT's limit. Block 3 replaces all validators.
const all = testValidators(8).map((one, index) => ({ ...one, power: BigInt(10 + index) << 70n }));
const setOf = (height: bigint) => (height <= 3n ? all.slice(0, 4) : all.slice(4));
const checkpoints = testHeaders(6, setOf).map((block) =>
  testCheckpoint(block, setOf(block.height), setOf(block.height + 1n)),
);
const at = (height: number): Checkpoint => checkpoints[height - 1]!;

function signed(checkpoint: Checkpoint, signers: readonly TestValidator[]): Uint8Array {
  const signatures = signers.map((one) => [toHex(one.address), testVote(one, checkpoint.content).signature] as const);
  return encodeSignedHeader(checkpoint, new Map(signatures));
}

/** Updates a 07-tendermint client from one height to another, through the bytes that the API serves. */
function update(from: number, to: number, signers = setOf(BigInt(to)).slice(1)) {
  const client = create(ClientStateSchema, {
    chainId: TEST_NETWORK,
    trustLevel: { numerator: 1n, denominator: 3n },
    trustingPeriod: { seconds: 1_000n },
    maxClockDrift: { seconds: 60n },
  });
  const header = create(HeaderSchema, {
    signedHeader: fromBinary(SignedHeaderSchema, signed(at(to), signers)),
    validatorSet: fromBinary(ValidatorSetSchema, encodeCheckpointSet(at(to).validators)),
    trustedHeight: { revisionHeight: BigInt(from) },
    trustedValidators: fromBinary(ValidatorSetSchema, encodeCheckpointSet(at(from).nextValidators)),
  });
  return verifyUpdate(client, consensusStateOf(at(from).header), header, 10n * NS_PER_SECOND);
}

describe('a checkpoint', () => {
  it('leads a client through a change of all validators, and gives it the state hash after the block', () => {
    assert.throws(() => update(1, 6), { code: 'IBC_NOT_ENOUGH_TRUST' });
    for (const [from, to] of [
      [1, 2],
      [1, 3],
      [3, 4],
      [3, 6],
    ] as const) {
      assert.deepEqual(update(from, to).root?.hash, new Uint8Array(32).fill(to));
    }
  });

  it('is complete exactly when the client accepts it', () => {
    for (let mask = 0; mask < 16; mask++) {
      const signers = setOf(2n).filter((_, index) => mask & (1 << index));
      const addresses = signers.map(({ address }) => toHex(address));
      const isAccepted = nullIfInvalid(() => update(1, 2, signers)) !== null;
      assert.equal(isCheckpointQuorum(at(2).validators, addresses), isAccepted);
    }
  });

  it("marks an absent vote as CometBFT does, and gives back the others' votes", () => {
    const signers = setOf(1n).slice(1).reverse();
    const { commit } = decodeSignedHeader(signed(at(1), signers));
    const { blockIdFlag, validatorAddress, timestamp, signature } = commit.signatures.at(-1)!;
    assert.deepEqual([blockIdFlag, validatorAddress.length, signature.length], [1, 0, 0]);
    assert.equal(timestamp?.seconds, -62_135_596_800n);
    assert.deepEqual(
      votesOfCommit(commit).map(encodeCheckpointVote),
      signers.map((one) => encodeCheckpointVote(testVote(one, at(1).content))),
    );
  });
});

describe("CometBFT's validator set", () => {
  const powersOf = (...powers: bigint[]) =>
    checkpointSet(validatorSet(powers.map((power, index) => ({ ...all[index]!, power })))).members;

  it('is shifted by the fewest bits, and leaves out validators without power', () => {
    const shifted = (...powers: bigint[]) => powersOf(...powers).map(({ votingPower }) => votingPower);
    assert.deepEqual(shifted(1n, POWER_LIMIT - 2n), [POWER_LIMIT - 2n, 1n]);
    assert.deepEqual(shifted(1n, POWER_LIMIT - 1n), [POWER_LIMIT / 2n - 1n]);
    assert.deepEqual(shifted(0n, 2n ** 127n, 2n ** 126n), [2n ** 59n, 2n ** 58n]);
  });

  it('is ordered by falling power, then by address', () => {
    assert.deepEqual(
      powersOf(1n, 2n, 1n, 2n).map(({ address }) => address),
      [1, 3, 0, 2].map((index) => all[index]!.address),
    );
  });
});

describe('a checkpoint vote', () => {
  const vote = testVote(all[0]!, at(1).content);

  it('can hold any round, time and parts', () => {
    const extreme = { height: 2n ** 63n - 1n, round: -1, partCount: 2 ** 32 - 1, seconds: -(2n ** 63n), nanos: -1 };
    const bytes = encodeCheckpointVote({ ...vote, ...extreme });
    assert.ok(bytes.length <= MAX_CHECKPOINT_VOTE_BYTES);
    assert.deepEqual(decodeCheckpointVote(bytes), { ...vote, ...extreme });
  });

  it('is refused if it is malformed, too large or not canonical', () => {
    const refuse = (bytes: Uint8Array, code: string) => assert.throws(() => decodeCheckpointVote(bytes), { code });
    const none = new Uint8Array();
    const faults = [{ height: 0n }, { headerHash: none }, { partsHash: new Uint8Array(33) }, { address: none }];
    for (const fault of [...faults, { signature: none }]) {
      refuse(encodeCheckpointVote({ ...vote, ...fault }), 'CHECKPOINT_MALFORMED');
    }
    refuse(new Uint8Array(MAX_CHECKPOINT_VOTE_BYTES + 1), 'CHECKPOINT_TOO_LARGE');
    refuse(Uint8Array.of(8, 1, ...encodeCheckpointVote(vote)), 'CHECKPOINT_NOT_CANONICAL');
  });

  it('is no longer valid after any mutation, or on another network', async () => {
    const bytes = encodeCheckpointVote(vote);
    assert.ok(verifyCheckpointVote(vote, all[0]!.publicKey, TEST_NETWORK));
    assert.ok(!verifyCheckpointVote(vote, all[0]!.publicKey, 'other'));
    await fc.assert(
      fc.property(mutations(bytes), (mutated) => {
        const read = nullIfInvalid(() => decodeCheckpointVote(mutated));
        if (read === null || toHex(read.address) !== toHex(vote.address) || toHex(mutated) === toHex(bytes)) return;
        assert.ok(!verifyCheckpointVote(read, all[0]!.publicKey, TEST_NETWORK));
      }),
      { numRuns: 200 },
    );
  });

  it('is signed over bytes that begin like no other signed message', () => {
    const { address, publicKey } = all[0]!;
    const networkId = TEST_NETWORK;
    const message = { type: 'utility.MessageSend', from: address, to: address, amount: 1n } as const;
    for (const other of [
      voteSignBytes({ networkId, height: 1n, round: 0, step: STEP_COMMIT, blockHash: publicKey }),
      certificateSignBytes({ networkId, peerId: 'peer', expiresMs: 1, publicKey }),
      signedBytes({ message, nonce: 'n', networkId, validUntilHeight: 1n }),
    ]) {
      assert.equal(other[0], 0x0a);
    }
    const shortest = checkpointSignBytes('a', { ...vote, partCount: 0, partsHash: new Uint8Array(), seconds: 0n });
    assert.ok(shortest[0]! >= 50);
    assert.deepEqual([...shortest.subarray(1, 3)], [0x08, 0x02]);
  });
});
