import { Load } from '#load/generator/load.ts';
import type { Plan } from '#load/generator/plan.ts';
import { decodeHistograms, percentileMs } from '#load/record/histogram.ts';
import type { Counts } from '#load/record/run.ts';

/** 64 MB of hashes. A longer run would show nothing new. */
const MAX_REMEMBERED = 2_000_000;
/** At a fixed rate. More would take long to commit at the end of the run. */
const MAX_PENDING = 20_000;

export interface LoadStats {
  /** From the start to the last commit. */
  readonly activeSeconds: number;
  readonly latency_ms: { readonly p50: number; readonly p99: number };
}

export interface LoadOutcome extends LoadStats, Pick<Counts, 'committed' | 'refused'> {
  /** The hashes, if they were remembered. */
  readonly accepted: readonly string[];
  /** Says how the load missed its rate. Null if it did not. */
  readonly shortfall: string | null;
}

export const NO_LOAD: LoadOutcome = {
  activeSeconds: 0,
  latency_ms: { p50: 0, p99: 0 },
  committed: 0,
  refused: {},
  accepted: [],
  shortfall: null,
};

/** The load of `localnet --load`: one step of transfers, which lasts until it is stopped. */
export class LocalLoad {
  /** Resolves with the error if the load fails. Otherwise it stays pending. */
  readonly failed: Promise<unknown>;
  readonly #rate: number | 'max';
  readonly #accepted: string[] = [];
  readonly #opened: Promise<Load>;
  #load: Load | undefined;
  #lastCommitMs = 0;

  /** @param remember keep the hashes of accepted transactions */
  constructor(plan: Plan, rate: number | 'max', remember: boolean) {
    this.#rate = rate;
    this.#opened = Load.open(plan, {
      onAccepted: (hash) => remember && this.#accepted.push(hash) === MAX_REMEMBERED && this.#load?.halt(),
      onCommit: () => (this.#lastCommitMs = Date.now()),
    });
    this.failed = new Promise((resolve) => void this.#run().catch(resolve));
  }

  get progress(): Counts | undefined {
    return this.#load?.progress;
  }

  /** Stops sending, and waits for the accepted transactions. */
  async drain(): Promise<void> {
    const load = await this.#opened;
    load.halt();
    await load.settle();
  }

  async finish(): Promise<LoadOutcome> {
    const load = await this.#opened;
    await load.close();
    const { transactions, latency, seconds } = load.results().steps[0]!;
    const histogram = decodeHistograms(latency);
    const latency_ms = { p50: percentileMs(histogram, 50) ?? 0, p99: percentileMs(histogram, 99) ?? 0 };
    const activeSeconds = Math.max(0, this.#lastCommitMs - load.startedAtMs) / 1_000;
    const shortfall = this.#rate === 'max' ? null : findShortfall(this.#rate, transactions, seconds, activeSeconds);
    return { ...transactions, accepted: this.#accepted, activeSeconds, latency_ms, shortfall };
  }

  /** Does not wait for a load that is still connecting. */
  close(): void {
    this.#opened.then((load) => load.close()).catch(() => {});
  }

  async #run(): Promise<void> {
    this.#load = await this.#opened;
    await this.#load.run({
      rate: this.#rate,
      seconds: Infinity,
      pending: this.#rate === 'max' ? undefined : MAX_PENDING,
    });
  }
}

/** The last transactions of any run wait for their block. That alone is no shortfall. */
const LAST_BLOCK_SECONDS = 1;
/** A run that commits less than this share of its rate ends with a warning. Its exit code stays 0. */
const TOLERANCE = 0.95;

/** @param seconds for which it sent */
export function findShortfall(rate: number, counts: Counts, seconds: number, activeSeconds: number): string | null {
  const { offered, unsent, committed } = counts;
  if (committed >= TOLERANCE * rate * Math.max(seconds, activeSeconds - LAST_BLOCK_SECONDS)) return null;
  const took = `${committed} were committed in ${activeSeconds.toFixed(1)} s`;
  const due = `of ${offered} transactions that were due in ${seconds.toFixed(1)} s, ${unsent} were not sent and ${took}`;
  return `the load missed its rate of ${rate} per second: ${due}. \`potoroo bench\` finds the cause`;
}
