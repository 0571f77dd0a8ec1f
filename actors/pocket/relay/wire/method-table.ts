import { words } from './name-patterns.ts';

/**
 * What gateways and servicers know about each kind of backend. Nodes trust callers on loopback, and behind a proxy every
 * caller looks local, so a JSON-RPC method that is not here needs `allowed_methods`. No service declares its protocol,
 * so all rows apply to every service.
 *
 * Methods are case-sensitive: Solana's `getBalance` reads the chain, and Bitcoin's `getbalance` its wallet. A `*` stands
 * for whole words, so `get*` matches `getAsset` and not `getnewaddress`. An exact name takes precedence over a pattern.
 * An entry that starts with `/` is a path, in any letter case.
 */
export interface BackendKind {
  /** These change nothing, so they may be sent twice. */
  readonly reads?: string;
  /** Paths that read by `GET`, whatever the query. */
  readonly gets?: string;
  /** These submit something already signed. A chain executes it once, so another backend may take it after a refusal. */
  readonly submits?: string;
  /** These are harmless, but keep state for their caller or are costly, so they are sent once. */
  readonly once?: string;
  /**
   * Methods that no pattern may allow, in any letter case, and paths that are refused unless they are listed above. Any
   * other path may belong to an unknown backend, and is relayed.
   */
  readonly restricted?: string;
}

/** Each name in each namespace. */
function within(namespaces: string, names: string): string {
  return words(namespaces)
    .flatMap((namespace) => words(names).map((name) => `${namespace}${name}`))
    .join(' ');
}

/** Kaia, Conflux, Harmony and Fantom repeat the `eth_` methods under their own names. */
const ETH = 'eth_ kaia_ klay_ cfx_ hmy_ hmyv2_ ftm_';

/** geth 1.17, and what Erigon, reth, Nethermind and Besu add. Each has `debug_` methods of its own that do harm. */
const ETHEREUM: BackendKind = {
  reads: `
    ${within(
      ETH,
      `get* call* estimate* simulate* accounts baseFee blobBaseFee blockNumber capabilities chainId coinbase config
      createAccessList feeHistory fillTransaction gasPrice hashrate maxPriorityFeePerGas mining pendingTransactions
      protocolVersion syncing`,
    )}
    eth_call eth_estimateGas eth_getBalance eth_getBlockByHash eth_getBlockByNumber eth_getBlockReceipts eth_getCode
    eth_getLogs eth_getStorageAt eth_getTransactionByHash eth_getTransactionCount eth_getTransactionReceipt
    eth_callBundle eth_callMany eth_getPendingTransactions eth_getMessageCidByTransactionHash
    net_listening net_peerCount net_version rpc_modules web3_clientVersion web3_sha3 personal_ecRecover
    txpool_content* txpool_inspect txpool_status txpool_besu*
    ${within(
      'debug_',
      `accountAt accountRange codeByHash dumpBlock executionWitness* getAccessibleState getBadBlocks getBlockRlp*
      getHeaderRlp getModifiedAccounts* getRaw* intermediateRoots preimage printBlock simulateV1 storageRangeAt
      traceBadBlock traceBlock traceBlockBy* traceCall* traceCallMany traceTransaction*`,
    )}
    ${within('trace_ arbtrace_', 'block call* filter get rawTransaction replay* simulate* transaction')}
    erigon_blockNumber erigon_forks erigon_get* ots_get* ots_hasCode ots_search* ots_traceTransaction overlay_call*
    overlay_get* parity_getBlock* parity_listStorageKeys parity_nextNonce parity_pendingTransactions proof_call proof_get*
    reth_get* mev_simBundle ${within('clique_ ibft_ istanbul_ qbft_', 'get*')} clique_status`,
  submits: `${within(ETH, 'sendRawTransaction*')} eth_sendRawTransaction`,
  // A bundle or a private transaction is signed too, but a second backend must not see it.
  once: `
    ${within(ETH, 'getFilterChanges getFilterLogs newBlockFilter newFilter uninstallFilter')}
    ${within(ETH, 'newPendingTransactionFilter subscribe unsubscribe')} eth_newFinalizedHeaderFilter eth_newVotesFilter
    eth_sendBundle eth_sendPrivateRawTransaction eth_sendPrivateTransaction mev_sendBundle`,
  restricted: within(ETH, 'getWork*'),
};

/** The chains of the Ethereum family, ERC-4337's bundlers, and providers. They put their controls in other namespaces. */
const ETHEREUM_FAMILY: BackendKind = {
  reads: `
    ${within(
      `alchemy_ ankr_ arb_ base_ blast_ bor_ celo_ cfx_ consensus_ dag_ governance_ hmy_ hmyv2_ kaia_ klay_ linea_
      mantle_ moon_ nr_ optimism_ parlia_ pimlico_ pos_ qn_ rollup_ rsk_ rundler_ scroll_ sei_ sei2_ skandha_ taiko_ tempo_
      XDPoS_ zkevm_ zks_ zone_`,
      'get* estimate* is* simulate* trace*',
    )}
    ${within(
      'eth_',
      `bigBlockGasPrice callDetailed chainConfig currentEpoch etherbase feeConfig gatewayFeeRecipient health suggestPriceOptions
      supportedEntryPoints usingBigBlocks estimateUserOperationGas getUserOperationByHash getUserOperationReceipt`,
    )}
    arb_checkPublisherHealth arb_findBatchContainingBlock arb_latestValidated arb_maintenanceStatus
    cfx_clientVersion cfx_epochNumber consensus_getReceipts oasis_callDataPublicKey
    linea_estimateGas proxyd_healthz qn_fetch* qn_verifyNFTsOwner rollup_gasPrices rundler_maxPriorityFeePerGas
    scroll_syncStatus taiko_headL1Origin taiko_l1OriginByID
    ${within('optimism_', 'outputAtBlock rollupConfig safeHeadAtL1Block syncStatus version')}
    ${within('zkevm_', 'batchNumber* consolidatedBlockNumber verifiedBatchNumber virtualBatchNumber')}
    zks_gasPerPubdata zks_L1BatchNumber zks_L1ChainId
    ${within('avax. avm. platform.', 'get*')} info.getBlockchainID info.getNetworkID info.getNetworkName info.getTxFee
    info.getNodeVersion info.isBootstrapped`,
  submits: `
    eth_sendUserOperation bor_sendRawTransactionConditional realtime_sendRawTransaction timeboost_send*
    zks_sendRawTransactionWithDetailedOutput ${within('avax. avm. platform.', 'issueTx')}`,
  once: `
    ${within('sei_ sei2_', 'getFilterChanges getFilterLogs newBlockFilter newFilter uninstallFilter')}
    ${within('alchemy_ bor_ ots_ reth_ trace_ zks_', 'subscribe* unsubscribe*')}`,
};

/** A beacon node shares these paths with its validators' settings, such as their keys and fee recipient. */
const BEACON: BackendKind = {
  reads: within('/eth/v1/', 'beacon/rewards/* beacon/states/* validator/duties/*'),
  gets: within(
    '/eth/v1/ /eth/v2/',
    'beacon/* config/* debug/* events node/health node/peer_count node/syncing node/version validator/duties/*',
  ),
  submits: within('/eth/v1/beacon/ /eth/v2/beacon/', 'blinded_blocks blocks pool/*'),
  restricted: '/eth/v1/* /eth/v2/* /eth/v3/* /lighthouse/* /prysm/* /teku/*',
};

/** Agave 4 is administered through a socket of its own, so the patterns also cover what providers add. */
const SOLANA: BackendKind = {
  reads: `
    get* is* search* simulate* getAccountInfo getBalance getBlock getBlockCommitment getBlockHeight getBlockProduction
    getBlocks getBlocksWithLimit getBlockTime getClusterNodes getEpochInfo getFeeForMessage getFirstAvailableBlock
    getGenesisHash getHealth getHighestSnapshotSlot getIdentity getLargestAccounts getLatestBlockhash getLeaderSchedule
    getMaxRetransmitSlot getMaxShredInsertSlot getMinimumBalanceForRentExemption getMultipleAccounts getProgramAccounts
    getSignaturesForAddress getSignatureStatuses getSlot getStakeMinimumDelegation getSupply getTransaction
    getTransactionCount getVersion getVoteAccounts isBlockhashValid minimumLedgerSlot simulateTransaction`,
  submits: 'sendTransaction',
  once: '*Subscribe *Unsubscribe sendBundle',
};

/** Bitcoin Core 31, btcd 0.28, and the address index of some forks. A wallet's reads show its owner's funds and keys. */
const BITCOIN: BackendKind = {
  reads: `
    analyzepsbt combinepsbt combinerawtransaction converttopsbt createmultisig createpsbt createrawtransaction decodepsbt
    decoderawtransaction decodescript deriveaddresses descriptorprocesspsbt estimaterawfee estimatesmartfee finalizepsbt
    getbestblockhash getblock getblockchaininfo getblockcount getblockfilter getblockhash getblockheader getblockstats
    getchainstates getchaintips getchaintxstats getconnectioncount getdeploymentinfo getdescriptoractivity
    getdescriptorinfo getdifficulty getindexinfo getmempoolancestors getmempoolcluster getmempooldescendants
    getmempoolentry getmempoolfeeratediagram getmempoolinfo getmininginfo getnettotals getnetworkhashps getnetworkinfo
    getrawmempool getrawtransaction gettxout gettxoutproof gettxspendingprevout help joinpsbts testmempoolaccept uptime
    utxoupdatepsbt validateaddress verifymessage verifytxoutproof
    estimatefee getbestblock getcfilter getcfilterheader getcurrentnet getgenerate gethashespersec getheaders getinfo
    searchrawtransactions version
    getaddressbalance getaddressdeltas getaddressmempool getaddresstxids getaddressutxos getblockhashes getspentinfo`,
  gets: within(
    '/rest/',
    `block/* blockfilter/* blockfilterheaders/* blockhashbyheight/* blockpart/* chaininfo* deploymentinfo* getutxos*
    headers/* mempool/* spenttxouts/* tx/*`,
  ),
  submits: 'sendrawtransaction submitblock submitheader submitpackage',
  // The two that sign do so with the caller's key.
  once: `
    getblocktemplate gettxoutsetinfo ping scanblocks scantxoutset signmessagewithprivkey signrawtransactionwithkey
    waitforblock waitforblockheight waitfornewblock
    authenticate loadtxfilter notifyblocks notifynewtransactions notifyreceived notifyspent rescan rescanblocks session
    stopnotifyblocks stopnotifynewtransactions stopnotifyreceived stopnotifyspent`,
  // Solana's patterns would match these in camel case, which a server that ignores case accepts.
  restricted: `
    getaccount getaccountaddress getaddednodeinfo getaddressesby* getaddressinfo getaddrmaninfo getbalance getbalances
    getblockfrompeer gethdkeys getmemoryinfo getnewaddress getnodeaddresses getorphantxs getpeerinfo
    getprioritisedtransactions getprivatebroadcastinfo getrawaddrman getrawchangeaddress getreceivedby* getrpcinfo
    gettransaction getunconfirmedbalance getwalletinfo getzmqnotifications simulaterawtransaction`,
};

/** CometBFT 1.0, which also serves each method as `GET /method`, and the REST API of the Cosmos SDK. */
const COMETBFT: BackendKind = {
  reads: `
    abci_info abci_query block block_by_hash block_results block_search blockchain check_tx commit consensus_params
    consensus_state dump_consensus_state genesis genesis_chunked header header_by_hash health net_info num_unconfirmed_txs
    status tx tx_search unconfirmed_tx unconfirmed_txs validators /cosmos/tx/v1beta1/simulate`,
  gets: '/cosmos/* /cosmwasm/* /ibc/*',
  submits: 'broadcast_evidence broadcast_tx_async broadcast_tx_commit broadcast_tx_sync /cosmos/tx/v1beta1/txs',
  once: 'subscribe unsubscribe unsubscribe_all',
};

/** nearcore shares `block`, `status`, `tx` and others with CometBFT. Go's profiler is also below /debug/. */
const NEAR: BackendKind = {
  reads: `
    block_effects changes chunk gas_price genesis_config light_client_proof maintenance_windows network_info
    next_light_client_block query tx_status EXPERIMENTAL_*`,
  submits: 'send_tx EXPERIMENTAL_broadcast_tx_sync',
  restricted: '/debug /debug/*',
};

/** The Polkadot SDK (sc-rpc-api 0.61), without what a node refuses under `--rpc-methods safe`. */
const SUBSTRATE: BackendKind = {
  reads: `
    ${within('archive_v1_', 'body call finalizedHeight genesisHash hashByHeight header')}
    author_pendingExtrinsics beefy_getFinalizedHead bitswap_v1_get chain_get* chainSpec_v1_* childstate_get*
    grandpa_proveFinality grandpa_roundState mmr_generate* mmr_root mmr_verify* payment_query* rpc_methods
    state_call state_callAt state_get* state_queryStorageAt sync_state_genSyncSpec
    ${within(
      'system_',
      `accountNextIndex chain chainType health localListenAddresses localPeerId name nodeRoles properties reservedPeers
      syncState version`,
    )}`,
  submits: `
    author_submitAndWatchExtrinsic author_submitExtrinsic mixnet_submitExtrinsic statement_submit transaction_v1_broadcast
    transactionWatch_v1_submitAndWatch`,
  once: `
    ${within('beefy_ chain_ grandpa_ state_ statement_', 'subscribe* unsubscribe*')} subscribe_newHead unsubscribe_newHead
    archive_v1_stopStorage archive_v1_storage* author_unwatchExtrinsic chainHead_v1_* transaction_v1_stop
    transactionWatch_v1_unwatch`,
  restricted: 'state_getPairs*',
};

/** Lotus 1.39: what its permission `read` allows of the chain. */
const FILECOIN: BackendKind = {
  reads: within(
    'Filecoin.',
    `ChainGet* ChainHasObj ChainHead ChainReadObj ChainStatObj ChainTipSetWeight F3Get* F3IsRunning GasEstimate*
    GetActorEventsRaw MinerGetBaseInfo MpoolCheck* MpoolGetNonce MpoolPending MsigGet* State* SyncState Version
    WalletBalance WalletValidateAddress WalletVerify EthAccounts EthAddressToFilecoinAddress EthBaseFee EthBlockNumber
    EthCall EthChainId EthEstimateGas EthFeeHistory EthGasPrice EthGet* EthMaxPriorityFeePerGas EthProtocolVersion
    EthSyncing EthTrace* FilecoinAddressToEthAddress NetListening NetVersion Web3ClientVersion`,
  ),
  submits: within(
    'Filecoin.',
    'EthSendRawTransaction* MpoolBatchPush MpoolBatchPushUntrusted MpoolPush MpoolPushUntrusted',
  ),
  once: `xrpc.cancel ${within(
    'Filecoin.',
    `ChainNotify EthGetFilterChanges EthGetFilterLogs EthNew* EthSubscribe EthUninstallFilter EthUnsubscribe MpoolSub
    SubscribeActorEventsRaw`,
  )}`,
};

/** Its specification has no administrative methods. */
const STARKNET: BackendKind = {
  reads: `${within('starknet_', 'block* call chainId estimate* get* simulate* specVersion syncing trace*')}
    juno_version pathfinder_get* pathfinder_version`,
  submits: 'starknet_add*',
  once: 'starknet_*',
};

/** A node is administered through a port of its own. The `unsafe_` methods only build a transaction. */
const SUI: BackendKind = {
  reads: `
    ${within('sui_', 'devInspect* dryRun* get* multiGet* tryGet* tryMultiGet* verify*')} suix_get* suix_query*
    suix_resolve* rpc.discover
    ${within(
      'unsafe_',
      `batchTransaction mergeCoins moveCall pay* publish requestAddStake requestWithdrawStake splitCoin* transferObject
      transferSui`,
    )}`,
  submits: 'sui_executeTransactionBlock',
  once: 'sui_* suix_*',
};

/** Ollama 0.41, llama.cpp, vLLM, SGLang, and OpenAI's API. Other services also use /api/ and /v1/. */
const LANGUAGE_MODELS: BackendKind = {
  reads: '/api/show',
  gets: '/api/ps /api/tags /api/version /lora-adapters /models /props /v1/models /v1/models/*',
  once: `
    /api/chat /api/embed /api/embeddings /api/generate /completion /detokenize /tokenize
    ${within('/v1/', 'audio/* chat/* completions embeddings messages* rerank responses*')}`,
  restricted: `
    ${within('/api/', 'balance blobs/* copy create delete experimental/* me pull push signout usage user/keys/*')}
    /cors-proxy /lora-adapters /models /models/load /models/unload /props /slots /slots/* /tools
    /abort_request* /collective_rpc /finish_weight_update /init_weight* /pause /reset_encoder_cache /reset_mm_cache
    /reset_prefix_cache /resume /scale_elastic_ep /server_info /sleep /start_profile /start_weight_update /stop_profile
    /update_weight* /wake_up ${within('/ /v1/', 'load_lora_adapter unload_lora_adapter')}
    /configure_logging /flush_cache /get_server_info /pause_generation /release_memory_occupation /set_internal_state
    /v1/files /v1/files/* /v1/fine_tuning/* /v1/organization/*`,
};

/** The Model Context Protocol and Agent2Agent. A server's tools are the service that it offers. */
const AGENTS: BackendKind = {
  once: `
    completion/complete initialize logging/setLevel notifications/* prompts/* resources/* server/discover
    subscriptions/listen tools/call tools/list message/send message/stream tasks/cancel tasks/get tasks/resubscribe
    tasks/result`,
};

const POTOROO: BackendKind = {
  reads: '/v1/query/* /v1/health /v1/version',
  submits: '/v1/client/broadcast_*',
  restricted: '/v1/node/* /v1/p2p/* /test-funds',
};

export const BACKEND_KINDS: readonly BackendKind[] = [
  ETHEREUM,
  ETHEREUM_FAMILY,
  BEACON,
  SOLANA,
  BITCOIN,
  COMETBFT,
  NEAR,
  SUBSTRATE,
  FILECOIN,
  STARKNET,
  SUI,
  LANGUAGE_MODELS,
  AGENTS,
  POTOROO,
];
