import { formatDuration } from '#runtime/logging/duration.ts';
import { abbreviate, type LogLine } from './format-line.ts';

/** The log line of a committed block. */
export interface BlockLine extends LogLine {
  readonly height: number;
  readonly txs: number;
  readonly proposer: string;
  /** Time since the block was proposed, by the proposer's clock. */
  readonly age_ms: number;
}

/** Blocks that arrive faster than this are summarised. */
const APART_MS = 250;
/** The interval between summaries. */
const SUMMARY_MS = 5_000;
/** An older block is shown with its age instead of its commit time. */
const OLD_MS = 60_000;

/** Blocks that have not been printed yet. */
interface Run {
  readonly from: number;
  readonly txs: number;
  readonly last: BlockLine;
}

/** Prints one line per block, or periodic summaries if blocks arrive quickly. */
export class BlockLines {
  readonly #write: (text: string, line: LogLine) => void;
  #cameMs = Number.NEGATIVE_INFINITY;
  #run: Run | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(write: (text: string, line: LogLine) => void) {
    this.#write = write;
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

  /** Prints the pending blocks. Call it before any other line to keep the log in chronological order. */
  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#run === null) return;
    const { from, txs, last } = this.#run;
    this.#run = null;
    const transactions = `${txs} ${txs === 1 ? 'transaction' : 'transactions'}`;
    const blocks = from === last.height ? `block ${from}` : `blocks ${from} to ${last.height}`;
    const by = from === last.height ? `  by ${abbreviate(last.proposer)}` : '';
    this.#write(`${blocks}  ${transactions}${by}  ${ageText(last.age_ms)}`, last);
  }
}

function ageText(ageMs: number): string {
  return ageMs < OLD_MS ? `in ${Math.max(0, Math.round(ageMs))} ms` : `${formatDuration(ageMs)} old`;
}
