import { type Book, type Holders, openBond, tokensOf } from '#actors/pocket/utility/testing/model/holders/book.ts';
import { describeBook, describeRecords } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { shareReward } from '#actors/pocket/utility/testing/model/holders/delegation.ts';
import { type HolderMessage, planMessage } from '#actors/pocket/utility/testing/model/holders/plan.ts';
import { balanceChange, isVersion6, param } from './facts.ts';
import { checkReward, observedReward, poolRewardOf } from './funds.ts';
import type { Observation, Truth } from './observation.ts';
import { expect } from './violation.ts';

const GROWTH_ERRORS = /^(INSUFFICIENT_FUNDS|STATE_FULL)$/;
/** The failures that depend on what the model does not know. Leaving and voting have none, even in a full state. */
const OTHER_ERRORS: Partial<Record<HolderMessage['type'], RegExp>> = {
  'utility.MessageValidatorProfile': GROWTH_ERRORS,
  'utility.MessageStakeDelegate': GROWTH_ERRORS,
  'utility.MessageStakeRedelegate': GROWTH_ERRORS,
  'utility.MessageReferendumSubmit': /^NOT_OWNER$/,
  'utility.MessageReferendumExecute': /^(NOT_OWNER|PARAM_CONFLICT)$/,
};

/**
 * Runs one block on the plain model of delegation and referenda, and compares the results. The model ledger uses the
 * same model. It keeps no totals or vote counts: a slash visits every entry, and a tally every position.
 */
export class HolderModel implements Holders {
  readonly book: Book;
  readonly height: bigint;
  readonly isVersion6: boolean;
  readonly epochEnd: bigint;
  readonly validators: Holders['validators'];
  readonly failed = new Set<bigint>();
  readonly #block: Observation;
  /** Withdrawals and returned deposits, by payee. */
  readonly #paid = new Map<string, bigint>();

  /** @param validators changes as the block goes on */
  constructor(book: Book, block: Observation, validators: Holders['validators']) {
    this.book = book;
    this.height = block.height;
    this.isVersion6 = isVersion6(block);
    this.epochEnd = block.before.epoch?.lastHeight ?? block.height;
    this.validators = validators;
    this.#block = block;
  }

  /** The block of an upgrade begins by adding parameters. */
  param(name: string): bigint {
    const { before, after } = this.#block;
    return param(before.params.has(name) ? before : after, name);
  }

  release(to: string | null, amount: bigint): void {
    if (to !== null) this.#paid.set(to, (this.#paid.get(to) ?? 0n) + amount);
  }

  apply(message: HolderMessage, error: string | null): void {
    const { errors, apply } = planMessage(this, message);
    const isExplained =
      error === null ? errors.length === 0 : errors.includes(error) || OTHER_ERRORS[message.type]?.test(error) === true;
    const check = message.type.includes('Referendum') ? 'referenda' : 'delegations';
    expect(
      isExplained,
      check,
      () => `${message.type} gave ${error ?? 'no error'}, not ${errors.join(' or ') || 'success'}`,
    );
    if (error === null) apply();
    else if (errors.length === 0 && message.type === 'utility.MessageReferendumExecute') this.failed.add(message.id);
  }

  /** The oracle does not know every fee. It takes the sum from the output address and the bond, and checks the split. */
  reward(truth: Truth): void {
    const block = this.#block;
    const { proposer, after } = block;
    const tokens = tokensOf(this.book, proposer);
    const growth = (after.records.bond.get(proposer)?.tokens ?? 0n) - tokens;
    const describe = (): string => `the bond of the proposer ${proposer} got ${growth} uPOKT`;
    const paid = observedReward(block, truth);
    if (paid === null) {
      expect(growth === 0n || (growth > 0n && tokens > 0n), 'rewards', describe);
      if (growth > 0n) openBond(this.book, proposer).tokens += growth;
      return;
    }
    checkReward(block, paid + growth);
    const fromPool = poolRewardOf(block);
    const expected = shareReward(this, proposer, paid + growth - fromPool) + shareReward(this, proposer, fromPool);
    expect(growth === expected, 'rewards', () => `${describe()}, not ${expected}`);
  }

  compare({ hostile }: Truth): void {
    const block = this.#block;
    const [found, expected] = [describeRecords(block.after.records, this.height), describeBook(this.book)];
    for (const check of ['delegations', 'referenda'] as const) {
      const only = (a: string[], b: string[]): string => a.find((line) => !b.includes(line)) ?? 'nothing';
      const [is, should] = [found[check], expected[check]];
      expect(
        is.join() === should.join(),
        check,
        () => `the state has ${only(is, should)} in place of ${only(should, is)}`,
      );
    }
    for (const [payee, amount] of this.#paid) {
      if (hostile.has(payee) || block.transactions.some(({ signer }) => signer === payee)) continue;
      const paid = balanceChange(block, payee);
      expect(paid === amount, 'funds', () => `${payee} got ${paid} uPOKT from the stake pool, not ${amount}`);
    }
  }
}
