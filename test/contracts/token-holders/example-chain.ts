import assert from 'node:assert/strict';
import { stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { changeOf, genesisText, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { profileOf, REFERENDUM, submitOf } from '#actors/pocket/utility/testing/holders.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Actor } from '#chain/state/actor.ts';
import { type Bond, emptyBond } from '#chain/state/bond.ts';
import type { Position } from '#chain/state/delegation/delegator.ts';
import { shareValue } from '#chain/state/delegation/shares.ts';
import { EPOCH_KEY, encodeEpoch } from '#chain/state/epoch.ts';
import { POOL_FEE_COLLECTOR, POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import { decodeReferendumRecord, type Tally } from '#chain/state/referenda/referendum.ts';
import { tallyVotes } from '#chain/state/referenda/tally.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { sum } from '#test/simulators/ledger/oracle/facts.ts';
import { OWNER, VALIDATOR_KEYS } from '#test/simulators/ledger/world/cast.ts';
import { Chain, type Draft, type Executed } from '#test/simulators/ledger/world/chain.ts';
import { transactionOf } from '#test/simulators/ledger/world/transactions.ts';

const NAMES = ['A', 'B', 'C', 'alice', 'bob', 'carol', 'dave', 'erin'] as const;
export type Name = (typeof NAMES)[number];
/** Three validators and five delegators. */
export const CAST = Object.fromEntries(NAMES.map((name, at) => [name, VALIDATOR_KEYS[at]!])) as Record<Name, TestKey>;

const VOTING_BLOCKS = 20n;
const FREE = ['stake_validator', 'stake_delegation', 'referendum'].map((name) => [`message_${name}_fee`, '0']);
const UNSTAKING = ['validator', 'app', 'servicer', 'fisherman', 'gateway'].map((type) => [
  `${type}_unstaking_blocks`,
  '3628800',
]);

/**
 * The real ledger, for worked examples. There are no fees, and idle blocks are skipped. The founder proposes, and has no
 * stake, so that it counts in no sum and every other validator may be slashed or leave.
 */
export class ExampleChain extends Chain {
  #nonce = 0;
  #tallyHeight = 0n;

  constructor(params: Readonly<Record<string, string>> = {}) {
    const funded = [OWNER, ...Object.values(CAST)].map((key): [TestKey, bigint] => [key, 10n ** 13n]);
    const all = {
      ...Object.fromEntries([...FREE, ...UNSTAKING]),
      acl_owner: REFERENDUM.hex,
      proposer_percentage_of_fees: '100',
      validator_max_pause_blocks: '10000000',
      validator_max_evidence_age_in_blocks: '10000',
      referendum_blocks: String(VOTING_BLOCKS),
      ...params,
    };
    const genesis = genesisText([OWNER], funded, { protocol_version: 5, vote_weight: 'validator', params: all });
    super(genesis, new Uint8Array(32), {});
    this.patch(OWNER, { stakedAmount: 0n });
    this.pools = new Map();
    this.run();
  }

  get pool(): bigint {
    return this.pools.get(toHex(POOL_VALIDATOR_STAKE)) ?? 0n;
  }

  get supply(): bigint {
    return sum([...this.accounts.values(), ...this.pools.values()]);
  }

  balance({ hex }: TestKey): bigint {
    return this.accounts.get(hex)!;
  }

  bond({ hex, address }: TestKey): Bond {
    return this.records.bond.get(hex) ?? emptyBond(address);
  }

  position({ hex }: TestKey, validator: TestKey): Omit<Position, 'validator'> {
    const held = this.records.delegator.get(hex)?.positions.find((one) => toHex(one.validator) === validator.hex);
    return held ?? { shares: 0n, entries: [] };
  }

  worth(delegator: TestKey, validator: TestKey): bigint {
    return shareValue(this.bond(validator), this.position(delegator, validator).shares);
  }

  /** Executes the next block, and does not commit it. */
  attempt(messages: readonly Message[], choices: Partial<Draft> = {}): Executed {
    const transactions = messages.map((one) =>
      transactionOf(one, String(++this.#nonce), this.height, this.rules.maxEvidenceAge),
    );
    return this.execute({ proposer: OWNER.hex, signers: new Set(this.actors.keys()), transactions, ...choices });
  }

  /** Commits a block. @throws CodedError of the first message that failed */
  run(...messages: Message[]): void {
    const block = this.attempt(messages);
    this.commit(block);
    for (const { code, error } of block.receipts) if (code !== 0) throw new CodedError(error.split(':')[0]!, error);
  }

  /** Makes this the height of the next block. If the epoch ends before it, its last block runs. Later ones are idle. */
  goTo(height: bigint): void {
    this.skipTo(height);
    if (this.height === height) return;
    this.run();
    const [epoch, blocks] = [this.validators.epoch!, BigInt(this.params.get('validator_epoch_blocks')!)];
    const lastHeight = epoch.lastHeight + ((height - this.height) / blocks) * blocks;
    const values = [{ tree: 'epoch', key: EPOCH_KEY, value: encodeEpoch({ ...epoch, lastHeight }) } as const];
    this.validators = this.validators.after({ actors: [], removedActors: [], values }, this.params);
    this.skipTo(height);
  }

  /** Changes a validator without a block. */
  patch({ hex }: TestKey, changes: Partial<Actor>): void {
    const actors = [{ ...this.actors.get(hex)!, ...changes }];
    this.validators = this.validators.after({ actors, removedActors: [], values: [] }, this.params);
  }

  stake(validator: TestKey, amount: bigint, commission = 1_000): void {
    this.run(stakeOf(validator, amount), profileOf(validator, commission));
  }

  /** A block of this validator, in which the founder has paid this much in fees. */
  reward({ hex: proposer }: TestKey, amount: bigint): Executed {
    this.accounts = new Map(this.accounts).set(OWNER.hex, this.balance(OWNER) - amount);
    this.pools = new Map(this.pools).set(toHex(POOL_FEE_COLLECTOR), amount);
    return this.attempt([], { proposer });
  }

  /** The block in which a validator has missed too many. */
  downtime(validator: TestKey): Executed {
    this.patch(validator, { missedBlocks: this.rules.maximumMissedBlocks - 1n });
    return this.attempt([], { signers: new Set([...this.actors.keys()].filter((hex) => hex !== validator.hex)) });
  }

  /** Submits referendum 1. */
  submit(): void {
    this.#tallyHeight = this.height + VOTING_BLOCKS;
    this.run(submitOf(OWNER, [changeOf('message_send_fee', 1, REFERENDUM)]));
  }

  /** Tries the block that ends the vote, which then goes on. */
  tally(): { block: Executed; votes: Tally; isReturned: boolean; hasPassed: boolean } {
    const { height } = this;
    this.skipTo(this.#tallyHeight);
    const block = this.attempt([]);
    this.skipTo(height);
    const { values, accounts } = block.changes;
    const passed = values
      .flatMap(({ tree, value }) => (tree === 'referendum' && value ? decodeReferendumRecord(value) : []))
      .find((record) => record.kind === 'referendum');
    // The state keeps no figures of a referendum that fails.
    const votes = tallyVotes(
      1n,
      [...this.actors].map(([hex, one]) => ({ selfStake: one.stakedAmount, bond: this.records.bond.get(hex) })),
    );
    if (passed) assert.deepEqual(passed.result, votes);
    return { block, votes, isReturned: accounts.length > 0, hasPassed: passed !== undefined };
  }
}
