import { hasCode } from '../../../../runtime/errors.ts';
import { max, min } from '../../chain/encoding/bigint.ts';
import { type JsonObject, parseJson, splitJson } from '../../relay-wire/json-text.ts';
import { type BlockId, formatBlockNumber, parseBlockId, parseBlockNumber } from '../core/rpc/block-number.ts';
import { withoutMembers } from '../core/rpc/rpc-exchange.ts';
import { gatewayError } from '../errors.ts';
import { type RpcClient, SERVICE_ERROR } from '../rpc-client.ts';
import { REORG_DEPTH } from '../tracker/core/backend-view.ts';
import { type Anchor, EventHistory, type Log, parseLog } from './core/event-history.ts';
import { fetchLogPages } from './log-pages.ts';

/** Finds what has happened on an Ethereum chain since a history's tip. A failed step leaves the history unchanged. */

/** The most new blocks that one step covers, and the size of logs after which it ends. */
const MAX_LOG_BLOCKS = 1_000n;
const MAX_HEADERS = 32n;
const MAX_STEP_BYTES = 8 * 2 ** 20;
/** A step starts over if the chain reorganizes between two of its calls. */
const MAX_STEP_TRIES = 3;
/** What a block has in addition to the header that `newHeads` reports. */
const BODY_FIELDS = ['"transactions"', '"uncles"', '"withdrawals"'];

type Rpc = Pick<RpcClient, 'call' | 'callForText' | 'isGuided'>;

interface Block extends BlockId {
  readonly text: string;
}

/** The events of a filter or a subscription. For logs, it is the argument of `eth_getLogs`. */
export type Topic = 'hashes' | 'headers' | JsonObject;

export interface Step {
  /** Source texts. After a reorganization, logs start with those that it removed, marked `removed: true`. */
  readonly events: readonly string[];
  /** The backend's latest block. The history's tip is lower if a step remains, and higher if the backend is behind. */
  readonly head: bigint;
}

/** Starts at the backend's latest block. */
export async function startHistory(rpc: Rpc, maxKeptBytes: () => number): Promise<EventHistory> {
  const head = await fetchBlock(rpc, 'latest');
  // Many backends forget a replaced block, so the hashes that locate an early reorganization are fetched now.
  const earlier = head.number < 2n ? undefined : await fetchBlock(rpc, head.number - 2n).catch(() => undefined);
  return new EventHistory(earlier === undefined ? [head] : [earlier, head], maxKeptBytes);
}

/**
 * Advances the history by one step. All calls must go to one backend.
 * @throws GATEWAY_EVENTS_LOST, and the errors of `RpcClient.call`
 */
export async function catchUp(rpc: Rpc, history: EventHistory, topic: Topic): Promise<Step> {
  for (let tries = 0; tries < MAX_STEP_TRIES; tries++) {
    const head = await fetchBlock(rpc, 'latest');
    if (head.number < history.tip.number - REORG_DEPTH)
      throw gatewayError('GATEWAY_EVENTS_LOST', 'The chain is far behind the delivered events.');
    // A lower head is only lag, unless the chain tracker has accepted it.
    const isOtherBranch = (history.hashAt(head.number) ?? head.hash) !== head.hash;
    if (head.number < history.tip.number && !(isOtherBranch && rpc.isGuided)) return { events: [], head: head.number };
    const base = await findBase(rpc, history, head);
    if (base === head.number) return { events: [], head: head.number };
    const events = await (typeof topic === 'string'
      ? stepBlocks(rpc, history, topic, base, head)
      : stepLogs(rpc, history, topic, base, head));
    if (events !== undefined) return { events, head: head.number };
  }
  throw gatewayError('GATEWAY_NO_ANSWER', "A backend's blocks keep changing.");
}

/** Returns the last block that the history and the backend's chain have in common. */
async function findBase(rpc: Rpc, history: EventHistory, head: Block): Promise<bigint> {
  const deepest = max(-1n, history.tip.number - REORG_DEPTH);
  const isCanonical = async ({ number, hash }: Anchor): Promise<boolean> => {
    if (number >= head.number) return number === head.number && hash === head.hash;
    return (number === head.number - 1n && hash === head.parentHash) || hash === (await fetchBlock(rpc, number)).hash;
  };
  const { anchors } = history;
  for (const anchor of anchors) {
    if (anchor.number <= deepest) return deepest;
    if (await isCanonical(anchor)) return anchor.number;
  }
  // The branches part before the history begins. Only the replaced blocks themselves tell where.
  let { number, hash } = anchors.at(-1)!;
  for (; number - 1n > deepest; number--) {
    const parentHash = parseBlockId(
      await rpc.call('eth_getBlockByHash', [hash, false]).catch(ignoreServiceError),
    )?.parentHash;
    if (!parentHash || (await isCanonical({ number: number - 1n, hash: parentHash }))) break;
    hash = parentHash;
  }
  return min(number, head.number) - 1n;
}

/** Returns undefined if the chain has changed meanwhile. */
async function stepBlocks(
  rpc: Rpc,
  history: EventHistory,
  topic: 'hashes' | 'headers',
  base: bigint,
  head: Block,
): Promise<string[] | undefined> {
  const numbers = Array.from({ length: Number(min(head.number - base, MAX_HEADERS)) }, (_, i) => base + BigInt(i + 1));
  const blocks = await Promise.all(numbers.map((number) => (number === head.number ? head : fetchBlock(rpc, number))));
  const isLinked = blocks.every(({ parentHash }, i) => parentHash === (blocks[i - 1]?.hash ?? history.hashAt(base)));
  if (!isLinked && !(await isUnchanged(rpc, head))) return undefined;
  for (const block of blocks) history.addAnchor(block);
  return blocks.map(({ hash, text }) => (topic === 'hashes' ? `"${hash}"` : withoutMembers(text, BODY_FIELDS)));
}

/** Returns undefined if the chain has changed meanwhile. */
async function stepLogs(
  rpc: Rpc,
  history: EventHistory,
  filter: JsonObject,
  base: bigint,
  head: Block,
): Promise<string[] | undefined> {
  const { tip } = history;
  const target = min(head.number, tip.number + MAX_LOG_BLOCKS);
  const { logs, last } = await fetchLogs(rpc, filter, base + 1n, target);
  const end = last === head.number ? head : await fetchBlock(rpc, last);
  // Without logs from another branch, the next step finds and repairs any change.
  const isConsistent = end === head && (logs.length === 0 || logs.at(-1)!.hash === head.hash);
  if (!isConsistent && !(await isUnchanged(rpc, head))) return undefined;
  const lastReplaced = end === head ? max(last, tip.number) : last;
  for (const blockHash of history.findUnreportable(base, lastReplaced, logs)) {
    const query = { address: filter.address, topics: filter.topics, blockHash };
    const text = await rpc.callForText('eth_getLogs', [query]).catch(ignoreServiceError);
    const replaced = parseLogs(text?.startsWith('[') ? text : '[]').filter(({ hash }) => hash === blockHash);
    if (replaced.length === 0) throw gatewayError('GATEWAY_EVENTS_LOST', 'The logs of a replaced block are unknown.');
    history.restore(blockHash, replaced);
  }
  return history.replaceLogs(base, lastReplaced, end, logs);
}

/** Returns the logs from `first` on, and the last block that they cover. */
async function fetchLogs(
  rpc: Rpc,
  filter: JsonObject,
  first: bigint,
  target: bigint,
): Promise<{ logs: Log[]; last: bigint }> {
  const range = {
    first: max(first, parseBlockNumber(filter.fromBlock) ?? first),
    last: min(target, parseBlockNumber(filter.toBlock) ?? target),
  };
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
  return splitJson(text, Number.POSITIVE_INFINITY).map((one) => {
    const log = parseLog(parseJson(one), one);
    if (log === null) throw gatewayError('GATEWAY_NO_ANSWER', 'A backend returned invalid logs.');
    return log;
  });
}

async function isUnchanged(rpc: Rpc, { number, hash }: Block): Promise<boolean> {
  return (await fetchBlock(rpc, number)).hash === hash;
}

export async function fetchBlock(rpc: Rpc, number: bigint | 'latest'): Promise<Block> {
  const tag = number === 'latest' ? number : formatBlockNumber(number);
  const text = await rpc.callForText('eth_getBlockByNumber', [tag, false]);
  const block = parseBlockId(parseJson(text));
  if (block !== null && (number === 'latest' || block.number === number)) return { ...block, text };
  throw gatewayError('GATEWAY_NO_ANSWER', `A backend did not return block ${tag}.`);
}

function ignoreServiceError(error: unknown): undefined {
  if (!hasCode(error, SERVICE_ERROR)) throw error;
}
