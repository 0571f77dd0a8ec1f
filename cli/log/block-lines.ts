import { formatDuration } from '../actor/status-lines.ts';
import { abbreviate, type LogLine } from './line-text.ts';

/** The line of a block that was committed. */
export interface BlockLine extends LogLine {
  readonly height: number;
  readonly txs: number;
  readonly proposer: string;
  /** Since it was proposed, by the clock of its proposer. */
  readonly age_ms: number;
}

/** Blocks that come faster are told together. */
const APART_ms = 250;
/** How often, then. */
const SUMMARY_ms = 5_000;
/** Of an older block one wants to know how old it is, not how long it took. */
const OLD_ms = 60_000;

/** Blocks that were not told yet. */
interface Run {
  readonly from: number;
  readonly txs: number;
  readonly last: BlockLine;
}

/** Tells each block in a line; of many in a second, all in a line now and then. */
export class BlockLines {
  readonly #say: (text: string, line: LogLine) => void;
  #came_ms = Number.NEGATIVE_INFINITY;
  #run: Run | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(say: (text: string, line: LogLine) => void) {
    this.#say = say;
  }

  take(block: BlockLine): void {
    const now_ms = performance.now();
    const isApart = now_ms - this.#came_ms >= APART_ms;
    this.#came_ms = now_ms;
    const { from, txs } = this.#run ?? { from: block.height, txs: 0 };
    this.#run = { from, txs: txs + block.txs, last: block };
    if (isApart) this.flush();
    else this.#timer ??= setTimeout(() => this.flush(), SUMMARY_ms).unref();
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
    this.#say(`${blocks}  ${transactions}${by}  ${ageText(last.age_ms)}`, last);
  }
}

function ageText(age_ms: number): string {
  return age_ms < OLD_ms ? `in ${Math.max(0, Math.round(age_ms))} ms` : `${formatDuration(age_ms)} old`;
}
