import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import * as fc from '#runtime/testing/fast-check.ts';
import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { isInvalidData } from '../../encoding/invalid-data.ts';
import { HeaderSchema as CometHeaderSchema, CommitSchema, ValidatorSetSchema } from '../../gen/ibc/cometbft_pb.ts';
import {
  type ClientState,
  ClientStateSchema,
  type ConsensusState,
  ConsensusStateSchema,
  type Header,
  HeaderSchema,
} from '../../gen/ibc/tendermint_pb.ts';
import { PROOF_SPECS } from '../ics23/specs.ts';
import { mutations } from '../testing/mutations.ts';
import { checkNewClient } from './client-state.ts';
import { cometHeaderHash, cometValidatorsHash, cometVoteBytes } from './hashes.ts';
import { compareHeights, heightOf, revisionOf } from './height.ts';
import { fromNs, NS_PER_SECOND } from './time.ts';
import { verifyUpdate } from './verify-header.ts';

const CHAIN = 'peer-1';
const seconds = (count: number) => fromNs(BigInt(count) * NS_PER_SECOND);
const NOW = 1_100n * NS_PER_SECOND;
const seedOf = (member: number) => sha256(Uint8Array.of(member));
const setOf = (members: number[], votingPower = 10n) =>
  create(ValidatorSetSchema, {
    validators: members.map((member) => ({ pubKey: { ed25519: publicKeyOf(seedOf(member)) }, votingPower })),
  });
const TRUSTED_MEMBERS = [1, 2, 3];

const newClient = () =>
  create(ClientStateSchema, {
    chainId: CHAIN,
    trustLevel: { numerator: 1n, denominator: 3n },
    trustingPeriod: seconds(500),
    unbondingPeriod: seconds(1_000),
    maxClockDrift: seconds(10),
    latestHeight: heightOf(CHAIN, 5n),
    proofSpecs: [...PROOF_SPECS.cosmos],
  });
const trustedState = () =>
  create(ConsensusStateSchema, {
    timestamp: seconds(1_000),
    root: { hash: seedOf(50) },
    nextValidatorsHash: cometValidatorsHash(setOf(TRUSTED_MEMBERS).validators),
  });

type UpdateOptions = { members?: number[]; absent?: number[]; power?: bigint; [field: string]: unknown };

/** A correctly signed update, whatever its header says. */
function updateOf({ members = TRUSTED_MEMBERS, absent = [], power = 10n, ...fields }: UpdateOptions = {}): Header {
  const validatorSet = setOf(members, power);
  const validatorsHash = cometValidatorsHash(validatorSet.validators);
  const header = create(CometHeaderSchema, {
    version: { block: 11n },
    chainId: CHAIN,
    height: 9n,
    time: seconds(1_050),
    validatorsHash,
    nextValidatorsHash: validatorsHash,
    appHash: seedOf(51),
    ...fields,
  });
  const blockId = { hash: cometHeaderHash(header), partSetHeader: { total: 1, hash: seedOf(52) } };
  const unsigned = create(CommitSchema, { height: header.height, round: 2, blockId });
  const signatures = members.map((member) => {
    const timestamp = seconds(1_050 + member);
    const signature = sign(seedOf(member), cometVoteBytes(header.chainId, unsigned, timestamp));
    return absent.includes(member) ? { blockIdFlag: 1 as const } : { blockIdFlag: 2 as const, timestamp, signature };
  });
  return create(HeaderSchema, {
    signedHeader: { header, commit: { height: header.height, round: 2, blockId, signatures } },
    validatorSet,
    trustedHeight: heightOf(CHAIN, 5n),
    trustedValidators: setOf(TRUSTED_MEMBERS),
  });
}

const verify = (update: Header, now = NOW, client = newClient()) => verifyUpdate(client, trustedState(), update, now);

function changed(change: (update: Header) => unknown): Header {
  const update = updateOf();
  change(update);
  return update;
}

describe('verifyUpdate', () => {
  it('returns the consensus state of an adjacent or a skipping header', () => {
    assert.deepEqual(verify(updateOf({ height: 6n })).root?.hash, seedOf(51));
    assert.equal(verify(updateOf({ members: [1, 2, 7, 8], absent: [8] })).timestamp?.seconds, 1_050n);
  });

  it('needs more than the trust level of the trusted set, except for an adjacent header', () => {
    assert.throws(() => verify(updateOf({ members: [1, 7, 8] })), { code: 'IBC_NOT_ENOUGH_TRUST' });
    const strict = newClient();
    strict.trustLevel!.numerator = 3n;
    assert.throws(() => verify(updateOf(), NOW, strict), { code: 'IBC_NOT_ENOUGH_TRUST' });
    assert.ok(verify(updateOf({ height: 6n }), NOW, strict));
  });

  it('refuses a trusted state at the end of the trusting period', () => {
    assert.ok(verify(updateOf(), 1_500n * NS_PER_SECOND - 1n));
    assert.throws(() => verify(updateOf(), 1_500n * NS_PER_SECOND), { code: 'IBC_CLIENT_EXPIRED' });
  });

  const invalid: [string, () => Header, RegExp][] = [
    ['no commit', () => changed((u) => (u.signedHeader!.commit = undefined)), /missing/],
    ['another protocol', () => updateOf({ version: { block: 10n } }), /protocol/],
    ['another chain', () => updateOf({ chainId: 'peer-2' }), /another chain/],
    ['the trusted height', () => updateOf({ height: 5n }), /height/],
    ['the trusted time', () => updateOf({ time: seconds(1_000) }), /not newer/],
    ['excess nanoseconds', () => updateOf({ time: { seconds: 1_050n, nanos: 1e9 } }), /not newer/],
    ['a time beyond the drift', () => updateOf({ time: seconds(1_110) }), /future/],
    ['a long app hash', () => updateOf({ appHash: new Uint8Array(33) }), /length/],
    ['no validators', () => updateOf({ members: [] }), /members/],
    ['a key twice', () => updateOf({ members: [1, 2, 2] }), /twice/],
    ['no power', () => updateOf({ power: 0n }), /without power/],
    ['too much power', () => updateOf({ power: 2n ** 59n }), /too much/],
    ['other trusted validators', () => changed((u) => (u.trustedValidators = setOf([1]))), /trusted.*hash/],
    ['a raised power', () => changed((u) => (u.validatorSet!.validators[0]!.votingPower = 99n)), /its hash/],
    ['a changed app hash', () => changed((u) => u.signedHeader!.header!.appHash.fill(0)), /another header/],
    ['a missing entry', () => changed((u) => u.signedHeader!.commit!.signatures.pop()), /one entry/],
    ['exactly two thirds', () => updateOf({ absent: [3] }), /two thirds/],
    ['a new set at the next height', () => updateOf({ height: 6n, members: [1, 2, 3, 4] }), /other validators/],
    ['another round', () => changed((u) => (u.signedHeader!.commit!.round = 3)), /signature/],
    [
      'a short signature',
      () => changed((u) => (u.signedHeader!.commit!.signatures[0]!.signature = new Uint8Array(5))),
      /signature/,
    ],
  ];
  for (const [name, make, message] of invalid) {
    it(`refuses ${name}`, () => assert.throws(() => verify(make()), { code: 'IBC_HEADER_INVALID', message }));
  }

  it('accepts no other consensus state, and fails only with a code, when the update is mutated', async () => {
    const expected = toBinary(ConsensusStateSchema, verify(updateOf()));
    const [client, trusted] = [newClient(), trustedState()];
    await fc.assert(
      fc.property(mutations(toBinary(HeaderSchema, updateOf())), (bytes) => {
        let update: Header;
        try {
          update = fromBinary(HeaderSchema, bytes, { readUnknownFields: false });
        } catch {
          fc.pre(false);
        }
        try {
          assert.deepEqual(toBinary(ConsensusStateSchema, verifyUpdate(client, trusted, update, NOW)), expected);
        } catch (error) {
          if (!isInvalidData(error)) throw error;
        }
      }),
      { numRuns: 300 },
    );
  });
});

describe('checkNewClient', () => {
  it('accepts a valid client', () => assert.doesNotThrow(() => checkNewClient(newClient(), trustedState())));

  const invalid: [string, (client: ClientState, state: ConsensusState) => unknown][] = [
    ['chain_id', (c) => (c.chainId = '')],
    ['chain_id', (c) => (c.chainId = `${'é'.repeat(25)}-1`)],
    ['trust_level', (c) => (c.trustLevel!.denominator = 4n)],
    ['trust_level', (c) => (c.trustLevel!.numerator = 4n)],
    ['trust_level', (c) => (c.trustLevel = undefined)],
    ['trusting_period', (c) => (c.trustingPeriod = undefined)],
    ['unbonding_period', (c) => (c.unbondingPeriod = c.trustingPeriod)],
    ['max_clock_drift', (c) => (c.maxClockDrift!.seconds = -1n)],
    ['latest_height', (c) => (c.latestHeight!.revisionNumber = 0n)],
    ['latest_height', (c) => (c.latestHeight!.revisionHeight = 0n)],
    ['frozen_height', (c) => (c.frozenHeight = c.latestHeight)],
    ['proof_specs', (c) => c.proofSpecs.reverse()],
    ['timestamp', (_, s) => (s.timestamp = undefined)],
    ['root', (_, s) => (s.root = undefined)],
    ['next_validators_hash', (_, s) => (s.nextValidatorsHash = new Uint8Array(31))],
  ];
  it('names the invalid field', () => {
    for (const [field, change] of invalid) {
      const [client, state] = [newClient(), trustedState()];
      change(client, state);
      assert.throws(() => checkNewClient(client, state), { code: 'IBC_CLIENT_INVALID', data: { field } });
    }
  });
});

describe('heights', () => {
  it("take their revision from the chain ID, by ibc-go's rule", () => {
    const ids = ['cosmoshub-4', 'a-b-12', 'pocket', 'a-0', 'a-01', 'a--1', '-1', 'a\n-1', 'a\rb-3'];
    assert.deepEqual(ids.map(revisionOf), [4n, 12n, 0n, 0n, 0n, 0n, 0n, 0n, 3n]);
  });

  it('are ordered by revision first', () => {
    assert.equal(compareHeights(heightOf('a-1', 9n), heightOf('a-2', 1n)), -1);
    assert.equal(compareHeights(heightOf('a-1', 9n), heightOf('a-1', 1n)), 1);
    assert.equal(compareHeights(heightOf('a-1', 9n), heightOf('a-1', 9n)), 0);
  });
});
