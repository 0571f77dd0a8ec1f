import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { formatBlockNumber, parseHash } from '../../core/rpc/block-number.ts';
import { exceeds, type Height } from './height.ts';
import type { Sample } from './history-record.ts';
import type { Requirement } from './requirement.ts';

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
