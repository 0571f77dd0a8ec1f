import * as z from 'zod';
import { hasCode } from '../../../../runtime/errors.ts';
import { formatBlockNumber, min, parseBlockNumber } from '../core/block-number.ts';
import { gatewayError } from '../errors.ts';
import { type RpcClient, SERVICE_ERROR } from '../rpc-client.ts';

/**
 * Finds what has happened on an Ethereum chain since a cursor, with calls that need no state at the backend. Any servicer can
 * therefore continue where another one stopped. Cursors are immutable: a poll that fails or is not delivered changes nothing.
 */

/** Reorganisations are followed to this depth, which is two epochs of Ethereum. */
const REORG_DEPTH = 64;
/** The most blocks that one poll covers. The next poll continues from there. */
const MAX_LOG_BLOCKS = 1_000n;
const MAX_NEW_BLOCKS = 32n;
/** The JSON of the latest logs that a cursor keeps, in order to report them as removed. */
const MAX_KEPT_BYTES = 16 * 1024;

const quantitySchema = z
  .string()
  .regex(/^0x[0-9a-f]{1,16}$/i)
  .transform(BigInt);
const hashSchema = z.string().max(66);
const blockSchema = z.object({ number: quantitySchema, hash: hashSchema, parentHash: hashSchema });
const logsSchema = z.array(
  z.looseObject({ blockNumber: z.string().regex(/^0x[0-9a-f]{1,16}$/i), blockHash: hashSchema }),
);

type Rpc = Pick<RpcClient, 'call'>;
type Block = z.infer<typeof blockSchema>;
type Log = z.infer<typeof logsSchema>[number];

export interface LogCriteria {
  readonly address?: unknown;
  readonly topics?: unknown;
  readonly fromBlock?: unknown;
  readonly toBlock?: unknown;
}

/** A recent block whose logs have been delivered. */
interface DeliveredBlock {
  readonly number: bigint;
  readonly hash: string;
  /** A JSON array. It is empty if the logs were too large to keep. */
  readonly logs: string;
}

export interface Cursor {
  /** The block at which the cursor was created. Events start after it. */
  readonly start: bigint;
  /** The last block that has been covered. */
  readonly number: bigint;
  /** The hashes of the latest covered blocks. The last one is that of block `number`. */
  readonly hashes: readonly string[];
  readonly delivered: readonly DeliveredBlock[];
}

export interface Poll {
  readonly cursor: Cursor;
  readonly events: readonly unknown[];
}

export async function createCursor(rpc: Rpc): Promise<Cursor> {
  const { number, hash } = await fetchBlock(rpc, 'latest');
  return { start: number, number, hashes: [hash], delivered: [] };
}

/** The events are the hashes of new blocks, including those that have replaced delivered ones. */
export async function pollBlocks(rpc: Rpc, cursor: Cursor): Promise<Poll> {
  const head = await fetchBlock(rpc, 'latest');
  if (head.number <= cursor.number) return { cursor, events: [] };
  const count = Number(min(head.number - cursor.number, MAX_NEW_BLOCKS));
  const numbers = Array.from({ length: count }, (_, i) => cursor.number + BigInt(i + 1));
  const blocks = await Promise.all(numbers.map((number) => (number === head.number ? head : fetchBlock(rpc, number))));
  for (let depth = 0; depth < cursor.hashes.length && !cursor.hashes.includes(blocks[0]!.parentHash); depth++) {
    blocks.unshift(await fetchBlock(rpc, blocks[0]!.number - 1n));
  }
  const events = blocks.map(({ hash }) => hash).filter((hash) => !cursor.hashes.includes(hash));
  const hashes = [...cursor.hashes, ...events].slice(-REORG_DEPTH);
  return { cursor: { ...cursor, number: numbers.at(-1)!, hashes }, events };
}

/** The events are new logs. After a reorganisation they start with the logs that it removed, marked `removed: true`. */
export async function pollLogs(rpc: Rpc, cursor: Cursor, criteria: LogCriteria): Promise<Poll> {
  const head = await fetchBlock(rpc, 'latest');
  if (head.number <= cursor.number) return { cursor, events: [] };
  const hashAtCursor =
    head.number === cursor.number + 1n ? head.parentHash : (await fetchBlock(rpc, cursor.number)).hash;
  const after =
    hashAtCursor === cursor.hashes.at(-1) ? cursor.number : max(cursor.start, cursor.number - BigInt(REORG_DEPTH));
  for (let span = min(head.number - cursor.number, MAX_LOG_BLOCKS); ; span = (span + 3n) / 4n) {
    const end = cursor.number + span === head.number ? head : await fetchBlock(rpc, cursor.number + span);
    try {
      return advance(cursor, after, end, await fetchLogs(rpc, criteria, after + 1n, end.number));
    } catch (error) {
      // Backends limit the range or the size of a result, each with its own error.
      const isLimit = hasCode(error, SERVICE_ERROR) || hasCode(error, 'GATEWAY_ANSWER_TOO_LARGE');
      if (!isLimit || span === 1n) throw error;
    }
  }
}

/** @param logs all logs of the blocks after `after`, up to `end` */
function advance(cursor: Cursor, after: bigint, end: Block, logs: readonly Log[]): Poll {
  const canonical = new Set(logs.map(({ blockHash }) => blockHash));
  const isRemoved = ({ number, hash }: DeliveredBlock): boolean => number > after && !canonical.has(hash);
  const removed = cursor.delivered.filter(isRemoved).flatMap((block) => JSON.parse(block.logs) as Log[]);
  const known = new Set(cursor.delivered.map(({ hash }) => hash));
  const added = logs.filter(({ blockHash }) => !known.has(blockHash));
  const delivered = [...cursor.delivered.filter((block) => !isRemoved(block)), ...groupByBlock(added)];
  return {
    cursor: { ...cursor, number: end.number, hashes: [end.hash], delivered: trim(delivered, end.number) },
    events: [...removed.map((log) => ({ ...log, removed: true })), ...added],
  };
}

function groupByBlock(logs: readonly Log[]): DeliveredBlock[] {
  const groups = new Map<string, Log[]>();
  for (const log of logs) {
    if (!groups.get(log.blockHash)?.push(log)) groups.set(log.blockHash, [log]);
  }
  return [...groups].map(([hash, group]) => ({
    number: BigInt(group[0]!.blockNumber),
    hash,
    logs: JSON.stringify(group),
  }));
}

/** Keeps the hashes within the reorganisation depth, and as many of the latest logs as fit. */
function trim(delivered: readonly DeliveredBlock[], number: bigint): DeliveredBlock[] {
  let bytes = 0;
  const recent = delivered.filter((block) => block.number > number - BigInt(REORG_DEPTH)).slice(-REORG_DEPTH);
  const kept = recent.reverse().map((block) => {
    bytes += block.logs.length;
    return bytes <= MAX_KEPT_BYTES ? block : { ...block, logs: '[]' };
  });
  return kept.reverse();
}

async function fetchLogs(rpc: Rpc, criteria: LogCriteria, first: bigint, last: bigint): Promise<Log[]> {
  const from = max(first, parseBlockNumber(criteria.fromBlock) ?? first);
  const to = min(last, parseBlockNumber(criteria.toBlock) ?? last);
  if (from > to) return [];
  const logs = await rpc.call('eth_getLogs', [
    { ...criteria, fromBlock: formatBlockNumber(from), toBlock: formatBlockNumber(to) },
  ]);
  if (!logsSchema.safeParse(logs).success) throw gatewayError('GATEWAY_NO_ANSWER', 'A backend returned invalid logs.');
  return logs as Log[];
}

async function fetchBlock(rpc: Rpc, number: bigint | 'latest'): Promise<Block> {
  const tag = number === 'latest' ? number : formatBlockNumber(number);
  const { data } = blockSchema.safeParse(await rpc.call('eth_getBlockByNumber', [tag, false]));
  if (data !== undefined && (number === 'latest' || data.number === number)) return data;
  throw gatewayError('GATEWAY_NO_ANSWER', `A backend did not return block ${tag}.`);
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
