import type { ErrorKind } from '../error-kind.ts';

type Sample = readonly [kind: ErrorKind, method: string, code: number, ...texts: string[]];

/** Error texts of real software, with sample values. Each comment names where most of them are defined. */
export const NODE_ERRORS: Readonly<Record<string, readonly Sample[]>> = {
  // core/vm/errors.go, core/error.go, eth/filters/, eth/api_backend.go, internal/ethapi/
  geth: [
    ['call', 'eth_call', -32_000, 'invalid jump destination', 'stack underflow (0 <=> 1)', 'write protection'],
    ['call', 'eth_call', -32_000, 'stack limit reached 1024 (1023)', 'max call depth exceeded', 'gas uint64 overflow'],
    ['call', 'eth_call', -32_000, 'return data out of bounds', 'contract address collision', 'sender not an eoa'],
    ['call', 'eth_call', -32_000, 'max initcode size exceeded', 'invalid code: must not begin with 0xef'],
    ['call', 'eth_call', -32_000, 'max fee per gas less than block base fee', 'nonce has max value'],
    ['call', 'eth_call', -32_000, 'max priority fee per gas higher than max fee per gas'],
    ['invalid', 'eth_call', -32_000, 'both gasPrice and (maxFeePerGas or maxPriorityFeePerGas) specified'],
    ['invalid', 'eth_call', -32_000, "chainId does not match node's (have=1, want=5)"],
    ['invalid', 'eth_fillTransaction', -32_000, 'maxFeePerGas (0x1) < maxPriorityFeePerGas (0x2)'],
    ['invalid', 'eth_getLogs', -32_000, 'invalid block range params', 'exceed max topics', 'negative block number'],
    ['invalid', 'eth_getLogs', -32_000, 'exceed max addresses or topics per search position'],
    ['invalid', 'eth_getLogs', -32_602, "can't specify fromBlock/toBlock with blockHash", 'non-array args'],
    ['invalid', 'eth_getStorageAt', -32_602, 'invalid hex in storage key: "0xasdf"'],
    ['invalid', 'eth_getStorageValues', -32_602, 'empty request'],
    ['invalid', 'eth_simulateV1', -38_020, 'block numbers must be in order: 144 <= 154'],
    ['invalid', 'debug_traceBlockByNumber', -32_000, 'genesis is not traceable'],
    ['no-block', 'eth_call', -32_000, 'header for hash not found', 'block #5 not found', 'safe block not found'],
    ['no-block', 'eth_feeHistory', -32_000, 'request beyond head block: requested 6, head 5'],
    ['pruned', 'eth_call', -32_000, 'historical state is not available', 'header found, but block body is missing'],
    ['range', 'eth_getLogs', -32_602, 'exceed maximum block range 1000'],
    ['unknown', 'eth_call', -32_000, 'execution aborted (timeout = 5s)', 'hash is not currently canonical'],
  ],
  // crates/rpc/rpc-eth-types/src/error/
  reth: [
    ['call', 'eth_call', -32_003, 'EVM error: InvalidJump', 'sender is not an EOA'],
    ['call', 'eth_call', -32_003, 'out of memory: memory limit exceeded during memory expansion'],
    ['invalid', 'eth_getLogs', -32_602, 'invalid block range'],
    ['invalid', 'eth_feeHistory', -32_602, 'invalid reward percentiles'],
    ['invalid', 'debug_traceCall', -32_602, 'invalid tracer config', "account 0x1 has both 'state' and 'stateDiff'"],
    ['no-block', 'trace_filter', -32_001, 'block not found: 0x5', 'header range not found, start block 5, end block 6'],
    ['pruned', 'eth_getProof', -32_602, 'distance to target block exceeds maximum proof window'],
    ['unsupported', 'eth_coinbase', -32_603, 'unimplemented'],
    ['unknown', 'eth_call', -32_603, 'internal blocking task error', 'Revm error: database'],
  ],
  // rpc/jsonrpc/eth_receipts.go, rpc/rpchelper/
  erigon: [
    ['invalid', 'eth_getLogs', -32_602, 'query exceeds the maximum of 1000 addresses or topics per search position'],
    ['no-block', 'eth_getLogs', -32_000, 'begin (6) > latest (5)', 'block not found 11185311'],
    ['no-block', 'eth_getLogs', -32_000, 'requested block range [5, 6] is beyond latest executed block 5'],
    ['no-block', 'eth_call', -32_000, 'block 6 is not executed (last executed: 5)'],
    ['pruned', 'eth_getLogs', -32_000, 'seek with txNum=1 but data before txNum=2 is not available'],
    ['pruned', 'eth_getLogs', -32_000, 'old data not available due to pruning: from tx: 1, min tx: 2'],
    ['range', 'eth_getLogs', -32_602, 'query block range exceeds server limit, narrow your filter: 1000'],
    ['range', 'eth_getLogs', -32_602, 'query returns too many logs, narrow your filter: 20000'],
    ['syncing', 'eth_getLogs', -32_000, 'node is still initializing'],
  ],
  // Nethermind.JsonRpc/Modules/
  nethermind: [
    ['invalid', 'trace_filter', -32_000, 'From block number: 6 is greater than to block number 5'],
    ['no-block', 'trace_block', -32_001, '5 could not be found', 'Block 0xab could not be found'],
    ['pruned', 'eth_getLogs', -32_001, "Receipt not available for 'From' block '5'."],
    ['pruned', 'trace_block', 4_444, 'Block 5 pruned history unavailable'],
    ['syncing', 'eth_call', -32_603, 'Incorrect head block'],
  ],
  // ethereum/api/…/jsonrpc/internal/response/RpcErrorType.java
  besu: [
    ['call', 'eth_sendRawTransaction', -32_005, 'Transaction gas limit exceeds block gas limit'],
    ['call', 'eth_sendRawTransaction', -32_005, 'Transaction gas limit cap exceeded'],
    ['call', 'eth_call', -32_003, 'Intrinsic gas exceeds gas limit'],
    ['call', 'eth_call', -32_004, 'Upfront gas cost exceeds account balance'],
    ['call', 'eth_call', -32_009, 'Gas price below current base fee'],
    ['invalid', 'eth_getLogs', -32_005, 'Filter address count exceeds limit'],
    ['no-block', 'eth_call', -32_000, 'Block not found'],
    ['no-block', 'eth_getBlockByNumber', -39_001, 'Unknown block'],
    ['pruned', 'eth_call', -32_000, 'World state unavailable'],
    ['quota', 'eth_subscribe', -32_005, 'Maximum number of active subscriptions exceeded'],
    ['range', 'eth_getLogs', -32_005, 'Requested range exceeds maximum RPC range limit'],
    ['syncing', 'eth_sendRawTransaction', -32_008, 'Initial sync is still in progress'],
    [
      'syncing',
      'eth_sendRawTransaction',
      -32_002,
      'Transaction pool not enabled. (Either txpool explicitly disabled, or node not yet in sync).',
    ],
    ['unsupported', 'trace_block', -32_604, 'Method not enabled'],
    ['unknown', 'eth_call', -32_603, 'Timeout expired'],
  ],
  // proxyd/backend.go
  proxyd: [
    ['invalid', 'eth_call', -32_700, 'parse error'],
    ['no-block', 'eth_getLogs', -32_019, 'block is out of range'],
    ['quota', 'eth_call', -32_012, 'backend is over capacity'],
    ['quota', 'eth_call', -32_016, 'over rate limit'],
    ['range', 'eth_getLogs', -32_020, 'backend response too large'],
    ['syncing', 'eth_call', -32_010, 'backend offline'],
    ['syncing', 'eth_call', -32_011, 'no backend is currently healthy to serve traffic'],
    ['unsupported', 'trace_block', -32_601, 'rpc method is not whitelisted'],
    ['unknown', 'eth_call', -32_015, 'gateway timeout'],
  ],
  // rpc/namespaces/ethereum/, and baseapp/abci.go of the Cosmos SDK
  'Cosmos EVM': [
    ['no-block', 'eth_call', -32_000, 'invalid height: cannot query with height in the future'],
    ['pruned', 'eth_call', -32_000, 'failed to load state at height 5; version does not exist (latest height: 9)'],
    ['range', 'eth_getLogs', -32_000, 'maximum [from, to] blocks distance: 10000'],
    ['syncing', 'eth_call', -32_000, 'evmd is not ready; please wait for first block'],
  ],
  // api/api_errors.go, gateway/
  lotus: [
    ['call', 'eth_call', 3, 'message execution failed (exit=[34], vm error=[])'],
    ['no-block', 'eth_getBlockByNumber', 1, "requested a future epoch (beyond 'latest')"],
    ['pruned', 'eth_getLogs', 1, 'bad tipset height: lookbacks of more than 24h0m0s are disallowed'],
    ['range', 'eth_getLogs', -32_005, 'block range exceeds maximum of 2880 (got 3000)'],
    ['skipped', 'eth_getBlockByNumber', 12, 'requested epoch was a null round (5)'],
    ['syncing', 'eth_call', -32_002, 'timed out resolving epoch 5: node is still indexing chain heights'],
  ],
  // Bitcoin Core's src/rpc/server.cpp, and btcd's rpcserver.go
  bitcoin: [
    ['syncing', 'sendrawtransaction', -28, 'Loading block index…'],
    ['syncing', 'getblockcount', -28, 'Verifying blocks…'],
    ['syncing', 'getblocktemplate', -10, 'Bitcoin is downloading blocks...'],
    ['unsupported', 'getblockchaininfo', -32_603, 'limited user not authorized for this method'],
  ],
  // rpc-client-api/src/custom_error.rs
  solana: [
    ['call', 'sendTransaction', -32_002, 'Transaction simulation failed: Blockhash not found'],
    ['invalid', 'simulateTransaction', -32_003, 'Transaction signature verification failure'],
    ['invalid', 'getBlock', -32_015, 'Transaction version (0) is not supported by the requesting client.'],
    ['no-block', 'getBlock', -32_014, 'Block status not yet available for slot 5'],
    ['no-block', 'getSlot', -32_016, 'Minimum context slot has not been reached'],
    ['pruned', 'getBlock', -32_001, 'Block 5 cleaned up, does not exist on node. First available block: 9'],
    ['pruned', 'getTransaction', -32_011, 'Transaction history is not available from this node'],
    ['unsupported', 'getProgramAccounts', -32_010, 'this RPC method unavailable for key'],
    ['unknown', 'getBlock', -32_007, 'Slot 5 was skipped, or missing due to ledger jump to recent snapshot'],
    ['unknown', 'getBlock', -32_009, 'Slot 5 was skipped, or missing in long-term storage'],
    ['unknown', 'getBlock', -32_019, 'Failed to query long-term storage; please try again'],
  ],
  // rpc/core/, state/errors.go. The text is the `data` of "Internal error".
  cometbft: [
    ['invalid', 'block', -32_603, 'height must be greater than 0, but got 0'],
    ['invalid', 'tx_search', -32_603, 'expected order_by to be either `asc` or `desc` or empty'],
    ['no-block', 'block', -32_603, 'height 6 must be less than or equal to the current blockchain height 5'],
    ['pruned', 'block', -32_603, 'height 5 is not available, lowest height is 9'],
    ['pruned', 'block_results', -32_603, 'node is not persisting finalize block responses'],
    ['pruned', 'block_results', -32_603, 'could not find results for height #5'],
    ['unsupported', 'tx', -32_603, 'transaction indexing is disabled', 'block indexing is disabled'],
    ['unknown', 'tx', -32_603, 'tx (AB) not found'],
  ],
};
