import type { RpcBody, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { NamePatterns, words } from '#actors/pocket/relay/wire/name-patterns.ts';
import { parseBlockNumber, parseHash } from './block-number.ts';

/** The method table. A method that is not here is a write. */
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
/**
 * There is no `eth_get*` or `get*`: eth_getFilterChanges consumes events, and Bitcoin's getnewaddress creates a key.
 * An Ethereum method is here if it reads the pool, or if a number cannot replace its tag.
 */
const OPAQUE_READS = {
  ethereum: words(`
    eth_callMany eth_getBlock* eth_getHeader* eth_getRawTransaction* eth_getTransaction* eth_getUncle* txpool_content*
    debug_getRaw* debug_storageRangeAt debug_traceBlock trace_replay* txpool_inspect txpool_status eth_callBundle
    eth_pendingTransactions eth_getPendingTransactions eth_getMessageCidByTransactionHash debug_accountAt
    debug_getAccessibleState debug_getBadBlocks debug_getModifiedAccounts* debug_intermediateRoots debug_preimage
    debug_printBlock debug_traceBadBlock debug_traceCallMany trace_rawTransaction erigon_blockNumber erigon_get*
    ots_get* ots_search* proof_get* bor_get* parity_pendingTransactions consensus_getReceipts proxyd_healthz`),
  bundlers: words(`
    eth_estimateUserOperationGas eth_getUserOperationByHash eth_getUserOperationReceipt eth_supportedEntryPoints`),
  rollups: words('arbtrace_* linea_estimateGas zks_estimate* zks_get* zks_L1BatchNumber zks_L1ChainId'),
  filecoin: words(`
    ChainGet* ChainHasObj ChainHead ChainReadObj GasEstimate* MpoolGetNonce MpoolPending MsigGet* State* Version
    WalletBalance EthBlockNumber EthCall EthChainId EthEstimateGas EthFeeHistory EthGasPrice EthGetBalance EthGetBlock*
    EthGetCode EthGetLogs EthGetStorageAt EthGetTransaction* EthMaxPriorityFeePerGas`).map(
    (name) => `Filecoin.${name}`,
  ),
  solana: words(`
    getAccountInfo getBalance getBlockCommitment getBlockHeight getBlockProduction getBlocks getBlocksWithLimit
    getBlockTime getClusterNodes getEpoch* getFeeForMessage getFirstAvailableBlock getGenesisHash getHealth getIdentity
    getInflation* getLargestAccounts getLatestBlockhash getLeaderSchedule getMinimumBalanceForRentExemption
    getMultipleAccounts getProgramAccounts getRecent* getSignature* getSlot* getSupply getToken* getTransaction
    getTransactionCount getVersion getVoteAccounts isBlockhashValid minimumLedgerSlot simulateTransaction getBlock
    getHighestSnapshotSlot getMaxRetransmitSlot getMaxShredInsertSlot getStakeMinimumDelegation`),
  bitcoin: words(`
    decoderawtransaction decodescript estimatesmartfee getbestblockhash getblock getblockchaininfo getblockcount
    getblockfilter getblockhash getblockheader getblockstats getchaintips getdifficulty getmempool* getnetworkinfo
    getrawmempool getrawtransaction gettxout gettxoutproof testmempoolaccept validateaddress`),
  cometbft: words(`
    abci_info abci_query block block_by_hash block_results block_search blockchain commit consensus_params
    consensus_state genesis genesis_chunked header header_by_hash health net_info num_unconfirmed_txs status tx tx_search
    unconfirmed_tx unconfirmed_txs validators check_tx dump_consensus_state /cosmos/tx/v1beta1/simulate`),
  near: words('chunk gas_price network_info query'),
  starknet: words('starknet_block* starknet_call starknet_chainId starknet_estimate* starknet_get* starknet_syncing'),
  substrate: words('chain_get* state_call state_get* state_queryStorage* system_chain system_health system_properties'),
  sui: words('sui_get* sui_multiGet* suix_get* suix_query*'),
  pocket: words('/v1/query/* /v1/health /v1/version'),
};
const READ_NAMES: ReadonlySet<string> = new Set(
  [...ETHEREUM.keys(), ...Object.values(OPAQUE_READS).flat()].map(String),
);
const READS = new NamePatterns([...READ_NAMES]);
const HASH_LENGTH = 66;

/** True for a method or path that is known to change nothing, as spelled in any letter case. */
export function isBuiltInRead(name: string): boolean {
  return isExactRead(name) || READS.has(name);
}

/** True if the table has exactly this name, and not only a pattern that matches it. */
export function isExactRead(name: string): boolean {
  return READ_NAMES.has(name);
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
