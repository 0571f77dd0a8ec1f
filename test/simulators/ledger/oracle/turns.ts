import { ExcessTest } from './excess-test.ts';
import { awaitsUpgrade, isHonestAndRunning, powerOf, sum, weightOf } from './facts.ts';
import type { Observation, StateFacts, Truth, Weights } from './observation.ts';
import { expect } from './violation.ts';

/** The guarantees about who leads. They do not depend on how the schedule works. */

/** With a third of the weight, rounds 4 to 31 of a height are all hostile with a probability of 3^-28, or 4e-14. */
export const TOO_MANY_ROUNDS = 32;
/** The guarantee allows one percentage point, with epochs of at least this length. */
const ALLOWANCE = 0.01;
const GUARANTEED_EPOCH_BLOCKS = 1_200;

export function checkQuorum({ after: { set } }: Observation, truth: Truth): void {
  const [honest, total] = [weightOf(set, (address) => isHonestAndRunning(truth, address)), sum(set.values())];
  expect(3n * honest > 2n * total, 'halt', () => `the running honest validators have ${honest} of ${total} votes`);
}

export function checkRounds(block: Observation, truth: Truth): void {
  if (awaitsUpgrade(block, truth)) return;
  const rounds = block.leaders.findIndex((leader) => !truth.hostile.has(leader));
  expect(rounds < TOO_MANY_ROUNDS, 'rounds', () => `the adversary leads the first ${rounds} rounds`);
}

export function checkSteering(block: Observation, truth: Truth): void {
  const { before, leaders } = block;
  if (before.epoch === null || before.epoch.number === 0n || !truth.hostile.has(leaders[0]!)) return;
  const full = withAllHostile(before, truth);
  if (full.size === before.set.size) return;
  const rightful = block.leaderWith(full);
  expect(truth.hostile.has(rightful), 'steering', () => `the adversary took the turn of ${rightful} by leaving`);
}

/** The set as it would be if none of the adversary's staked validators had left it. */
function withAllHostile(state: StateFacts, { hostile }: Truth): Weights {
  const set = new Map(state.set);
  for (const address of state.validators.keys()) {
    if (hostile.has(address)) set.set(address, powerOf(state, address));
  }
  return set;
}

/** A choice among seeds is worth a part of the standard deviation of an epoch's turns. */
export function allowanceFor(epochBlocks: number): number {
  return ALLOWANCE * Math.sqrt(Math.max(1, GUARANTEED_EPOCH_BLOCKS / epochBlocks));
}

/**
 * Compares the blocks that the adversary proposed with its share of the weight that could have proposed them. Chosen
 * seeds and absent victims keep to that share only on average, so the bound on false alarms is approximate for them.
 * With 33 %, leading 50 % of the blocks is found after 460 blocks, 40 % after 3,000, and 36.6 % after 16,000.
 */
export class ShareCheck {
  readonly #test = new ExcessTest();
  #epochBlocks = GUARANTEED_EPOCH_BLOCKS;
  #blocks = 0;
  #led = 0;
  #expected = 0;

  check(block: Observation, truth: Truth): void {
    const { height, before, after, proposer } = block;
    if (awaitsUpgrade(block, truth)) return;
    const weights = before.epoch?.leaders.size ? before.epoch.leaders : withAllHostile(before, truth);
    const hostile = weightOf(weights, (address) => truth.hostile.has(address));
    const honest = weightOf(weights, (address) => before.set.has(address) && isHonestAndRunning(truth, address));
    const share = hostile === 0n ? 0 : Number(hostile) / Number(hostile + honest);
    const isLed = truth.hostile.has(proposer);
    this.#test.add(isLed, Math.min(1, share + allowanceFor(this.#epochBlocks)));
    this.#blocks++;
    this.#led += Number(isLed);
    this.#expected += share;
    expect(!this.#test.isExceeded, 'share', () => {
      const percent = ((100 * this.#expected) / this.#blocks).toFixed(1);
      return `with ${percent} % of the weight, the adversary led ${this.#led} of ${this.#blocks} blocks`;
    });
    if (after.epoch !== null && after.epoch.number !== before.epoch?.number)
      this.#epochBlocks = Number(after.epoch.lastHeight - height);
  }
}
