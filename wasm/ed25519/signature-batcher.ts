import { verifyBatch } from './ed25519.ts';
import type { SignedMessage } from './verify-format.ts';

interface Waiting {
  readonly signed: SignedMessage;
  resolve(isValid: boolean): void;
  reject(error: unknown): void;
}

/** Verifies all signatures that arrive in one event-loop turn as a batch, which at least halves the cost of each. */
export class SignatureBatcher {
  #waiting: Waiting[] = [];

  isValid(signed: SignedMessage): Promise<boolean> {
    return new Promise((resolve, reject) => {
      if (this.#waiting.push({ signed, resolve, reject }) === 1) setImmediate(() => this.#verify());
    });
  }

  #verify(): void {
    const gathered = this.#waiting;
    this.#waiting = [];
    try {
      const verdicts = verifyBatch(gathered.map(({ signed }) => signed));
      for (const [i, { resolve }] of gathered.entries()) resolve(verdicts[i]!);
    } catch (error) {
      for (const { reject } of gathered) reject(error);
    }
  }
}
