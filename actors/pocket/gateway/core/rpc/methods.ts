import type { RpcBody, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { isListedRead } from '#actors/pocket/relay/wire/known-methods.ts';
import { words } from '#actors/pocket/relay/wire/name-patterns.ts';
import { parseBlockNumber, parseHash } from './block-number.ts';

/** What the tracker knows about one of Ethereum's reads. relay/wire/method-table.ts says which methods read. */
export interface Method {
  /**
   * Decides what a backend must have, and what is evidence for its result:
   * - `constant`: the service's chain. The result is the evidence, as for the next three;
   * - `head`: the announced height. A block by tag counts as a head;
   * - `block`: that block;
   * - `transaction`: the announced height. A result from a block that is known to be replaced does not count;
   * - `state`: that block. The evidence is the view from before the call, or for a block hash the result;
   * - `range`: the last block. The evidence is that view, and near the head an `eth_blockNumber` in the same batch;
   * - `local`, `opaque`, `write`: nothing.
   *
   * A call that reads the `pending` state needs the announced height, in the view from before the call.
   */
  readonly kind: 'constant' | 'head' | 'block' | 'transaction' | 'state' | 'range' | 'local' | 'opaque' | 'write';
  /** The position of the block parameter, or of a range's filter. */
  readonly position?: number;
  /** Set if the gateway reads the result. */
  readonly returns?: 'chain-id' | 'height' | 'header' | 'logs';
  /** True if the call reads the `pending` state without naming it. */
  readonly readsPending?: boolean;
  /** True if some nodes read the `pending` state when the call names no block. */
  readonly defaultsToPending?: boolean;
}

export type Tag = 'latest' | 'safe' | 'finalized';
/** `earliest` is the lowest block that a backend has, so it has no number. */
export type NamedBlock = bigint | { readonly hash: string } | Tag | 'pending' | 'earliest';

const rows = (method: Method, names: string) => words(names).map((name) => [name, method] as const);
const ETHEREUM: ReadonlyMap<string | null, Method> = new Map([
  ...rows({ kind: 'constant', returns: 'chain-id' }, 'eth_chainId'),
  ...rows({ kind: 'constant' }, 'net_version'),
  ...rows({ kind: 'head', returns: 'height' }, 'eth_blockNumber'),
  ...rows({ kind: 'block', position: 0, returns: 'header' }, 'eth_getBlockByNumber eth_getBlockByHash'),
  ...rows({ kind: 'block', position: 0, returns: 'header' }, 'eth_getHeaderByNumber eth_getHeaderByHash'),
  ...rows(
    { kind: 'block', position: 0 },
    `eth_getBlockReceipts eth_getBlockTransactionCountByNumber eth_getBlockTransactionCountByHash debug_getRawBlock
    eth_getTransactionByBlockNumberAndIndex eth_getTransactionByBlockHashAndIndex eth_getUncleCountByBlockNumber
    eth_getRawTransactionByBlockNumberAndIndex eth_getRawTransactionByBlockHashAndIndex eth_getUncleCountByBlockHash
    eth_getUncleByBlockNumberAndIndex eth_getUncleByBlockHashAndIndex debug_getRawHeader debug_getRawReceipts`,
  ),
  ...rows({ kind: 'block', position: 0 }, 'erigon_getHeaderByNumber erigon_getHeaderByHash parity_getBlockReceipts'),
  ...rows({ kind: 'block', position: 0 }, 'erigon_getBlockReceiptsByBlockHash erigon_getLogsByHash'),
  ...rows({ kind: 'block', position: 0 }, 'ots_getBlockDetails ots_getBlockDetailsByHash ots_getBlockTransactions'),
  ...rows({ kind: 'block', position: 1 }, 'eth_feeHistory'),
  ...rows(
    { kind: 'transaction' },
    `eth_getTransactionReceipt eth_getTransactionByHash eth_getRawTransactionByHash debug_getRawTransaction
    debug_traceTransaction trace_get trace_replayTransaction trace_transaction eth_getTransactionLogs
    ots_getInternalOperations ots_getTransactionError ots_traceTransaction proof_getTransactionByHash
    proof_getTransactionReceipt`,
  ),
  ...rows({ kind: 'state', position: 0 }, 'debug_traceBlockByNumber debug_traceBlockByHash'),
  ...rows({ kind: 'state', position: 0 }, 'trace_block trace_replayBlockTransactions'),
  ...rows({ kind: 'state', position: 0 }, 'debug_accountRange debug_dumpBlock debug_executionWitness'),
  ...rows({ kind: 'state', position: 0 }, 'erigon_getBalanceChangesInBlock reth_getBalanceChangesInBlock'),
  ...rows({ kind: 'state', position: 1 }, 'eth_call eth_simulateV1 eth_getAccountInfo eth_getStorageValues'),
  ...rows({ kind: 'state', position: 1, defaultsToPending: true }, 'eth_createAccessList eth_estimateGas'),
  ...rows({ kind: 'state', position: 1 }, 'eth_getAccount eth_getBalance eth_getCode eth_getTransactionCount'),
  ...rows({ kind: 'state', position: 1 }, 'debug_traceCall trace_callMany ots_hasCode proof_call'),
  ...rows({ kind: 'state', position: 2 }, 'eth_getProof eth_getStorageAt trace_call'),
  ...rows({ kind: 'range', position: 0, returns: 'logs' }, 'eth_getLogs'),
  ...rows({ kind: 'range', position: 0 }, 'trace_filter erigon_getLogs'),
  ...rows({ kind: 'local', readsPending: true }, 'eth_fillTransaction'),
  ...rows(
    { kind: 'local' },
    `eth_accounts eth_blobBaseFee eth_config eth_gasPrice eth_maxPriorityFeePerGas eth_protocolVersion eth_syncing
    net_listening net_peerCount web3_clientVersion web3_sha3 eth_baseFee eth_capabilities eth_coinbase eth_hashrate
    eth_mining rpc_modules erigon_forks ots_getApiLevel`,
  ),
]);
const HASH_LENGTH = 66;

/** True if this read is known by its name, and not only by a pattern that matches it. */
export function isExactRead(name: string): boolean {
  return ETHEREUM.has(name) || isListedRead(name);
}

export function findMethod(name: string | null): Method | undefined {
  return ETHEREUM.get(name);
}

export function isTag(block: unknown): block is Tag {
  return block === 'latest' || block === 'safe' || block === 'finalized';
}

/** For a range, returns its last block. Returns undefined if the call names no block, or an invalid one. */
export function findNamedBlock({ method, params }: RpcCall): NamedBlock | undefined {
  const { kind, position } = ETHEREUM.get(method) ?? {};
  if (kind === 'head') return 'latest';
  if (position === undefined || !Array.isArray(params) || params.length < Math.max(1, position)) return undefined;
  const named: unknown = params[position];
  if (kind !== 'range') return parseNamedBlock(named);
  return isObject(named) ? parseNamedBlock(named.blockHash ?? named.toBlock) : undefined;
}

/** Reads a number, a tag, a hash, or an object of EIP-1898. The default is `latest`. */
export function parseNamedBlock(parameter: unknown): NamedBlock | undefined {
  const block = isObject(parameter) ? (parameter.blockNumber ?? parameter.blockHash) : (parameter ?? 'latest');
  if (isTag(block) || block === 'pending' || block === 'earliest') return block;
  const hash = typeof block === 'string' && block.length === HASH_LENGTH ? parseHash(block) : null;
  return hash === null ? (parseBlockNumber(block) ?? undefined) : { hash };
}

/** True if a call may read the state of a block below `oldestRecent`. A block hash has no age, so it counts as old. */
export function needsArchive({ calls }: RpcBody, oldestRecent: bigint): boolean {
  return calls.some((call) => {
    const block = findMethod(call.method)?.kind === 'state' ? findNamedBlock(call) : undefined;
    return typeof block === 'bigint' ? block === 0n || block < oldestRecent : block === 'earliest' || isObject(block);
  });
}
