import type { RpcBody, RpcCall } from '../../../relay-wire/json-rpc.ts';
import { isObject } from '../../../relay-wire/json-text.ts';
import { parseBlockNumber, parseHash } from './block-number.ts';

/** The block that an Ethereum call reads. `settled` is `safe` or `finalized`. */
export type NamedBlock = bigint | { readonly hash: string } | 'latest' | 'pending' | 'settled';

const at = (position: number, names: string): (readonly [string, number])[] =>
  names.split(/\s+/).map((name) => [name, position]);

/** The position of the block parameter in the methods that read state. */
const STATE_METHODS: ReadonlyMap<string | null, number> = new Map([
  ...at(0, 'debug_traceBlockByNumber debug_traceBlockByHash trace_block trace_replayBlockTransactions'),
  ...at(1, 'eth_call eth_createAccessList eth_estimateGas eth_getAccount eth_getBalance eth_getCode'),
  ...at(1, 'eth_getTransactionCount eth_simulateV1 debug_traceCall trace_callMany'),
  ...at(2, 'eth_getProof eth_getStorageAt trace_call'),
]);
/** The same for the methods that read a block's contents. They return null for a block that the backend lacks. */
export const BLOCK_METHODS: ReadonlyMap<string | null, number> = new Map([
  ...at(0, 'eth_getBlockByNumber eth_getBlockByHash eth_getHeaderByNumber eth_getHeaderByHash eth_getBlockReceipts'),
  ...at(0, 'eth_getBlockTransactionCountByNumber eth_getBlockTransactionCountByHash'),
  ...at(0, 'eth_getTransactionByBlockNumberAndIndex eth_getTransactionByBlockHashAndIndex'),
  ...at(0, 'eth_getUncleCountByBlockNumber eth_getUncleCountByBlockHash debug_getRawBlock debug_getRawHeader'),
  ...at(0, 'debug_getRawReceipts'),
  ...at(1, 'eth_feeHistory'),
]);
/** The result of these names the transaction's block. */
export const TRANSACTION_METHODS: ReadonlySet<string | null> = new Set([
  'eth_getTransactionReceipt',
  'eth_getTransactionByHash',
]);
const HASH_LENGTH = 66;

/** For a range, returns its last block. Returns undefined if the call names no block, or an invalid one. */
export function findNamedBlock({ method, params }: RpcCall): NamedBlock | undefined {
  if (!Array.isArray(params)) return undefined;
  if (method === 'eth_getLogs' || method === 'trace_filter') {
    const [filter] = params;
    return isObject(filter) ? parseNamedBlock(filter.blockHash ?? filter.toBlock) : undefined;
  }
  const position = STATE_METHODS.get(method) ?? BLOCK_METHODS.get(method);
  return position === undefined ? undefined : parseNamedBlock(params[position]);
}

/** Reads a number, a tag, a hash, or an object of EIP-1898. The default is `latest`. */
export function parseNamedBlock(parameter: unknown): NamedBlock | undefined {
  const block = (isObject(parameter) ? (parameter.blockNumber ?? parameter.blockHash) : parameter) ?? 'latest';
  if (block === 'latest' || block === 'pending') return block;
  if (block === 'safe' || block === 'finalized') return 'settled';
  if (block === 'earliest') return 0n;
  const hash = typeof block === 'string' && block.length === HASH_LENGTH ? parseHash(block) : null;
  return hash === null ? (parseBlockNumber(block) ?? undefined) : { hash };
}

/** True if a call may read the state of a block below `oldestRecent`. A block hash has no age, so it counts as old. */
export function needsArchive({ calls }: RpcBody, oldestRecent: bigint): boolean {
  return calls.some((call) => {
    const block = STATE_METHODS.has(call.method) ? findNamedBlock(call) : undefined;
    return typeof block === 'object' || (typeof block === 'bigint' && (block === 0n || block < oldestRecent));
  });
}
