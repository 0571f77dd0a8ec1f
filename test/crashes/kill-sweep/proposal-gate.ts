import { PREPARE, PROPOSAL, type Statement } from './statement.ts';

/** Holds all proposed blocks back until one view has two, so that nothing is decided before a double sign. */
export class ProposalGate {
  /** The first block hash of each view. */
  readonly #blocks = new Map<string, string>();
  /** Null once the gate is open. */
  #held: (() => void)[] | null = [];

  pass({ type, height, round, step, blockHash }: Statement, deliver: () => void): void {
    if (this.#held === null || type !== PROPOSAL || step !== PREPARE) return void deliver();
    const view = `${height}/${round}`;
    this.#held.push(deliver);
    if (this.#blocks.getOrInsert(view, blockHash) === blockHash) return;
    for (const release of this.#held) release();
    this.#held = null;
  }
}
