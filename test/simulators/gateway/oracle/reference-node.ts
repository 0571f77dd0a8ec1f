/** What a correct Ethereum node answers. The oracle compares answers with it, and backends add their faults to it. */
import { type Block, type BlockTree, findBlockIn, hex, lastFilled, leadsTo } from './block-tree.ts';
import type { Call, Outcome } from './history.ts';

export const CHAIN_ID = 1337;
/** The transactions of a block alternate between them. */
export const CONTRACTS = [`0x${'a'.repeat(40)}`, `0x${'c'.repeat(40)}`] as const;
export const REVERTING_CONTRACT = `0x${'d'.repeat(40)}`;
/** Some clients write a number like this for `latest`. */
export const FAR_BLOCK = '0xffffffff';
/** The blocks that a pruned node keeps below its head. */
export const KEPT_BLOCKS = 128;

export interface NodeState {
  readonly tree: BlockTree;
  readonly head: Block;
  readonly isPruned?: boolean;
  /** It still finds a replaced block by its hash. */
  readonly keepsReplaced?: boolean;
  /** If set, it has receipts for the block that is being built, with this as the block's hash. */
  readonly unsealedHash?: string | undefined;
  /** It does not have the logs of its head yet. */
  readonly isIndexing?: boolean;
  /** It returns the logs that it has for blocks that it lacks. No correct node does. */
  readonly truncates?: boolean;
}

export interface LogQuery {
  readonly fromBlock?: string;
  readonly toBlock?: string;
  readonly blockHash?: string;
  readonly address?: string | undefined;
}

export type Log = ReturnType<typeof logsOf>[number];
/** Why a node cannot answer. */
export type Lack = 'no-block' | 'pruned' | 'no-method';
type Method = (node: NodeState, params: readonly unknown[]) => Outcome | Lack;

const METHODS: Readonly<Record<string, Method>> = {
  eth_chainId: () => ({ result: hex(CHAIN_ID) }),
  eth_blockNumber: ({ head }) => ({ result: hex(head.number) }),
  eth_getBlockByNumber: blockMethod(bodyOf),
  eth_getBlockByHash: blockMethod(bodyOf),
  eth_getBlockReceipts: blockMethod((block) => block.transactions.map((_, i) => transactionOf(block, i))),
  eth_getTransactionByBlockNumberAndIndex: blockMethod((block, index) => transactionOf(block, Number(index))),
  eth_getTransactionByHash: findTransaction,
  eth_getTransactionReceipt: findTransaction,
  eth_getBalance: stateMethod(1),
  eth_getTransactionCount: stateMethod(1),
  eth_getStorageAt: stateMethod(2),
  eth_call: stateMethod(1),
  eth_getLogs: findLogs,
  trace_filter: findLogs,
};

export function answerAt(node: NodeState, { method, params }: Call): Outcome | Lack {
  return METHODS[method]?.(node, params) ?? 'no-method';
}

export function headerOf({ number, hash, branch }: Block) {
  return {
    number: hex(number),
    hash,
    parentHash: branch[lastFilled(branch, number - 1)]?.hash ?? '0x'.padEnd(66, '0'),
  };
}

export function logsOf({ number, hash, transactions }: Block, address?: string) {
  const logs = transactions.map((_, i) => ({
    address: CONTRACTS[i % CONTRACTS.length]!,
    blockNumber: hex(number),
    blockHash: hash,
    logIndex: hex(i),
    removed: false,
  }));
  return address === undefined ? logs : logs.filter((log) => log.address === address);
}

export function numberOf(node: NodeState, name = 'latest'): number {
  if (name === 'latest' || name === 'pending') return node.head.number;
  if (name === 'safe' || name === 'finalized') return node.head[name];
  return name === 'earliest' ? lowestOf(node) : Number(name);
}

function lowestOf({ head, isPruned }: NodeState): number {
  return isPruned ? Math.max(0, head.number - KEPT_BLOCKS) : 0;
}

/** @param parameter a tag, a number, a hash, or the object of EIP-1898 */
function findBlock(node: NodeState, parameter: unknown): Block | Lack {
  const { tree, head } = node;
  const name = String(parameter instanceof Object ? Object.values(parameter)[0] : (parameter ?? 'latest'));
  const isHash = name.length === head.hash.length;
  const block = isHash ? findBlockIn(tree, name) : head.branch[numberOf(node, name)];
  if (block === undefined || block.id > head.id || !(node.keepsReplaced || leadsTo(block, head))) return 'no-block';
  return block.number < lowestOf(node) ? 'pruned' : block;
}

function blockMethod(read: (block: Block, argument: unknown) => unknown): Method {
  return (node, [name, argument]) => {
    const block = findBlock(node, name);
    return { result: typeof block === 'string' ? null : read(block, argument) };
  };
}

/** A value consists of the beginning of its block's hash, and the end of its account's address. */
function stateMethod(blockPosition: number): Method {
  return (node, params) => {
    const block = findBlock(node, params[blockPosition]);
    if (typeof block === 'string') return block;
    const account = typeof params[0] === 'string' ? params[0] : (params[0] as { to: string }).to;
    const data = block.hash.slice(0, 12) + account.slice(-6);
    return account === REVERTING_CONTRACT
      ? { error: { code: 3, message: 'execution reverted', data } }
      : { result: data };
  };
}

function bodyOf(block: Block) {
  return { ...headerOf(block), transactions: block.transactions };
}

function transactionOf({ number, hash, transactions }: Block, index: number) {
  const transactionHash = transactions[index];
  return transactionHash === undefined ? null : { transactionHash, blockNumber: hex(number), blockHash: hash };
}

function findTransaction(node: NodeState, params: readonly unknown[]): Outcome {
  const { tree, head, unsealedHash } = node;
  const transactionHash = String(params[0]);
  const blocks = tree.inclusions.get(transactionHash);
  const block = blocks?.find((one) => leadsTo(one, head));
  if (block !== undefined && block.number >= lowestOf(node))
    return { result: transactionOf(block, block.transactions.indexOf(transactionHash)) };
  if (block !== undefined || blocks === undefined || unsealedHash === undefined) return { result: null };
  return { result: { transactionHash, blockNumber: hex(head.number + 1), blockHash: unsealedHash } };
}

function findLogs(node: NodeState, params: readonly unknown[]): Outcome | Lack {
  const query = params[0] as LogQuery;
  const blocks = findRange(node, query);
  if (typeof blocks === 'string') return blocks === 'no-block' && node.truncates ? { result: [] } : blocks;
  const indexed = node.isIndexing ? blocks.filter((block) => block !== node.head) : blocks;
  return { result: indexed.flatMap((block) => logsOf(block, query.address)) };
}

function findRange(node: NodeState, { fromBlock, toBlock, blockHash }: LogQuery): readonly Block[] | Lack {
  if (blockHash !== undefined) {
    const block = findBlock(node, blockHash);
    return typeof block === 'string' ? block : [block];
  }
  const { head } = node;
  const [first, last] = [numberOf(node, fromBlock), toBlock === FAR_BLOCK ? head.number : numberOf(node, toBlock)];
  if (first < lowestOf(node)) return 'pruned';
  if (last > head.number && !node.truncates) return 'no-block';
  return head.branch.slice(first, Math.min(last, head.number) + 1);
}
