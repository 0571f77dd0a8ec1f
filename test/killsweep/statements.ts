import { closeSync, openSync, readSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Line, RecordLine } from './record-line.ts';
import { DECIDE, NEWROUND, PROPOSAL } from './statement.ts';

const POLL_MS = 20;

/** Follows the observer's growing file for one validator's statements. */
export class Follower {
  readonly #fd: number;
  readonly #sender: string;
  readonly #buffer = Buffer.alloc(1 << 20);
  #position = 0;
  #rest = '';
  /** The first statement received after `mark`. */
  first: RecordLine | null = null;
  /** The last height at which the validator voted, or led. */
  height = 0n;
  /** The last height for which it sent DECIDE. */
  decided = 0n;

  constructor(file: string, sender: string) {
    this.#fd = openSync(file, 'a+');
    this.#sender = sender;
  }

  close(): void {
    closeSync(this.#fd);
  }

  /** Resets `first`. */
  mark(): void {
    this.read();
    this.first = null;
  }

  read(): void {
    for (;;) {
      const length = readSync(this.#fd, this.#buffer, 0, this.#buffer.length, this.#position);
      if (length === 0) return;
      this.#position += length;
      const lines = (this.#rest + this.#buffer.toString('latin1', 0, length)).split('\n');
      this.#rest = lines.pop()!;
      for (const line of lines) this.#take(JSON.parse(line) as Line);
    }
  }

  #take(line: Line): void {
    if ('end' in line || line.sender !== this.#sender) return;
    this.first ??= line;
    // A NEWROUND shows that the validator runs, but not that it votes.
    const isVoteOrProposal = line.type !== PROPOSAL || line.step > NEWROUND;
    if (isVoteOrProposal && BigInt(line.height) > this.height) this.height = BigInt(line.height);
    if (line.type === PROPOSAL && line.step === DECIDE) this.decided = BigInt(line.height);
  }

  /** Resolves when the validator has voted, or led, at a later height; false if it does not in time. */
  votesAfter(height: bigint, limitMs: number): Promise<boolean> {
    return this.#waitFor(() => this.height > height, limitMs);
  }

  /** Resolves when the validator has led one more height to its decision. False on timeout. */
  leads(limitMs: number): Promise<boolean> {
    this.read();
    const before = this.decided;
    return this.#waitFor(() => this.decided > before, limitMs);
  }

  async #waitFor(hasCome: () => boolean, limitMs: number): Promise<boolean> {
    for (const end = performance.now() + limitMs; ; await sleep(POLL_MS)) {
      this.read();
      if (hasCome()) return true;
      if (performance.now() >= end) return false;
    }
  }
}
