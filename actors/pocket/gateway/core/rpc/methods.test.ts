import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRpcBody } from '#actors/pocket/relay/wire/json-rpc.ts';
import { findMethodAccess } from '#actors/pocket/relay/wire/known-methods.ts';
import { words } from '#actors/pocket/relay/wire/name-patterns.ts';
import { findNamedBlock } from './methods.ts';

/** The less common methods of each node. `writes` change it, sign with its keys, or use its files or a filter. */
const NODES = {
  geth: {
    reads: `eth_baseFee eth_capabilities eth_config eth_fillTransaction eth_getStorageValues eth_pendingTransactions
      rpc_modules txpool_contentFrom txpool_status debug_accountRange debug_dumpBlock debug_executionWitness
      debug_getBadBlocks debug_getModifiedAccountsByHash debug_intermediateRoots debug_preimage debug_traceBadBlock`,
    writes: `eth_resend eth_sendRawTransactionSync eth_sign eth_signTransaction debug_chaindbCompact debug_clearTxpool
      debug_setHead debug_standardTraceBlockToFile debug_traceBlockFromFile debug_traceChain testing_buildBlockV1`,
  },
  reth: {
    reads: `eth_callMany eth_getAccount eth_getTransactionBySenderAndNonce debug_traceCallMany ots_getApiLevel
      ots_getBlockDetails ots_getContractCreator ots_hasCode ots_searchTransactionsBefore ots_traceTransaction`,
    writes: 'eth_signTypedData eth_submitHashrate eth_submitWork',
  },
  erigon: {
    reads: `erigon_blockNumber erigon_forks erigon_getBlockByTimestamp erigon_getLatestLogs erigon_getLogs
      eth_callBundle debug_accountAt trace_rawTransaction bor_getSnapshot`,
    writes: 'db_putString',
  },
  nethermind: { reads: 'proof_call proof_getProofWithMeta proof_getTransactionReceipt', writes: 'eth_sendTransaction' },
  proxyd: { reads: 'consensus_getReceipts proxyd_healthz', writes: 'eth_sendRawTransaction' },
  'Cosmos EVM': { reads: 'eth_coinbase eth_getPendingTransactions eth_getTransactionLogs', writes: 'eth_resend' },
  besu: { reads: 'linea_estimateGas', writes: 'eth_sendRawTransaction' },
  nitro: {
    reads: 'arbtrace_block arbtrace_callMany arbtrace_replayTransaction',
    writes: 'eth_sendRawTransactionConditional',
  },
  zksync: {
    reads: 'zks_L1BatchNumber zks_L1ChainId zks_estimateFee zks_estimateGasL1ToL2 zks_getBlockDetails zks_getProof',
    writes: 'zks_sendRawTransactionWithDetailedOutput',
  },
  'ERC-4337 bundler': {
    reads:
      'eth_estimateUserOperationGas eth_getUserOperationByHash eth_getUserOperationReceipt eth_supportedEntryPoints',
    writes: 'eth_sendUserOperation',
  },
  lotus: {
    reads: `eth_getMessageCidByTransactionHash eth_getTransactionHashByCid Filecoin.ChainGetTipSet Filecoin.ChainHead
      Filecoin.EthCall Filecoin.GasEstimateMessageGas Filecoin.StateGetActor Filecoin.WalletBalance`,
    writes: 'Filecoin.ChainNotify Filecoin.ChainPutObj Filecoin.EthGetFilterChanges Filecoin.MpoolPush',
  },
  solana: {
    reads: 'getBlock getHighestSnapshotSlot getMaxRetransmitSlot getMaxShredInsertSlot getStakeMinimumDelegation',
    writes: 'requestAirdrop sendTransaction',
  },
  cometbft: {
    reads: 'check_tx dump_consensus_state genesis_chunked header_by_hash num_unconfirmed_txs',
    writes: 'broadcast_evidence broadcast_tx_commit dial_peers subscribe unsafe_flush_mempool',
  },
};

test("the table knows each node's reads, and none of its writes", () => {
  for (const { reads, writes } of Object.values(NODES))
    assert.deepEqual(
      words(`${reads} ${writes}`).filter((name) => findMethodAccess(name) === 'reads'),
      words(reads),
    );
});

test('the table finds the block among the params', () => {
  const samples = {
    eth_getStorageValues: [{ '0x1': ['0x2'] }, '0x5'],
    debug_accountRange: ['0x5', '0x', 10],
    erigon_getLogs: [{ fromBlock: '0x1', toBlock: '0x5' }],
    ots_getBlockTransactions: [5, 0, 10],
    ots_hasCode: ['0x1', '0x5'],
    proof_call: [{}, '0x5'],
  };
  for (const [method, params] of Object.entries(samples))
    assert.equal(findNamedBlock(parseRpcBody(Buffer.from(JSON.stringify({ method, params }))).calls[0]!), 5n, method);
});
