import { formatDuration } from '../commands/actor/format-status.ts';
import { abbreviate, type LogLine } from './format-line.ts';

/** The line of a block that was committed. */
export interface BlockLine extends LogLine {
  readonly height: number;
  readonly txs: number;
  readonly proposer: string;
  /** Since it was proposed, by the clock of its proposer. */
  readonly ageMs: number;
}

/** Blocks that come faster are told together. */
const APART_MS = 250;
/** How often, then. */
const SUMMARY_MS = 5_000;
/** Of an older block one wants to know how old it is, not how long it took. */
const OLD_MS = 60_000;

/** Blocks that were not told yet. */
interface Run {
  readonly from: number;
  readonly txs: number;
  readonly last: BlockLine;
}

/** Tells each block in a line; of many in a second, all in a line now and then. */
export class BlockLines {
  readonly #say: (text: string, line: LogLine) => void;
  #cameMs = Number.NEGATIVE_INFINITY;
  #run: Run | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(say: (text: string, line: LogLine) => void) {
    this.#say = say;
  }

  take(block: BlockLine): void {
    const nowMs = performance.now();
    const isApart = nowMs - this.#cameMs >= APART_MS;
    this.#cameMs = nowMs;
    const { from, txs } = this.#run ?? { from: block.height, txs: 0 };
    this.#run = { from, txs: txs + block.txs, last: block };
    if (isApart) this.flush();
    else this.#timer ??= setTimeout(() => this.flush(), SUMMARY_MS).unref();
  }

  /** Tells what was not told yet: before another line, so that they stand in the order in which things happened. */
  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#run === null) return;
    const { from, txs, last } = this.#run;
    this.#run = null;
    const transactions = `${txs} ${txs === 1 ? 'transaction' : 'transactions'}`;
    const blocks = from === last.height ? `block ${from}` : `blocks ${from} to ${last.height}`;
    const by = from === last.height ? `  by ${abbreviate(last.proposer)}` : '';
    this.#say(`${blocks}  ${transactions}${by}  ${ageText(last.ageMs)}`, last);
  }
}

function ageText(ageMs: number): string {
  return ageMs < OLD_MS ? `in ${Math.max(0, Math.round(ageMs))} ms` : `${formatDuration(ageMs)} old`;
}
