import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';

/** The state of one sent transaction. */
interface Entry {
  /** First time it was sent, ms. */
  readonly sentMs: number;
  /** Node that accepted it, or null while none did. */
  receiver: number | null;
  /** When each node was seen to have committed it, if that happened before any node acknowledged it. */
  seen: Map<number, number> | null;
}

/** 64 MB of hashes. A longer run would show nothing new. */
const MAX_REMEMBERED = 2_000_000;

export interface TransactionStats {
  /** Distinct transactions that a node reported as accepted, known or committed. */
  readonly submitted: number;
  /** Submitted transactions that the accepting node has durably committed. */
  readonly committed: number;
  /** Sent, and neither answered nor refused. */
  readonly unanswered: number;
  readonly refused: Readonly<Record<string, number>>;
  /** 0 until the first submission. */
  readonly firstSubmitMs: number;
  readonly lastCommitMs: number;
  readonly latency_ms: { readonly p50: number; readonly p99: number };
}

/** True if every sent transaction has a response and every accepted one is committed. */
export function isSettled({ submitted, committed, unanswered }: TransactionStats): boolean {
  return unanswered === 0 && submitted === committed;
}

/**
 * Tracks each sent transaction: which node accepted it, and when that node durably committed it. Committed and refused
 * transactions are dropped, so a load can run forever. Their hashes are kept only with `remember`.
 */
export class TransactionTracker {
  readonly #remember: boolean;
  readonly #open = new Map<string, Entry>();
  readonly #accepted: string[] = [];
  readonly #refused = new Map<string, number>();
  readonly #latency: RecordableHistogram = createHistogram();
  #submitted = 0;
  #committed = 0;
  #firstSubmitMs = 0;
  #lastCommitMs = 0;

  constructor(options: { remember: boolean }) {
    this.#remember = options.remember;
  }

  /** Sent or accepted, and not yet committed. */
  get open(): number {
    return this.#open.size;
  }

  /** True when no more transactions can be tracked. */
  get full(): boolean {
    return this.#remember && this.#accepted.length + this.#open.size >= MAX_REMEMBERED;
  }

  sending(hash: string, nowMs: number): void {
    if (this.#open.has(hash)) return;
    this.#open.set(hash, { sentMs: nowMs, receiver: null, seen: null });
    if (this.#firstSubmitMs === 0) this.#firstSubmitMs = nowMs;
  }

  /** Records that a node accepted the transaction. */
  accepted(hash: string, node: number): void {
    const entry = this.#open.get(hash);
    if (entry === undefined || entry.receiver !== null) return;
    entry.receiver = node;
    this.#submitted++;
    if (this.#remember) this.#accepted.push(hash);
    const seenMs = entry.seen?.get(node);
    if (seenMs !== undefined) this.#commit(hash, entry, seenMs);
  }

  /**
   * Records a permanent rejection, or that the transaction was abandoned before any node accepted it. It does not count
   * as submitted.
   */
  refused(hash: string, reason: string): void {
    if (this.#open.get(hash)?.receiver !== null) return;
    this.#open.delete(hash);
    this.#refused.set(reason, (this.#refused.get(reason) ?? 0) + 1);
  }

  /** Records that a node durably committed the transaction. */
  seen(hash: string, node: number, nowMs: number): void {
    const entry = this.#open.get(hash);
    if (entry === undefined) return;
    if (entry.receiver === node) this.#commit(hash, entry, nowMs);
    else if (entry.receiver === null) {
      entry.seen ??= new Map();
      if (!entry.seen.has(node)) entry.seen.set(node, nowMs);
    }
  }

  #commit(hash: string, entry: Entry, nowMs: number): void {
    this.#open.delete(hash);
    this.#committed++;
    this.#lastCommitMs = Math.max(this.#lastCommitMs, nowMs);
    // In µs, because the histogram accepts only positive integers.
    this.#latency.record(Math.max(1, Math.round((nowMs - entry.sentMs) * 1_000)));
  }

  figures(): TransactionStats {
    const empty = this.#latency.count === 0;
    return {
      submitted: this.#submitted,
      committed: this.#committed,
      unanswered: this.#open.size - (this.#submitted - this.#committed),
      refused: Object.fromEntries(this.#refused),
      firstSubmitMs: this.#firstSubmitMs,
      lastCommitMs: this.#lastCommitMs,
      latency_ms: {
        p50: empty ? 0 : this.#latency.percentile(50) / 1_000,
        p99: empty ? 0 : this.#latency.percentile(99) / 1_000,
      },
    };
  }

  /** Discards the latencies of the warm-up. */
  forgetLatencies(): void {
    this.#latency.reset();
  }

  /** The hex hashes of all accepted transactions. */
  acceptedHashes(): readonly string[] {
    return this.#accepted;
  }
}
