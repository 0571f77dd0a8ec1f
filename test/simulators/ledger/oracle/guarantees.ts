import { referendaIn } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { isHolderMessage } from '#actors/pocket/utility/testing/model/holders/plan.ts';
import { DOWNTIME_FLOOR, hex, isActive, isVersion6, param, partsOf, stepsOf, sum } from './facts.ts';
import type { Observation, StateFacts, Truth } from './observation.ts';
import { expect } from './violation.ts';

/** The guarantees to token holders. They read the real records and use no model, so they also test the rules. */

/** A message reads the bonds of up to 16 positions, and one that it names. */
const BONDS_PER_MESSAGE = 17;
/** A proposer guards the quorum against these messages, from a validator's third missed block on. */
const GUARDED = /Message(Stake|EditStake|Unstake|Pause|Unpause|Stake\w*[dD]elegate|ChangeParameter)$/;
const GUARDED_FROM_MISSED = 3;

/** No referendum passes without the yes of someone honest. */
export class CoupCheck {
  readonly #supported = new Set<bigint>();

  check(block: Observation, { hostile }: Truth): void {
    for (const { message, signer, error } of stepsOf(block)) {
      if (message.type !== 'utility.MessageReferendumVote' || error !== null) continue;
      if (message.option === 'yes' && !hostile.has(signer!)) this.#supported.add(message.id);
    }
    for (const { id, result } of referendaIn(block.after.records))
      expect(result === null || this.#supported.has(id), 'coup', () => `the adversary passed referendum ${id} alone`);
  }
}

/** Delegated stake that gave a validator power in one epoch. */
interface Liability {
  readonly validator: string;
  readonly amount: bigint;
  /** The last block that takes evidence from that epoch. */
  readonly until: bigint;
}

/** Asks after every block what evidence in the next one would burn, so it needs no offence to find a way out. */
export class EscapeCheck {
  #liabilities: Liability[] = [];
  /** Their stake has borne its slash. */
  readonly #slashed = new Set<string>();
  /** An entry keeps the percentage of its block, so the lowest one of the run counts. */
  #percentage = 100n;

  check({ height, before, after }: Observation, slashed: ReadonlySet<string>): void {
    const percentage = param(before, 'double_sign_burn_percentage');
    if (percentage < this.#percentage) this.#percentage = percentage;
    for (const validator of slashed) this.#slashed.add(validator);
    if (after.epoch?.number !== before.epoch?.number) {
      const added = liabilitiesOf(after);
      const isImplied = (old: Liability): boolean =>
        added.some(({ validator, amount }) => validator === old.validator && amount >= old.amount);
      this.#liabilities = [...this.#liabilities.filter((old) => !isImplied(old)), ...added];
    }
    this.#liabilities = this.#liabilities.filter(
      ({ validator, until }) => height < until && after.validators.has(validator) && !this.#slashed.has(validator),
    );
    for (const { validator, amount } of this.#liabilities) {
      const tokens = after.records.bond.get(validator)?.tokens ?? 0n;
      if (tokens >= amount) continue;
      const entries = [...after.records.delegator.values()]
        .flatMap(({ positions }) => positions.filter((one) => hex(one.validator) === validator))
        .flatMap((position) => position.entries.filter(({ release }) => release > height));
      const atRisk = sum(entries.map((entry) => entry.atRisk));
      const isLiable = 100n * atRisk >= this.#percentage * (amount - tokens);
      expect(
        isLiable,
        'escape',
        () => `${amount - tokens} uPOKT have left ${validator}, and evidence would burn ${atRisk}`,
      );
    }
  }
}

/** Changes of less than a thousandth of the stake do not reach the set, and are excused. */
function liabilitiesOf(state: StateFacts): Liability[] {
  const { delegated, lastHeight } = state.epoch!;
  const excused = (sum([...state.validators.values()].map(({ stake }) => stake)) + sum(delegated.values())) / 1_000n;
  // A false checkpoint can be reported for this long, and a double sign for no longer.
  const until = lastHeight + param(state, 'validator_unstaking_blocks');
  return [...delegated].map(([validator, amount]) => ({ validator, amount: amount - excused, until }));
}

/** A position that keeps its shares loses no worth, not even a fraction of a uPOKT, unless its validator is slashed. */
export function checkWorth({ before, after }: Observation, slashed: ReadonlySet<string>): void {
  if (before.records === after.records) return;
  for (const [delegator, { positions }] of before.records.delegator) {
    for (const { validator: address, shares } of positions) {
      const validator = hex(address);
      const [was, now] = [before.records.bond.get(validator)!, after.records.bond.get(validator)];
      if (now === undefined || shares === 0n || slashed.has(validator)) continue;
      const kept = after.records.delegator.get(delegator)?.positions.find((one) => hex(one.validator) === validator);
      const hasLost = kept?.shares === shares && now.tokens * was.shares < was.tokens * now.shares;
      expect(!hasLost, 'worth', () => `the shares of ${delegator} in ${validator} lost worth without a slash`);
    }
  }
}

/** A full exit fails only if nothing is delegated, or if the validator was paid out and a withdrawal takes all. */
export function checkExit(block: Observation): void {
  if (!isVersion6(block)) return;
  for (const { message, signer, error } of block.transactions) {
    if (message.type !== 'utility.MessageStakeUndelegate' || message.amount !== 'all') continue;
    const isFree = [null, 'DELEGATION_UNKNOWN', 'ACTOR_UNKNOWN'].includes(error);
    expect(isFree, 'exit', () => `${signer} could not leave: ${error}`);
  }
}

/** The limits depend only on the block's messages and the validators. */
export function checkWork({ height, before, transactions, read, written }: Observation): void {
  const messages = transactions
    .flatMap(({ message }) => partsOf(message))
    .filter(({ type }) => type !== 'utility.MessageSend');
  const ofHolders = messages.filter(isHolderMessage).length;
  let bonds = 1 + messages.length + BONDS_PER_MESSAGE * ofHolders;
  for (const { missedBlocks, payoutHeight } of before.validators.values())
    bonds += Number(missedBlocks + 1 >= DOWNTIME_FLOOR || payoutHeight === height);
  const tallies = referendaIn(before.records).some((one) => one.height + one.blocks === height);
  const guardsQuorum =
    messages.some(({ type }) => GUARDED.test(type)) &&
    [...before.validators.values()].some((one) => isActive(one) && one.missedBlocks + 1 >= GUARDED_FROM_MISSED);
  const readsAll = tallies || guardsQuorum || height === (before.epoch?.lastHeight ?? height);
  const limit = (what: string, count: number, most: number): void =>
    expect(count <= most, 'work', () => `${count} ${what}, and the block needs at most ${most}`);
  limit('delegators were read', read.delegators, ofHolders);
  limit('delegators were written', written.delegators, ofHolders);
  limit('bonds were read', read.bonds, bonds + (readsAll ? before.validators.size : 0));
  limit('bonds were written', written.bonds, bonds);
}
