/** How real node software answers for what it lacks. In a text, `{n}` is the requested height and `{head}` the node's. */
import type { Outcome } from '../oracle/history.ts';

export type Data = 'state' | 'blocks' | 'logs' | 'transactions';
/** `short` returns the part of a range that the node has. */
export type Reaction = Outcome | 'short';

export interface Software {
  /** Only software of one network can serve the same chain. */
  readonly network: 'ethereum' | 'cosmos-evm' | 'filecoin' | 'solana' | 'cometbft';
  readonly sources: string;
  /** What the sources did not confirm. */
  readonly assumed: string;
  /** For a block above its head, by method or by the kind of data. The default is null. */
  readonly ahead: Readonly<Record<string, Reaction>>;
  /** For a block whose header it has but has not executed, it returns the state of its head. */
  readonly servesOlderState?: boolean;
  /** How many blocks it keeps unless it is an archive, and its answer for older ones. */
  readonly keeps: Partial<Record<Data, readonly [blocks: number, older: Reaction]>>;
  /** These methods always get this answer. */
  readonly disabled?: Readonly<Record<string, Outcome>>;
  /** Set if the chain has heights without a block. */
  readonly skipped?: Outcome;
  readonly maxRange?: readonly [blocks: number, longer: Outcome];
  /** For the client's own mistakes, where they differ from geth's. */
  readonly mistakes?: Partial<typeof GETH_MISTAKES>;
  /** `newHeads` has another hash than the block. */
  readonly hasOtherHeadHash?: boolean;
  /** `eth_estimateGas` without a block runs at `pending`. */
  readonly estimatesAtPending?: boolean;
}

export function refusal(code: number, message: string, data?: string): Outcome {
  return { error: { code, message, ...(data && { data }) } };
}

export const cometError = (data: string): Outcome => refusal(-32_603, 'Internal error', data);
const queryError = (code: number, log: string): Outcome => ({ result: { response: { code, log, codespace: 'sdk' } } });

export const NULL: Outcome = { result: null };
const PAST_HEAD = refusal(-32_602, 'block range extends beyond current head block');
const OUT_OF_RANGE = refusal(-32_019, 'block is out of range');
const BESU_NO_BLOCK = refusal(-32_000, 'Block not found');
const FUTURE_EPOCH = refusal(1, "requested a future epoch (beyond 'latest')");
const SDK_FUTURE = 'cannot query with height in the future; please provide a valid height: invalid height';
const SDK_PRUNED =
  'failed to load state at height {n}; version does not exist (latest height: {head}): invalid request';

export const GETH_MISTAKES = {
  malformed: refusal(-32_602, 'invalid argument 0: hex string without 0x prefix'),
  reversed: refusal(-32_602, 'invalid block range params'),
  topics: refusal(-32_000, 'exceed max topics'),
  jump: refusal(-32_000, 'invalid jump destination'),
  hash: refusal(-32_000, 'header for hash not found'),
};

const GETH: Software = {
  network: 'ethereum',
  sources: 'the tests of ethereum/execution-apis; eth/filters/api.go; TransactionHistory',
  assumed: 'the depth of state',
  ahead: { state: refusal(-32_000, 'header not found'), logs: PAST_HEAD },
  keeps: { state: [128, refusal(-32_000, 'historical state is not available')], transactions: [2_350_000, NULL] },
};

const ERIGON: Software = {
  network: 'ethereum',
  sources: 'erigontech/erigon#16042, #18912 and #19215; DefaultPruneDistance; ethereum/execution-apis#875',
  assumed: 'that one release of version 3 has all of these traits',
  ahead: { state: refusal(-32_000, 'block not found: {n}'), logs: PAST_HEAD },
  servesOlderState: true,
  keeps: {
    state: [262_144, refusal(-32_000, 'old data not available due to pruning')],
    logs: [262_144, 'short'],
    transactions: [262_144, NULL],
  },
};

const COMETBFT: Software = {
  network: 'cometbft',
  sources: "rpc/core/env.go and tx.go; the Cosmos SDK's baseapp/abci.go",
  assumed: 'the depths, and the codes of failed queries',
  ahead: {
    state: queryError(26, SDK_FUTURE),
    blocks: cometError('height {n} must be less than or equal to the current blockchain height {head}'),
    transactions: cometError('tx (7A) not found'),
  },
  keeps: {
    state: [362_880, queryError(18, SDK_PRUNED)],
    blocks: [362_880, cometError('height {n} is not available, lowest height is 344')],
  },
};

const software = {
  geth: GETH,
  reth: {
    network: 'ethereum',
    sources: 'paradigmxyz/reth#21122 and #27002; MINIMUM_PRUNING_DISTANCE; DEFAULT_MAX_BLOCKS_PER_FILTER',
    assumed: 'the errors for mistakes',
    ahead: { state: refusal(-32_001, 'block not found: {n}'), logs: PAST_HEAD },
    keeps: {
      state: [10_064, refusal(-32_603, 'state at block #{n} is pruned')],
      logs: [10_064, 'short'],
      transactions: [10_064, NULL],
    },
    maxRange: [100_000, refusal(-32_602, 'query exceeds max block range 100000')],
    mistakes: { malformed: refusal(-32_602, 'Invalid params'), jump: refusal(-32_003, 'EVM error: InvalidJump') },
  },
  erigon: ERIGON,
  'erigon-2': {
    ...ERIGON,
    sources: 'erigontech/erigon#7356',
    assumed: 'short ranges at the head, and that it prunes like version 3',
    ahead: { eth_call: { result: '0x' }, state: refusal(-32_000, 'block not found: {n}'), logs: 'short' },
    servesOlderState: false,
  },
  nethermind: {
    network: 'ethereum',
    sources: 'GetStateFailureResult in its RPC modules; its log finder; Reorganization.MaxDepth; execution-apis#875',
    assumed: 'the depths of logs and transactions, the code for old logs, and the text for a range past the head',
    ahead: { state: refusal(-32_001, '{n} could not be found'), logs: PAST_HEAD },
    keeps: {
      state: [64, refusal(-32_002, 'No state available for block {n}')],
      logs: [1_000_000, refusal(-32_001, 'Receipt not available for From block {n}.')],
      transactions: [2_350_000, NULL],
    },
  },
  besu: {
    network: 'ethereum',
    sources: 'AbstractBlockParameterOrBlockHashMethod, EthGetBalance, EthGetLogs and RpcErrorType',
    assumed: 'both limits, short ranges at the head, and that all old state is null, as a balance is',
    ahead: { state: BESU_NO_BLOCK, logs: 'short' },
    keeps: { state: [512, NULL] },
    maxRange: [5_000, refusal(-32_005, 'Requested range exceeds maximum RPC range limit')],
    mistakes: { malformed: refusal(-32_602, 'Invalid params'), hash: BESU_NO_BLOCK },
  },
  proxyd: {
    ...GETH,
    sources:
      'proxyd/backend.go; ethereum-optimism/infra#666 and #552: consensus mode since 4.25.1, here in front of geth',
    ahead: {
      eth_call: NULL,
      eth_getCode: { result: '0x' },
      eth_getStorageAt: { result: '0x'.padEnd(66, '0') },
      state: { result: '0x0' },
      logs: { result: [] },
    },
  },
  'proxyd-4.24': {
    ...GETH,
    sources: 'ErrBlockOutOfRange in proxyd/backend.go; ethereum-optimism/infra#666',
    ahead: { state: OUT_OF_RANGE, blocks: OUT_OF_RANGE, logs: OUT_OF_RANGE },
  },
  'cosmos-evm': {
    network: 'cosmos-evm',
    sources:
      "cosmos/evm#1214; zeta-chain/node#3050; filters.go; DefaultBlockRangeCap; the Cosmos SDK's baseapp/abci.go",
    assumed: 'the depth, and estimates at pending',
    ahead: { state: refusal(-32_000, SDK_FUTURE), logs: refusal(-32_000, 'invalid block range params') },
    keeps: { state: [362_880, refusal(-32_000, SDK_PRUNED)] },
    maxRange: [10_000, refusal(-32_000, 'maximum [from, to] blocks distance: 10000')],
    hasOtherHeadHash: true,
    estimatesAtPending: true,
  },
  lotus: {
    network: 'filecoin',
    sources: 'node/impl/eth/tipsetresolver.go; MaxFilterHeightRange',
    assumed: 'short ranges at the head, the error for a long range in later versions, and that it keeps everything',
    ahead: { state: FUTURE_EPOCH, blocks: FUTURE_EPOCH, logs: 'short' },
    keeps: {},
    skipped: refusal(12, 'requested epoch was a null round ({n})'),
    maxRange: [2_880, refusal(1, 'invalid epoch range: range between to and from blocks is too large (maximum: 2880)')],
  },
  agave: {
    network: 'solana',
    sources: 'rpc-client-api/src/custom_error.rs',
    assumed: 'the depths',
    ahead: { blocks: refusal(-32_004, 'Block not available for slot {n}') },
    keeps: {
      blocks: [432_000, refusal(-32_001, 'Block {n} cleaned up, does not exist on node. First available block: 344')],
      transactions: [432_000, NULL],
    },
    skipped: refusal(-32_009, 'Slot {n} was skipped, or missing in long-term storage'),
  },
  cometbft: COMETBFT,
  'cometbft-no-index': {
    ...COMETBFT,
    disabled: {
      tx: cometError('transaction indexing is disabled'),
      block_results: cometError('node is not persisting finalize block responses'),
    },
  },
} satisfies Record<string, Software>;

export type SoftwareName = keyof typeof software;
export const SOFTWARE: Readonly<Record<SoftwareName, Software>> = software;
export const SOFTWARE_NAMES = Object.keys(SOFTWARE) as SoftwareName[];
