/** Every JSON-RPC method that each node's source registers, by what a default gateway must do with it. */
export const REGISTERED_METHODS: Readonly<Record<string, { readonly relayed: string; readonly refused: string }>> = {
  // The exported methods of each `rpc.API`
  'geth 1.17.12': {
    relayed: `
      debug_accountRange debug_dumpBlock debug_executionWitness debug_getAccessibleState debug_getBadBlocks
      debug_getModifiedAccountsByHash debug_getModifiedAccountsByNumber debug_getRawBlock debug_getRawHeader
      debug_getRawReceipts debug_getRawTransaction debug_intermediateRoots debug_preimage debug_printBlock
      debug_storageRangeAt debug_traceBadBlock debug_traceBlock debug_traceBlockByHash debug_traceBlockByNumber
      debug_traceCall debug_traceTransaction eth_accounts eth_baseFee eth_blobBaseFee eth_blockNumber eth_call
      eth_capabilities eth_chainId eth_config eth_createAccessList eth_estimateGas eth_feeHistory eth_fillTransaction
      eth_gasPrice eth_getBalance eth_getBlockAccessList eth_getBlockByHash eth_getBlockByNumber eth_getBlockReceipts
      eth_getBlockTransactionCountByHash eth_getBlockTransactionCountByNumber eth_getCode eth_getFilterChanges
      eth_getFilterLogs eth_getHeaderByHash eth_getHeaderByNumber eth_getLogs eth_getProof
      eth_getRawTransactionByBlockHashAndIndex eth_getRawTransactionByBlockNumberAndIndex eth_getRawTransactionByHash
      eth_getStorageAt eth_getStorageValues eth_getTransactionByBlockHashAndIndex
      eth_getTransactionByBlockNumberAndIndex eth_getTransactionByHash eth_getTransactionCount
      eth_getTransactionReceipt eth_getUncleByBlockHashAndIndex eth_getUncleByBlockNumberAndIndex
      eth_getUncleCountByBlockHash eth_getUncleCountByBlockNumber eth_maxPriorityFeePerGas eth_newBlockFilter
      eth_newFilter eth_newPendingTransactionFilter eth_pendingTransactions eth_sendRawTransaction
      eth_sendRawTransactionSync eth_simulateV1 eth_subscribe eth_syncing eth_uninstallFilter net_listening
      net_peerCount net_version rpc_modules trace_block trace_call trace_callMany trace_filter trace_get
      trace_rawTransaction trace_replayBlockTransactions trace_replayTransaction trace_transaction txpool_content
      txpool_contentFrom txpool_inspect txpool_status web3_clientVersion web3_sha3`,
    refused: `
      admin_addPeer admin_addTrustedPeer admin_datadir admin_exportChain admin_importChain admin_nodeInfo admin_peers
      admin_removePeer admin_removeTrustedPeer admin_startHTTP admin_startRPC admin_startWS admin_stopHTTP
      admin_stopRPC admin_stopWS admin_subscribe debug_blockProfile debug_chaindbCompact debug_chaindbProperty
      debug_clearTxpool debug_cpuProfile debug_dbAncient debug_dbAncients debug_dbGet debug_discoveryV4Table
      debug_freeOSMemory debug_gcStats debug_getTrieFlushInterval debug_goTrace debug_memStats debug_mutexProfile
      debug_replayBadBlock debug_setBlockProfileRate debug_setGCPercent debug_setHead debug_setMemoryLimit
      debug_setMutexProfileFraction debug_setTrieFlushInterval debug_stacks debug_standardTraceBadBlockToFile
      debug_standardTraceBlockToFile debug_startCPUProfile debug_startGoTrace debug_stopCPUProfile debug_stopGoTrace
      debug_subscribe debug_sync debug_traceBlockFromFile debug_verbosity debug_vmodule debug_writeBlockProfile
      debug_writeMemProfile debug_writeMutexProfile dev_addWithdrawal dev_setFeeRecipient engine_exchangeCapabilities
      engine_exchangeTransitionConfigurationV1 engine_executeStatelessPayloadV1 engine_executeStatelessPayloadV2
      engine_executeStatelessPayloadV3 engine_executeStatelessPayloadV4 engine_executeStatelessPayloadV5
      engine_forkchoiceUpdatedV1 engine_forkchoiceUpdatedV2 engine_forkchoiceUpdatedV3 engine_forkchoiceUpdatedV4
      engine_forkchoiceUpdatedWithWitnessV1 engine_forkchoiceUpdatedWithWitnessV2
      engine_forkchoiceUpdatedWithWitnessV3 engine_forkchoiceUpdatedWithWitnessV4 engine_getBlobsV1 engine_getBlobsV2
      engine_getBlobsV3 engine_getBlobsV4 engine_getClientVersionV1 engine_getPayloadBodiesByHashV1
      engine_getPayloadBodiesByHashV2 engine_getPayloadBodiesByRangeV1 engine_getPayloadBodiesByRangeV2
      engine_getPayloadV1 engine_getPayloadV2 engine_getPayloadV3 engine_getPayloadV4 engine_getPayloadV5
      engine_getPayloadV6 engine_hasBlobs engine_newPayloadV1 engine_newPayloadV2 engine_newPayloadV3
      engine_newPayloadV4 engine_newPayloadV5 engine_newPayloadWithWitnessV1 engine_newPayloadWithWitnessV2
      engine_newPayloadWithWitnessV3 engine_newPayloadWithWitnessV4 engine_newPayloadWithWitnessV5 eth_resend
      eth_sendTransaction eth_sign eth_signTransaction miner_setExtra miner_setGasLimit miner_setGasPrice
      testing_buildBlockV1 testing_commitBlockV1`,
  },
  // src/rpc/, without the wallet
  'Bitcoin Core 31.99': {
    relayed: `
      analyzepsbt combinepsbt combinerawtransaction converttopsbt createmultisig createpsbt createrawtransaction
      decodepsbt decoderawtransaction decodescript deriveaddresses descriptorprocesspsbt estimaterawfee
      estimatesmartfee finalizepsbt getbestblockhash getblock getblockchaininfo getblockcount getblockfilter
      getblockhash getblockheader getblockstats getblocktemplate getchainstates getchaintips getchaintxstats
      getconnectioncount getdeploymentinfo getdescriptoractivity getdescriptorinfo getdifficulty getindexinfo
      getmempoolancestors getmempoolcluster getmempooldescendants getmempoolentry getmempoolfeeratediagram
      getmempoolinfo getmininginfo getnettotals getnetworkhashps getnetworkinfo getrawmempool getrawtransaction
      gettxout gettxoutproof gettxoutsetinfo gettxspendingprevout help joinpsbts ping scanblocks scantxoutset
      sendrawtransaction signmessagewithprivkey signrawtransactionwithkey submitblock submitheader submitpackage
      testmempoolaccept uptime utxoupdatepsbt validateaddress verifymessage verifytxoutproof waitforblock
      waitforblockheight waitfornewblock`,
    refused: `
      abortprivatebroadcast addconnection addnode addpeeraddress clearbanned disconnectnode dumptxoutset echo echoipc
      echojson enumeratesigners exportasmap generate generateblock generatetoaddress generatetodescriptor
      getaddednodeinfo getaddrmaninfo getblockfrompeer getmemoryinfo getnodeaddresses getorphantxs getpeerinfo
      getprioritisedtransactions getprivatebroadcastinfo getrawaddrman getrpcinfo importmempool invalidateblock
      listbanned loadtxoutset logging mockscheduler preciousblock prioritisetransaction pruneblockchain
      reconsiderblock savemempool sendmsgtopeer setban setmocktime setnetworkactive stop
      syncwithvalidationinterfacequeue verifychain`,
  },
  // rpcserver.go and rpcwebsocket.go
  'btcd 0.28.0': {
    relayed: `
      createrawtransaction decoderawtransaction decodescript estimatefee getbestblock getbestblockhash getblock
      getblockchaininfo getblockcount getblockhash getblockheader getblocktemplate getcfilter getcfilterheader
      getchaintips getconnectioncount getcurrentnet getdifficulty getgenerate gethashespersec getheaders getinfo
      getmempoolinfo getmininginfo getnettotals getnetworkhashps getrawmempool getrawtransaction gettxout
      gettxspendingprevout help loadtxfilter notifyblocks notifynewtransactions notifyreceived notifyspent ping rescan
      rescanblocks searchrawtransactions sendrawtransaction session signmessagewithprivkey stopnotifyblocks
      stopnotifynewtransactions stopnotifyreceived stopnotifyspent submitblock testmempoolaccept uptime
      validateaddress verifymessage version`,
    refused: `
      addnode debuglevel generate getaddednodeinfo getnodeaddresses getpeerinfo invalidateblock node reconsiderblock
      setgenerate stop verifychain`,
  },
  // rpc/core/routes.go
  'CometBFT 1.0.1': {
    relayed: `
      abci_info abci_query block block_by_hash block_results block_search blockchain broadcast_evidence
      broadcast_tx_async broadcast_tx_commit broadcast_tx_sync check_tx commit consensus_params consensus_state
      dump_consensus_state genesis genesis_chunked header header_by_hash health net_info num_unconfirmed_txs status
      subscribe tx tx_search unconfirmed_txs unsubscribe unsubscribe_all validators`,
    refused: `
      dial_peers dial_seeds unsafe_flush_mempool`,
  },
  // solana-rpc: rpc.rs and rpc_pubsub.rs
  'Agave 4.5': {
    relayed: `
      accountSubscribe accountUnsubscribe blockSubscribe blockUnsubscribe getAccountInfo getAgGenesisCert getBalance
      getBlock getBlockCommitment getBlockHeight getBlockProduction getBlockTime getBlocks getBlocksWithLimit
      getClusterNodes getEpochInfo getEpochSchedule getFeeForMessage getFirstAvailableBlock getGenesisHash getHealth
      getHighestSnapshotSlot getIdentity getInflationGovernor getInflationRate getInflationReward getLargestAccounts
      getLatestBlockhash getLeaderSchedule getMaxRetransmitSlot getMaxShredInsertSlot
      getMinimumBalanceForRentExemption getMultipleAccounts getProgramAccounts getRankMap getRecentPerformanceSamples
      getRecentPrioritizationFees getSignatureStatuses getSignaturesForAddress getSlot getSlotLeader getSlotLeaders
      getStakeMinimumDelegation getSupply getTokenAccountBalance getTokenAccountsByDelegate getTokenAccountsByOwner
      getTokenLargestAccounts getTokenSupply getTransaction getTransactionCount getVersion getVoteAccounts
      isBlockhashValid logsSubscribe logsUnsubscribe minimumLedgerSlot programSubscribe programUnsubscribe
      rootSubscribe rootUnsubscribe sendTransaction signatureSubscribe signatureUnsubscribe simulateTransaction
      slotSubscribe slotUnsubscribe slotsUpdatesSubscribe slotsUpdatesUnsubscribe voteSubscribe voteUnsubscribe`,
    refused: `
      requestAirdrop`,
  },
  // sc-rpc-api 0.61, sc-rpc-spec-v2 0.62, and the RPC crates of consensus and the pallets, with aliases
  Substrate: {
    relayed: `
      archive_v1_body archive_v1_call archive_v1_finalizedHeight archive_v1_genesisHash archive_v1_hashByHeight
      archive_v1_header archive_v1_stopStorage archive_v1_storage archive_v1_storageDiff
      archive_v1_storageDiff_stopStorageDiff author_pendingExtrinsics author_submitAndWatchExtrinsic
      author_submitExtrinsic author_unwatchExtrinsic beefy_getFinalizedHead beefy_subscribeJustifications
      beefy_unsubscribeJustifications bitswap_v1_get chainHead_v1_body chainHead_v1_call chainHead_v1_continue
      chainHead_v1_follow chainHead_v1_header chainHead_v1_stopOperation chainHead_v1_storage chainHead_v1_unfollow
      chainHead_v1_unpin chainSpec_v1_chainName chainSpec_v1_genesisHash chainSpec_v1_properties chain_getBlock
      chain_getBlockHash chain_getFinalisedHead chain_getFinalizedHead chain_getHead chain_getHeader
      chain_getRuntimeVersion chain_subscribeAllHeads chain_subscribeFinalisedHeads chain_subscribeFinalizedHeads
      chain_subscribeNewHead chain_subscribeNewHeads chain_subscribeRuntimeVersion chain_unsubscribeAllHeads
      chain_unsubscribeFinalisedHeads chain_unsubscribeFinalizedHeads chain_unsubscribeNewHead
      chain_unsubscribeNewHeads chain_unsubscribeRuntimeVersion childstate_getKeys childstate_getKeysPaged
      childstate_getKeysPagedAt childstate_getStorage childstate_getStorageEntries childstate_getStorageHash
      childstate_getStorageSize grandpa_proveFinality grandpa_roundState grandpa_subscribeJustifications
      grandpa_unsubscribeJustifications mixnet_submitExtrinsic mmr_generateAncestryProof mmr_generateProof mmr_root
      mmr_verifyProof mmr_verifyProofStateless payment_queryFeeDetails payment_queryInfo rpc_methods state_call
      state_callAt state_getChildReadProof state_getKeys state_getKeysPaged state_getKeysPagedAt state_getMetadata
      state_getReadProof state_getRuntimeVersion state_getStorage state_getStorageAt state_getStorageHash
      state_getStorageHashAt state_getStorageSize state_getStorageSizeAt state_queryStorageAt
      state_subscribeRuntimeVersion state_subscribeStorage state_unsubscribeRuntimeVersion state_unsubscribeStorage
      statement_submit statement_subscribeStatement statement_unsubscribeStatement subscribe_newHead
      sync_state_genSyncSpec system_accountNextIndex system_chain system_chainType system_health
      system_localListenAddresses system_localPeerId system_name system_nodeRoles system_properties
      system_reservedPeers system_syncState system_version transactionWatch_v1_submitAndWatch
      transactionWatch_v1_unwatch transaction_v1_broadcast transaction_v1_stop unsubscribe_newHead`,
    refused: `
      account_nextIndex author_hasKey author_hasSessionKeys author_insertKey author_removeExtrinsic author_rotateKeys
      author_rotateKeysWithOwner babe_epochAuthorship dev_getBlockStats engine_createBlock engine_finalizeBlock
      offchain_localStorageClear offchain_localStorageGet offchain_localStorageSet state_getPairs state_queryStorage
      state_traceBlock state_trieMigrationStatus system_addLogFilter system_addReservedPeer system_dryRun
      system_dryRunAt system_peers system_removeReservedPeer system_resetLogFilter system_unstable_networkState`,
  },
};
