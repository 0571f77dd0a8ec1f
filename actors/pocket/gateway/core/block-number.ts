import type { RpcBody } from '../../chain/json-rpc/json-rpc.ts';
import { isObject } from '../../chain/json-rpc/json-text.ts';

/** The position of the block parameter in the Ethereum methods that read state. */
const BLOCK_PARAMETER: ReadonlyMap<string | null, number> = new Map([
  ...['eth_call', 'eth_createAccessList', 'eth_estimateGas', 'eth_getAccount', 'eth_getBalance', 'eth_getCode'].map(
    (name) => [name, 1] as const,
  ),
  ...['eth_getTransactionCount', 'eth_simulateV1', 'debug_traceCall', 'trace_callMany'].map(
    (name) => [name, 1] as const,
  ),
  ...['eth_getProof', 'eth_getStorageAt', 'trace_call'].map((name) => [name, 2] as const),
  ...['debug_traceBlockByNumber', 'trace_block', 'trace_replayBlockTransactions'].map((name) => [name, 0] as const),
]);

/** Reads a hex or decimal string, or a number. Returns null for anything else. */
export function parseBlockNumber(value: unknown): bigint | null {
  if (typeof value === 'number') return Number.isSafeInteger(value) && value >= 0 ? BigInt(value) : null;
  return typeof value === 'string' && /^(?:0x[0-9a-f]{1,16}|[0-9]{1,20})$/i.test(value) ? BigInt(value) : null;
}

export function min(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

export function formatBlockNumber(number: bigint): string {
  return `0x${number.toString(16)}`;
}

/** Reads the result of a height probe: a block number, or the `status` of CometBFT or NEAR. */
export function parseHeight(result: unknown): bigint | null {
  return parseBlockNumber(
    isObject(result) && isObject(result.sync_info) ? result.sync_info.latest_block_height : result,
  );
}

/** The upper median, so that of two servicers the one that is ahead counts. Null for an empty list. */
export function medianHeight(heights: readonly bigint[]): bigint | null {
  return heights.toSorted((a, b) => Number(a - b))[heights.length >> 1] ?? null;
}

/** True if a call may read the state of a block below `oldestRecent`. A block hash does not tell its age, so it counts as old. */
export function needsArchive({ calls }: RpcBody, oldestRecent: bigint): boolean {
  return calls.some(({ method, params }) => {
    const position = BLOCK_PARAMETER.get(method);
    const parameter: unknown = position !== undefined && Array.isArray(params) ? params[position] : undefined;
    const block = isObject(parameter) ? (parameter.blockNumber ?? parameter.blockHash) : parameter;
    if (typeof block === 'string' && /^(?:earliest|0x[0-9a-f]{64})$/i.test(block)) return true;
    const number = parseBlockNumber(block);
    return number !== null && number < oldestRecent;
  });
}
