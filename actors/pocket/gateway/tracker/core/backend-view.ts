import { min } from '#chain/encoding/bigint.ts';
import type { Tag } from '../../core/rpc/methods.ts';
import { before, type Height, lower } from './height.ts';
import { HistoryRecord } from './history-record.ts';

/** Reorganizations are followed to this depth, which is two epochs of Ethereum. */
export const REORG_DEPTH = 64n;
/** An older report is neither a vote nor evidence: the servicer may have replaced its node. */
const REPORT_LIFE_MS = 60_000;
/** Calls avoid a backend that has lagged for this long per block. */
const LAG_MS = 2_000;
/** A shorter branch also takes a head back, and must not make calls permanently more expensive. */
const BALANCED_MS = 10 * 60_000;
export const NEVER = Number.NEGATIVE_INFINITY;
const NO_REPORT: { readonly height: Height; readonly atMs: number } = { height: undefined, atMs: NEVER };

/** Whether a backend refuses a method for a block that it lacks, instead of returning a zero. */
export interface RefusalTest {
  refuses: boolean;
  untilMs: number;
  running?: Promise<void> | undefined;
}

export interface Probe {
  readonly sentMs: number;
  /** The chain's newest reported block at that time. */
  readonly newest: Height;
  /** Set while it is under way. */
  result?: Promise<unknown> | undefined;
}

/** What a gateway knows about one backend. Times are monotonic. */
export class BackendView {
  /** Servicers with the same output address have one vote together. */
  owner: string;
  chainId: bigint | undefined;
  /** True if the chain ID is not the service's. */
  isForeign = false;
  /** The latest head reports, and the highest head so far. */
  readonly reports = { latest: NO_REPORT, safe: NO_REPORT, finalized: NO_REPORT };
  peak: Height;
  /** The last two times at which a report was lower than the one before. */
  wentBackMs = NEVER;
  wentBackBeforeMs = NEVER;
  /** The other owners that have reported a head since this one's became implausible. */
  readonly doubters = new Set<string>();
  /** True if other owners or an audit have contradicted the height. */
  isAhead = false;
  distrustedUntilMs = NEVER;
  laggingUntilMs = NEVER;
  /** How often in a row others have reported a lower head while only this backend had the highest block. */
  leads = 0;
  /** Audits in a row in which others had another block than the one it had claimed. */
  mismatches = 0;
  /** Until its head passes `upTo`, the backend's blocks from `from` on may be those of a replaced branch. */
  staleBranch: { readonly from: bigint; readonly upTo: Height } | undefined;
  /** True if it has answered a height probe, but never with a height. */
  isHeadless = false;
  /** The methods of the table that it has answered with a number in place of a tag. */
  readonly pinnedMethods = new Set<string | null>();
  /** The methods for which it takes only a tag, each with the time at which it gets a number again. */
  readonly tagOnlyUntilMs = new Map<string | null, number>();
  /** Both are by method of the table. */
  readonly refusalTests = new Map<string, RefusalTest>();
  readonly history = new Map<string, HistoryRecord>();
  /** The largest batch that it has answered, and the latest larger one that it has refused. */
  acceptedBatch = 0;
  refusedBatch = { size: 0, untilMs: NEVER };
  /** The latest probe of each kind. */
  readonly probes: Partial<Record<Tag | 'chainId', Probe>> = {};

  constructor(owner: string) {
    this.owner = owner;
  }

  get height(): Height {
    return this.reports.latest.height;
  }

  /** A head that goes back suggests several nodes behind a load balancer. */
  get isBalanced(): boolean {
    return this.reports.latest.atMs - this.wentBackMs < BALANCED_MS;
  }

  /** A shorter branch takes a head back only once. */
  get isSurelyBalanced(): boolean {
    return this.reports.latest.atMs - this.wentBackBeforeMs < BALANCED_MS;
  }

  get isCredible(): boolean {
    return !this.isForeign && !this.isAhead;
  }

  /** The reported height, cut back to the fork of a replaced branch. It is undefined without a recent report. */
  heightAt(tag: Tag, nowMs: number, maxAgeMs = REPORT_LIFE_MS): Height {
    const { height, atMs } = this.reports[tag];
    if (nowMs - atMs >= maxAgeMs) return undefined;
    return this.staleBranch === undefined ? height : lower(height, before(this.staleBranch.from, 1n));
  }

  askedMs(subject: Tag | 'chainId'): number {
    return this.probes[subject]?.sentMs ?? NEVER;
  }

  historyOf(method: string, nowMs: number): HistoryRecord {
    const known = this.history.get(method);
    if (known !== undefined && nowMs < known.untilMs) return known;
    const record = new HistoryRecord(nowMs);
    this.history.set(method, record);
    return record;
  }

  refusesBatch(size: number, nowMs: number): boolean {
    return nowMs < this.refusedBatch.untilMs && size >= this.refusedBatch.size;
  }

  noteLag(blocks: bigint, nowMs: number): void {
    this.laggingUntilMs = nowMs + Math.min(Number(blocks) * LAG_MS, REPORT_LIFE_MS);
  }

  markStale(from: bigint, upTo: Height): void {
    this.staleBranch = { from: min(from, this.staleBranch?.from ?? from), upTo };
  }
}
