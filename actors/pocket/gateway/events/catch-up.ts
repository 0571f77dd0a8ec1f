import { outlineJson } from '#actors/pocket/relay/wire/json-outline.ts';
import { type JsonObject, splitJson } from '#actors/pocket/relay/wire/json-text.ts';
import { max, min } from '#chain/encoding/bigint.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { type BlockId, parseBlockId, parseBlockNumber } from '../core/rpc/block-number.ts';
import { classifyError } from '../core/rpc/error-kind.ts';
import { withMembers } from '../core/rpc/rpc-exchange.ts';
import { gatewayError } from '../errors.ts';
import { type Connect, type RpcClient, readAtOneBackend, SERVICE_ERROR } from '../rpc-client.ts';
import { REORG_DEPTH } from '../tracker/core/backend-view.ts';
import { type Block, changedBlocks, ensureUnchanged, fetchBlock, fetchNeighbours, findBlock } from './blocks.ts';
import { mayHaveLogs } from './core/bloom.ts';
import { type Anchor, EventHistory, isChild } from './core/event-history.ts';
import { type Log, parseLog } from './core/log.ts';
import { fetchLogPages } from './log-pages.ts';

/** Finds what has happened on an Ethereum chain since a history's tip. A failed step loses no event. */

/** The most new blocks that one step covers, and the size of logs after which it ends. */
const MAX_LOG_BLOCKS = 1_000n;
const MAX_HEADERS = 32n;
const MAX_STEP_BYTES = 8 * 2 ** 20;
/** No log is shorter, so a list with more elements than its length allows has an invalid one among the first. */
const MIN_LOG_LENGTH = 32;
/** A new history loads the logs of this many blocks, in order to withdraw them. Many backends forget replaced blocks. */
const EARLIER_BLOCKS = 8n;
/** Still earlier blocks take three calls each, one after another, while events wait. */
const MAX_TRACED_BLOCKS = 12n;
/** What a block has in addition to the header that `newHeads` reports. */
const NO_BODY = { transactions: undefined, uncles: undefined, withdrawals: undefined };

/** The events of a filter or a subscription. For logs, it is the argument of `eth_getLogs`. */
export type Topic = 'hashes' | 'headers' | JsonObject;

export interface Step {
  /** Source texts. After a reorganization, logs start with those that it removed, marked `removed: true`. */
  readonly events: readonly string[];
  /** The backend's latest block. The history's tip is lower if a step remains, and higher if the backend is behind. */
  readonly head: bigint;
}

/** Starts at the latest block. A client may have loaded the blocks before it, so they count as delivered. */
export function startHistory(connect: Connect, topic: Topic, maxKeptBytes: () => number): Promise<EventHistory> {
  return readAtOneBackend(connect, async (rpc) => {
    const head = await fetchBlock(rpc, 'latest');
    try {
      const history = await loadEarlier(rpc, topic, head, maxKeptBytes);
      if (history.tip.number === head.number) return history;
    } catch (error) {
      if (!(error instanceof CodedError) || isUnserved(error)) throw error;
    }
    // A reorganization of earlier blocks then depends on a backend that keeps them.
    return new EventHistory([head], maxKeptBytes);
  });
}

/** True if `startHistory` has failed because the backends do not serve the calls that a catch-up needs. */
export function isUnserved(error: unknown): boolean {
  const { code, data } = toErrorRecord(error);
  return code === SERVICE_ERROR ? classifyError(null, data.error) === 'unsupported' : code === 'GATEWAY_METHOD_DENIED';
}

/** True if `catchUp` has failed because a reorganization is too deep to trace, which no later try can change. */
export function isTooDeep(error: unknown): boolean {
  return toErrorRecord(error).data.isTooDeep === true;
}

/** Advances the history by one step. @throws GATEWAY_EVENTS_LOST, and the errors of `RpcClient.call` */
export function catchUp(connect: Connect, history: EventHistory, topic: Topic): Promise<Step> {
  return readAtOneBackend(connect, async (rpc) => {
    const head = await fetchBlock(rpc, 'latest');
    if (head.number < history.tip.number - REORG_DEPTH)
      throw gatewayError('GATEWAY_EVENTS_LOST', 'The chain is far behind the delivered events.');
    const isBehind = head.number < history.tip.number && (history.hashAt(head.number) ?? head.hash) === head.hash;
    if (isBehind || history.isCompleteAt(head)) return { events: [], head: head.number };
    const base = await findBase(rpc, history, head);
    const events = await (typeof topic === 'string'
      ? stepBlocks(rpc, history, topic, base, head)
      : stepLogs(rpc, history, topic, base, head));
    return { events, head: head.number };
  });
}

async function loadEarlier(
  rpc: RpcClient,
  topic: Topic,
  head: Block,
  maxKeptBytes: () => number,
): Promise<EventHistory> {
  const { below } = await fetchNeighbours(
    rpc,
    max(0n, head.number - (typeof topic === 'string' ? 2n : EARLIER_BLOCKS)),
  );
  if (typeof topic === 'string') return new EventHistory([below, head], maxKeptBytes);
  const history = new EventHistory([below], maxKeptBytes);
  await stepLogs(rpc, history, topic, below.number, head);
  if (history.closed < head.number && mayHaveLogs(outlineJson(head.text), topic)) history.unread = head;
  return history;
}

/** Returns the last block that the history and the backend's chain have in common. */
async function findBase(rpc: RpcClient, history: EventHistory, head: Block): Promise<bigint> {
  const deepest = max(-1n, history.tip.number - REORG_DEPTH);
  const isKept = async ({ number, hash }: Anchor): Promise<boolean> => {
    if (number <= deepest) return true;
    if (number >= head.number) return number === head.number && hash === head.hash;
    if (hash === head.parentHash) return true;
    if (number === head.number - 1n && head.parentHash !== null) return false;
    // Behind a load balancer, another node may still be on the replaced branch.
    return hash === (await fetchNeighbours(rpc, number, head)).below.hash;
  };
  // An exponential search, because most reorganizations are shallow.
  const { anchors } = history;
  let [low, high] = [0, anchors.length];
  while (low < high) {
    const middle = Math.min(2 * low, (low + high) >> 1);
    if (await isKept(anchors[middle]!)) high = middle;
    else low = middle + 1;
  }
  if (low < anchors.length) return max(deepest, anchors[low]!.number);
  // The branches part before the history begins. Only the replaced blocks themselves tell where.
  for (let oldest = anchors.at(-1)!; ;) {
    const hash = await fetchHashBelow(rpc, oldest);
    if (hash === null || oldest.number <= history.floor.number - MAX_TRACED_BLOCKS)
      return min(oldest.number, head.number) - 1n;
    oldest = history.extendBack(hash);
    if (await isKept(oldest)) return oldest.number;
  }
}

/** The hash for the height below an anchor, or null if the backend has forgotten that branch. */
async function fetchHashBelow(rpc: RpcClient, { number, hash }: Anchor): Promise<string | null> {
  const block = parseBlockId(await rpc.call('eth_getBlockByHash', [hash, false]).catch(ignoreAbsence));
  if (block === null) return null;
  return block.number < number ? hash : block.parentHash;
}

async function stepBlocks(
  rpc: RpcClient,
  history: EventHistory,
  topic: 'hashes' | 'headers',
  base: bigint,
  head: Block,
): Promise<string[]> {
  const hash = history.hashAt(base);
  const blocks = hash === head.parentHash ? [head] : await fetchBlocksAfter(rpc, base, head);
  const parents = [hash === undefined ? undefined : { number: base, hash }, ...blocks];
  const isLinked = blocks.every((block, i) => parents[i] === undefined || isChild(block, parents[i]));
  if (!isLinked) throw changedBlocks();
  if (blocks.at(-1) !== head) await ensureUnchanged(rpc, head);
  const added = blocks.filter(({ number, hash }) => history.hashAt(number) !== hash);
  for (const [i, block] of blocks.entries()) history.addAnchor(block, blocks[i - 1]?.number ?? base);
  return added.map(({ hash, text }) => (topic === 'hashes' ? `"${hash}"` : withMembers(text, NO_BODY)));
}

/** The first block is the next one after `base`. The caller must check that the others leave none out. */
async function fetchBlocksAfter(rpc: RpcClient, base: bigint, head: Block): Promise<Block[]> {
  const numbers = Array.from({ length: Number(min(head.number - base, MAX_HEADERS)) }, (_, i) => base + BigInt(i + 1));
  const [first, ...others] = await Promise.all(
    numbers.map(async (number, i) => {
      if (number === head.number) return head;
      return i === 0 ? (await fetchNeighbours(rpc, number)).above : findBlock(rpc, number);
    }),
  );
  if (first === undefined) return [];
  return [first, ...others.filter((block): block is Block => block !== undefined && block.number > first.number)];
}

async function stepLogs(
  rpc: RpcClient,
  history: EventHistory,
  filter: JsonObject,
  fork: bigint,
  head: Block,
): Promise<string[]> {
  const { tip, unread } = history;
  const base = min(fork, history.closed);
  const target = min(head.number, tip.number + MAX_LOG_BLOCKS);
  const { logs, last } = await fetchLogs(rpc, filter, base + 1n, target, head);
  const end = last === head.number ? head : await fetchAnchor(rpc, last);
  await ensureLogsOf(rpc, filter, end, logs);
  // Without logs from another branch, the next step finds and repairs any change.
  const isConsistent = end === head && (logs.length === 0 || logs.at(-1)!.hash === head.hash);
  if (!isConsistent) await ensureUnchanged(rpc, head);
  const lastReplaced = end === head ? max(last, tip.number) : last;
  const fetchReplaced = async ({ number, hash: blockHash }: Anchor): Promise<Log[]> => {
    const range = clampRange(filter, number, number);
    if (range.first > range.last) return [];
    const replaced = await fetchBlockLogs(rpc, filter, blockHash);
    if (replaced === undefined) throw unknownLogs();
    return replaced.filter((log) => log.hash === blockHash && log.number === number);
  };
  // The client may also have logs from before the history begins.
  if (base < history.floor.number && history.hashAt(base) === undefined)
    throw unknownLogs(base < history.floor.number - MAX_TRACED_BLOCKS);
  if (unread !== undefined && unread.number > fork) history.adopt(await fetchReplaced(unread));
  while (history.floor.number > base) {
    const number = history.floor.number - 1n;
    history.adopt(await fetchReplaced(history.floor));
    history.floor = { number, hash: history.hashAt(number)! };
  }
  for (const block of history.findUnreportable(base, lastReplaced, logs, end)) {
    const replaced = await fetchReplaced(block);
    if (replaced.length === 0) throw unknownLogs();
    history.restore(block.hash, replaced);
  }
  return history.replaceLogs(base, lastReplaced, end, logs);
}

/** A step may end at a height without a block. */
async function fetchAnchor(rpc: RpcClient, number: bigint): Promise<BlockId> {
  const { below } = await fetchNeighbours(rpc, number);
  return below.number === number ? below : { number, hash: below.hash, parentHash: null };
}

/** Throws if logs at the block's height are of another branch. Some nodes give a block another hash in its logs. */
async function ensureLogsOf(rpc: RpcClient, filter: JsonObject, block: Anchor, logs: readonly Log[]): Promise<void> {
  const others = logs.filter(({ number, hash }) => number === block.number && hash !== block.hash);
  if (others.length === 0) return;
  const [own] = (await fetchBlockLogs(rpc, filter, block.hash)) ?? [];
  if (others.some(({ hash }) => hash !== own?.hash)) throw changedBlocks();
}

/** Returns undefined if the backend does not know the block. */
async function fetchBlockLogs(
  rpc: RpcClient,
  { address, topics }: JsonObject,
  blockHash: string,
): Promise<Log[] | undefined> {
  const text = await rpc.callForText('eth_getLogs', [{ address, topics, blockHash }]).catch(ignoreAbsence);
  if (text !== 'null') return text?.startsWith('[') ? parseLogs(text) : undefined;
  // A null stands for no logs at some nodes, and for an unknown block at others.
  return (await rpc.call('eth_getBlockByHash', [blockHash, false]).catch(ignoreAbsence)) ? [] : undefined;
}

function clampRange({ fromBlock, toBlock }: JsonObject, first: bigint, last: bigint): { first: bigint; last: bigint } {
  return {
    first: max(first, parseBlockNumber(fromBlock) ?? first),
    last: min(last, parseBlockNumber(toBlock) ?? last),
  };
}

/** Returns the logs from `first` on, and the last block that they cover. */
async function fetchLogs(
  rpc: RpcClient,
  filter: JsonObject,
  first: bigint,
  target: bigint,
  head: Block,
): Promise<{ logs: Log[]; last: bigint }> {
  const range = { ...clampRange(filter, first, target), minBlock: head };
  const pages: Log[][] = [];
  let [last, bytes] = [range.first - 1n, 0];
  for await (const page of fetchLogPages(rpc, filter, range)) {
    pages.push(parseLogs(page.text).filter(({ number }) => number > last && number <= page.last));
    last = page.last;
    bytes += page.text.length;
    if (bytes > MAX_STEP_BYTES) break;
  }
  return { logs: pages.flat(), last: last >= range.last ? target : last };
}

function parseLogs(text: string): Log[] {
  return splitJson(text, 1 + text.length / MIN_LOG_LENGTH).map((one) => {
    const log = parseLog(outlineJson(one), one);
    if (log === null) throw gatewayError('GATEWAY_NO_ANSWER', 'A backend returned invalid logs.');
    return log;
  });
}

function ignoreAbsence(error: unknown): undefined {
  if (!hasCode(error, SERVICE_ERROR) && !hasCode(error, 'GATEWAY_BLOCK_UNAVAILABLE')) throw error;
}

function unknownLogs(isTooDeep = false): CodedError {
  const { code, message } = gatewayError('GATEWAY_EVENTS_LOST', 'The logs of a replaced block are unknown.');
  return new CodedError(code, message, isTooDeep ? { isTooDeep } : {});
}
