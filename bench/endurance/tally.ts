import { setMaxListeners } from 'node:events';
import type { Problem, Work } from './sample.ts';
import { pause } from './sample-file.ts';

/** Runs the loops of the load, and collects their work and their failures. */
export class Tally {
  readonly work: Partial<Record<Work, number>> = {};
  readonly signal: AbortSignal;
  readonly #problems: Problem[] = [];

  /** @param signal ends the loops */
  constructor(signal: AbortSignal) {
    this.signal = signal;
    // Each loop listens while it pauses.
    setMaxListeners(0, signal);
  }

  count(part: Work, amount = 1): void {
    this.work[part] = (this.work[part] ?? 0) + amount;
  }

  report(...problems: Problem[]): void {
    this.#problems.push(...problems);
  }

  /** The problems since the last call. */
  takeProblems(): Problem[] {
    return this.#problems.splice(0);
  }

  /** Runs one step after another, at most one in `everyMs`. A step that fails is a problem, and the loop goes on. */
  async repeat(name: string, everyMs: number, step: (turn: number) => Promise<void>): Promise<void> {
    for (let turn = 0; !this.signal.aborted; turn++) {
      const dueMs = performance.now() + everyMs;
      await step(turn).catch((error: unknown) => this.report({ what: `${name} failed`, detail: `${error}` }));
      await pause(dueMs - performance.now(), this.signal);
    }
  }
}
