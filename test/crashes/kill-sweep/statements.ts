import { closeSync, openSync, readSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Line, RecordLine } from './record-line.ts';
import { NEWROUND, PREPARE, PROPOSAL, readMessage, type Statement } from './statement.ts';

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
  /** True once it has proposed a block. */
  hasProposed = false;
  /** What it has signed in the messages that it sent after `mark`. */
  released: Statement[] = [];
  /** The first message that its safety record lacked on arrival. */
  unrecorded: RecordLine | undefined;

  constructor(file: string, sender: string) {
    this.#fd = openSync(file, 'a+');
    this.#sender = sender;
  }

  close(): void {
    closeSync(this.#fd);
  }

  /** Resets `first` and `released`. */
  mark(): void {
    this.read();
    this.first = null;
    this.released = [];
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
    if (line.unrecorded) this.unrecorded ??= line;
    const { statement, certified } = readMessage(Buffer.from(line.message, 'base64'));
    this.released.push(...[statement, ...certified].filter(({ address }) => address === this.#sender));
    // A NEWROUND shows that the validator runs, but not that it votes.
    const isVoteOrProposal = line.type !== PROPOSAL || line.step > NEWROUND;
    if (isVoteOrProposal && BigInt(line.height) > this.height) this.height = BigInt(line.height);
    this.hasProposed ||= line.type === PROPOSAL && line.step === PREPARE;
  }

  /** Resolves when the validator has voted, or led, at a later height; false if it does not in time. */
  async votesAfter(height: bigint, limitMs: number): Promise<boolean> {
    for (const end = performance.now() + limitMs; ; await sleep(POLL_MS)) {
      this.read();
      if (this.height > height) return true;
      if (performance.now() >= end) return false;
    }
  }
}
