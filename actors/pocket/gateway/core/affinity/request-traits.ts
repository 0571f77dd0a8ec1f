import type { ParsedRequest, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { words } from '#actors/pocket/relay/wire/name-patterns.ts';
import type { HttpHeader } from '#chain/relays/relay.ts';
import { parseBlockNumber } from '../rpc/block-number.ts';
import { findMethod } from '../rpc/methods.ts';

/** Tells how much a request's answer depends on the backend that gives it. */

const POOL_LOOKUPS: ReadonlySet<unknown> = new Set(['eth_getTransactionByHash', 'eth_getRawTransactionByHash']);
/** These name a block or a transaction of Solana, Bitcoin or CometBFT. */
const HISTORY_METHODS: ReadonlySet<unknown> = new Set(
  words('getBlock getBlockTime getTransaction getblock getrawtransaction block_by_hash header_by_hash tx'),
);
/** CometBFT takes its params by name or by position. */
const HEIGHT_POSITIONS: ReadonlyMap<unknown, number> = new Map(
  Object.entries({
    block: 0,
    block_results: 0,
    commit: 0,
    consensus_params: 0,
    header: 0,
    validators: 0,
    abci_query: 2,
  }),
);
/** Height 0 means the latest. */
const HISTORY_PATH = /[?&](?:hash=|height=(?:"|%22)?[1-9])|\/(?:blocks\/[1-9]\d*|txs\/[0-9a-f]{64})(?:$|\?)/i;
const MAX_SESSION_ID_LENGTH = 256;

/** True if the call may read Ethereum's `pending` state, which is each backend's own. */
export function mayReadPending({ method, params, text }: RpcCall): boolean {
  const row = findMethod(method);
  if (row?.readsPending || text.includes('"pending"')) return true;
  return row?.defaultsToPending === true && Array.isArray(params) && (params[row.position!] ?? null) === null;
}

/** True if the call also finds a transaction that is only in the backend's pool. */
export function isPoolLookup({ method }: RpcCall): boolean {
  return POOL_LOOKUPS.has(method);
}

/** True if a read of a chain without a tracker has the same result at every backend that has one. */
export function readsHistory({ path, headers, rpc }: ParsedRequest): boolean {
  if (rpc.form === 'json-rpc')
    return rpc.calls.every(({ method, params }) => HISTORY_METHODS.has(method) || isHeight(findHeight(method, params)));
  return (
    HISTORY_PATH.test(path) || headers.some(({ name, value }) => name === 'x-cosmos-block-height' && isHeight(value))
  );
}

/** The value of a header such as `mcp-session-id`. Long IDs are tokens, which differ at their end. */
export function findSessionId(headers: readonly HttpHeader[]): string | undefined {
  return headers.find(({ name }) => name.endsWith('session-id'))?.value.slice(-MAX_SESSION_ID_LENGTH);
}

function findHeight(method: string | null, params: unknown): unknown {
  if (isObject(params)) return params.height;
  const position = HEIGHT_POSITIONS.get(method);
  return position !== undefined && Array.isArray(params) ? params[position] : undefined;
}

function isHeight(value: unknown): boolean {
  return (parseBlockNumber(value) ?? 0n) > 0n;
}
