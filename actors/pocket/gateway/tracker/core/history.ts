import { isObject } from '../../../relay/wire/json-text.ts';
import { formatBlockNumber, parseHash } from '../../core/rpc/block-number.ts';
import { exceeds, type Height, higher, reaches } from './height.ts';
import type { Requirement } from './requirement.ts';

/** A backend rarely changes its pruning. */
const RECORD_LIFE_MS = 10 * 60_000;
/** A chain's first blocks may be empty, so data up to this block shows that nothing is pruned. */
export const FIRST_BLOCKS = 32n;

/** Nodes prune each kind of data by itself. A kind is named by the method that tests for it. */
export const LOGS = 'eth_getLogs';
export const TRANSACTIONS = 'eth_getTransactionReceipt';
export const BLOCKS = 'eth_getBlockByNumber';

/** The old data that a call reads. */
export interface HistoryNeed {
  readonly method: string;
  /** Its first block. A hash may belong to any block, and then this is 0. */
  readonly first: bigint;
  readonly isExact: boolean;
}

/** The params of a call that has returned data of this block. A backend that finds nothing for them has pruned it. */
export interface Sample {
  readonly number: bigint;
  readonly params: readonly unknown[];
}

/** How far back one backend keeps one kind of data. */
export class HistoryRecord {
  readonly untilMs: number;
  /** The oldest data that it has returned. */
  sample: Sample | undefined;
  /** The newest block whose data it has lacked, and whether it has lacked some without an error. */
  lacked: Height;
  isSilent = false;
  /** The test of this backend that is under way. */
  test: Promise<void> | undefined;
  #sampledAt = 0n;

  constructor(nowMs: number) {
    this.untilMs = nowMs + RECORD_LIFE_MS;
  }

  /** @param head the announced height */
  noteSample(sample: Sample, head: bigint): void {
    // Pruned nodes keep the genesis block.
    if (sample.number === 0n) return;
    if (!this.hasShown(sample.number)) [this.sample, this.#sampledAt] = [sample, head];
    if (reaches(this.lacked, sample.number)) this.lacked = undefined;
  }

  noteLack(number: bigint, isSilent: boolean): void {
    this.lacked = higher(this.lacked, number);
    this.isSilent ||= isSilent;
  }

  hasShown(number: bigint): boolean {
    return this.sample !== undefined && this.sample.number <= number;
  }

  /** True if it still has the block, although it may have pruned one for each that the chain has gained. */
  covers(number: bigint, head: bigint): boolean {
    return this.hasShown(FIRST_BLOCKS) || this.hasShown(number - (head - this.#sampledAt));
  }
}

/** Undefined if the call reads only blocks that every node keeps. @param located the number of a block hash, if known */
export function findHistoryNeed(
  method: string | null,
  { subject, recentFrom }: Requirement,
  located?: Height,
): HistoryNeed | undefined {
  const { kind, block } = subject;
  if (block === 0n) return undefined;
  const isByHash = kind === 'transaction' || typeof block === 'object';
  const start = subject.first === 'earliest' ? 0n : (subject.first ?? block);
  const first = isByHash ? (located ?? 0n) : start;
  if (method === null || typeof first !== 'bigint' || !exceeds(recentFrom, first)) return undefined;
  const isExact = !isByHash || located !== undefined;
  if (kind === 'transaction') return { method: TRANSACTIONS, first, isExact };
  const readsBody = kind === 'block' && !/Receipts|Logs/.test(method);
  return { method: readsBody ? BLOCKS : method, first, isExact };
}

/** The cheapest call that finds this log again. */
export function toLogSample(number: bigint, log: unknown): Sample {
  const block = formatBlockNumber(number);
  const address = isObject(log) ? (parseHash(log.address) ?? undefined) : undefined;
  return { number, params: [{ fromBlock: block, toBlock: block, address }] };
}
