import { checkConsent, checkOwners } from './authority.ts';
import { ClientCheck } from './clients.ts';
import { param } from './facts.ts';
import { checkAffordability, checkFunds, checkTreasury } from './funds.ts';
import { CoupCheck, checkExit, checkWork } from './guarantees.ts';
import { checkLoad, checkTwin } from './load.ts';
import type { Observation, Truth } from './observation.ts';
import { checkFutureQuorum } from './quorum.ts';
import { checkEpoch, checkSchedule, checkSet } from './schedule.ts';
import { checkFraming, StakeCheck } from './stakes.ts';
import { checkQuorum, checkRounds, checkSteering, ShareCheck } from './turns.ts';
import { expect } from './violation.ts';

/** Checks a chain block by block. Nothing in this directory runs code of the product, so they cannot share a mistake. */
export class Oracle {
  readonly #truth: Truth;
  readonly #share = new ShareCheck();
  readonly #coup = new CoupCheck();
  readonly #clients = new ClientCheck();
  readonly #stakes = new StakeCheck();
  /** The hashes of all transactions of the run. */
  readonly #committed = new Set<string>();

  constructor(truth: Truth) {
    this.#truth = truth;
  }

  /** Guarantees come before the rules that implement them, so that a violation names the harm. @throws Violation */
  check(block: Observation): void {
    const truth = this.#truth;
    if (block.node !== null) {
      checkFutureQuorum(block, truth);
      checkLoad(block, block.node);
      this.#clients.check(block, block.node, truth);
      checkTwin(block.node);
    }
    checkFraming(block, truth);
    checkQuorum(block, truth);
    checkRounds(block, truth);
    checkSteering(block, truth);
    this.#share.check(block, truth);
    this.#coup.check(block, truth);
    checkWork(block);
    checkExit(block);
    checkFunds(block, truth);
    checkTreasury(block);
    for (const { hash } of block.transactions) {
      expect(!this.#committed.has(hash), 'funds', () => `transaction ${hash} was committed twice`);
      this.#committed.add(hash);
    }
    checkConsent(block, truth);
    checkOwners(block, truth);
    this.#stakes.check(block, truth);
    checkAffordability(block, truth);
    if (block.height === truth.activation?.height) {
      const version = Number(param(block.after, 'protocol_version'));
      expect(version === truth.activation.version, 'epoch', () => 'the upgrade did not happen');
    }
    checkSet(block, truth);
    checkEpoch(block, truth);
    checkSchedule(block);
  }
}
