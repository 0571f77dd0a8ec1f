import type { RpcCall } from '../../../relay-wire/json-rpc.ts';
import { isObject } from '../../../relay-wire/json-text.ts';
import { type BlockId, parseBlockId, parseHash, parseQuantity } from '../../core/rpc/block-number.ts';
import { BLOCK_METHODS, findNamedBlock, TRANSACTION_METHODS } from '../../core/rpc/named-block.ts';
import type { BackendView } from './backend-view.ts';
import type { ChainTracker } from './chain-tracker.ts';

const LOG_BLOCK = /^"blockNumber":\s*"(\w+)"/;
const HEADER_METHOD = /^eth_get(?:Block|Header)By(?:Number|Hash)$/;

interface Source {
  readonly tracker: ChainTracker;
  readonly view: BackendView;
}

/** What a result says about its backend's chain. */
export interface Observation {
  /** The block that a client learns of. */
  readonly height?: bigint;
  /** True if that block is the backend's latest. */
  readonly isHead?: boolean;
  /** `missing` is a null that another backend may fill, and `stale` a block of a replaced branch. */
  readonly flaw?: 'missing' | 'stale' | undefined;
}

/** True for the methods whose results `observe` reads. */
export function isObserved({ method }: RpcCall): boolean {
  return (
    method === 'eth_blockNumber' ||
    method === 'eth_chainId' ||
    BLOCK_METHODS.has(method) ||
    TRANSACTION_METHODS.has(method)
  );
}

/** Reports a block that a client is about to learn of from a subscription. */
export function observeEvent(
  { tracker, view }: Source,
  { number, hash, parentHash = null }: Omit<BlockId, 'parentHash'> & Partial<BlockId>,
  nowMs: number,
): void {
  // An event can be older than the backend's latest response.
  const isLatest = number >= view.height;
  tracker.reportHeight(view, number, nowMs);
  if (isLatest) tracker.reportBlock(view, { number, hash, parentHash }, nowMs);
  else tracker.rememberNumber(hash, number);
  tracker.announce(view, number, nowMs);
}

/** Reports the block of the last log in a response to `eth_getLogs`. A search avoids parsing a large response. */
export function observeLogs({ tracker, view }: Source, body: Uint8Array, nowMs: number): void {
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  const start = bytes.lastIndexOf('"blockNumber"');
  const number = parseQuantity(LOG_BLOCK.exec(start < 0 ? '' : bytes.toString('latin1', start, start + 40))?.[1]);
  if (number === null) return;
  tracker.reportHeight(view, number, nowMs);
  tracker.announce(view, number, nowMs);
}

/** Reports a call's result to the tracker. */
export function observe({ tracker, view }: Source, call: RpcCall, result: unknown, nowMs: number): Observation {
  const { method } = call;
  const quantity = parseQuantity(result);
  if (method === 'eth_chainId' && quantity !== null) tracker.reportChainId(view, quantity, nowMs);
  if (method === 'eth_blockNumber' && quantity !== null) {
    tracker.reportHead(view, quantity, nowMs);
    return { height: quantity, isHead: true };
  }
  const named = findNamedBlock(call);
  if (named === 'pending' || (named === undefined && !TRANSACTION_METHODS.has(method))) return {};
  if (result === null) {
    const number = typeof named === 'object' ? undefined : named;
    // A null for a transaction's position may only mean that the block is shorter.
    if (typeof number === 'bigint' && HEADER_METHOD.test(method!)) tracker.reportMissing(view, number);
    return { flaw: 'missing' };
  }
  const block = HEADER_METHOD.test(method!) ? parseBlockId(result) : null;
  const height = block?.number ?? (isObject(result) ? parseQuantity(result.blockNumber) : null);
  if (height === null || (typeof named === 'bigint' && named !== height)) return {};
  const isHead = block !== null && named === 'latest';
  if (isHead) tracker.reportHead(view, height, nowMs);
  else tracker.reportHeight(view, height, nowMs);
  // A backend also finds the blocks of replaced branches by their hash.
  if (block !== null && typeof named !== 'object') {
    return { height, isHead, flaw: tracker.reportBlock(view, block, nowMs) ? undefined : 'stale' };
  }
  const hash = block?.hash ?? (isObject(result) ? parseHash(result.blockHash) : null);
  if (hash !== null) tracker.rememberNumber(hash, height);
  return { height };
}
