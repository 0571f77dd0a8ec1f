import type { ParsedRequest } from '../../relay-wire/json-rpc.ts';
import { NamePatterns, words } from '../../relay-wire/name-patterns.ts';
import { parseTarget } from '../../relay-wire/request-target.ts';

/**
 * Methods and paths that are known to change nothing. There is no `eth_get*` or `get*`: eth_getFilterChanges consumes
 * events, and Bitcoin's getnewaddress creates a key.
 */
const READS = {
  ethereum: words(`
    eth_accounts eth_blobBaseFee eth_blockNumber eth_call eth_callMany eth_chainId eth_config eth_createAccessList
    eth_estimateGas eth_feeHistory eth_gasPrice eth_getAccount eth_getBalance eth_getBlock* eth_getCode eth_getHeader*
    eth_getLogs eth_getProof eth_getRawTransaction* eth_getStorageAt eth_getTransaction* eth_getUncle*
    eth_maxPriorityFeePerGas eth_protocolVersion eth_simulateV1 eth_syncing net_listening net_peerCount net_version
    web3_clientVersion web3_sha3 txpool_content* txpool_inspect txpool_status debug_getRaw* debug_storageRangeAt
    debug_traceBlock debug_traceBlockByHash debug_traceBlockByNumber debug_traceCall debug_traceTransaction trace_block
    trace_call trace_callMany trace_filter trace_get trace_replay* trace_transaction`),
  solana: words(`
    getAccountInfo getBalance getBlockCommitment getBlockHeight getBlockProduction getBlocks getBlocksWithLimit
    getBlockTime getClusterNodes getEpoch* getFeeForMessage getFirstAvailableBlock getGenesisHash getHealth getIdentity
    getInflation* getLargestAccounts getLatestBlockhash getLeaderSchedule getMinimumBalanceForRentExemption
    getMultipleAccounts getProgramAccounts getRecent* getSignature* getSlot* getSupply getToken* getTransaction
    getTransactionCount getVersion getVoteAccounts isBlockhashValid minimumLedgerSlot simulateTransaction`),
  bitcoin: words(`
    decoderawtransaction decodescript estimatesmartfee getbestblockhash getblock getblockchaininfo getblockcount
    getblockfilter getblockhash getblockheader getblockstats getchaintips getdifficulty getmempool* getnetworkinfo
    getrawmempool getrawtransaction gettxout gettxoutproof testmempoolaccept validateaddress`),
  cometbft: words(`
    abci_info abci_query block block_by_hash block_results block_search blockchain commit consensus_params
    consensus_state genesis genesis_chunked header header_by_hash health net_info num_unconfirmed_txs status tx tx_search
    unconfirmed_txs validators`),
  near: words('chunk gas_price network_info query'),
  starknet: words('starknet_block* starknet_call starknet_chainId starknet_estimate* starknet_get* starknet_syncing'),
  substrate: words('chain_get* state_call state_get* state_queryStorage* system_chain system_health system_properties'),
  sui: words('sui_get* sui_multiGet* suix_get* suix_query*'),
  pocket: words('/v1/query/* /v1/health /v1/version'),
};
/** REST APIs that only read by GET, whatever the query: the Cosmos SDK and Ethereum's beacon API. */
const GET_PATHS = new NamePatterns(words('/cosmos/* /cosmwasm/* /ibc/* /eth/v1/* /eth/v2/*'));
const BUILT_IN = new NamePatterns(Object.values(READS).flat());
const SAFE_HTTP_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);
/** Some chains write by GET, as in CometBFT's /broadcast_tx_sync and /unsafe_flush_mempool. */
const ACTION =
  /broadcast|send|submit|push|publish|inject|execute|create|sign|transfer|withdraw|faucet|airdrop|unsafe|dial/i;

/** True for a method on the built-in list, as spelled in any letter case. */
export function isBuiltInRead(method: string): boolean {
  return BUILT_IN.has(method);
}

/**
 * True if the request is known to change nothing, so that it may be sent more than once.
 * @param configured the service's `read_methods`
 */
export function isRead({ method, path: target, rpc }: ParsedRequest, configured: NamePatterns): boolean {
  const isListed = (name: string): boolean => BUILT_IN.has(name) || configured.has(name);
  const { path, segments, queryMethods, hasQuery } = parseTarget(target);
  const isSafeMethod = SAFE_HTTP_METHODS.has(method);
  if ((!isSafeMethod && method !== 'POST') || !queryMethods.every(isListed)) return false;
  if (rpc.form === 'json-rpc') {
    const areReads = rpc.calls.every((call) => !call.isAmbiguous && call.method !== null && isListed(call.method));
    return areReads && (!ACTION.test(path) || isListed(path));
  }
  if (path !== '/' && isListed(path)) return true;
  if (!isSafeMethod || rpc.form !== 'empty') return false;
  if (GET_PATHS.has(path) || (segments.length === 1 && isListed(segments[0]!))) return true;
  // HTTP defines GET as safe. That is relied on only if the request has no arguments and names no action.
  return !hasQuery && !ACTION.test(path);
}
