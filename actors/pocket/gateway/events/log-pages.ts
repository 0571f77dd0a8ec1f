import type { JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { min } from '#chain/encoding/bigint.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { formatBlockNumber, type MinBlock } from '../core/rpc/block-number.ts';
import { classifyError, isBackendError } from '../core/rpc/error-kind.ts';
import { gatewayError } from '../errors.ts';
import { type RpcClient, SERVICE_ERROR } from '../rpc-client.ts';
import { fetchNeighbours } from './blocks.ts';

/** The most parts of one range, including the refused ones. */
const MAX_CALLS = 100;
/** Once a span has been accepted, this many parts are fetched at once. */
const PARTS_AT_ONCE = 4;

export interface LogRange {
  /** Both ends are included. */
  readonly first: bigint;
  readonly last: bigint;
  /** The block that a backend must have for any part. */
  readonly minBlock: MinBlock;
  /** True if a backend has refused the whole range already. */
  readonly isRefused?: boolean;
  /** The length of the first parts. By default it is that of the range, or half of a refused one. */
  readonly span?: bigint | undefined;
  /** If true, the pages end as soon as the range is known to need too many calls. */
  readonly isAllOrNothing?: boolean;
  /** Parts that end at or below `last` may also come from this client, whose backend must be `depth` past them. */
  readonly final?: { readonly rpc: RpcClient; readonly last: bigint; readonly depth: bigint } | undefined;
}

export interface LogPage {
  /** The source text of an array of logs. */
  readonly text: string;
  /** The last block that the pages cover so far. */
  readonly last: bigint;
}

/** Backends limit the range or the size of a result, each with its own error. */
export function isRangeError(kind: string): boolean {
  return kind === 'range' || kind === 'unknown';
}

/**
 * The span for a range that would be refused, unless that needs too many calls. The backends' limit is somewhere below
 * the refused length. Each further refusal takes off a quarter, so the span ends within a quarter of the limit.
 */
export function chooseSpan(length: bigint, refusedLength: bigint): bigint | undefined {
  const span = (3n * refusedLength) / 4n;
  return length >= refusedLength && length <= span * BigInt(MAX_CALLS) ? span : undefined;
}

/** Decides which parts of a range are fetched next. */
class PagePlan {
  readonly #range: LogRange;
  #from: bigint;
  #span: bigint;
  /** Falls when the backend refuses a part. */
  #maxSpan: bigint;
  #largestPageBytes = 0;
  #width = 1;
  #callsLeft = MAX_CALLS;

  constructor(range: LogRange) {
    const length = range.last - range.first + 1n;
    this.#range = range;
    this.#from = range.first;
    this.#span = this.#maxSpan = range.span ?? (range.isRefused ? (length + 1n) / 2n : length);
  }

  /** Empty at the end of the range or of the calls. */
  next(): LogRange[] {
    const { last, minBlock, isAllOrNothing } = this.#range;
    if (isAllOrNothing && last - this.#from >= this.#maxSpan * BigInt(this.#callsLeft)) return [];
    const length = Math.min(this.#width, this.#callsLeft);
    const starts = Array.from({ length }, (_, i) => this.#from + BigInt(i) * this.#span).filter((one) => one <= last);
    this.#callsLeft -= starts.length;
    return starts.map((first) => ({ first, last: min(first + this.#span - 1n, last), minBlock }));
  }

  accept({ last, text }: LogPage): void {
    this.#from = last + 1n;
    if (this.#span === this.#maxSpan) this.#width = PARTS_AT_ONCE;
    this.#largestPageBytes = Math.max(this.#largestPageBytes, text.length);
    // While the blocks stay equally full, a wider part would be too large again.
    if (2 * text.length <= this.#largestPageBytes) this.#span = min(2n * this.#span, this.#maxSpan);
  }

  /** Halves the span after the next part has failed. @throws the error, if that cannot help */
  narrow(error: unknown): void {
    const { code, data } = toErrorRecord(error);
    const isRefusal = code === SERVICE_ERROR && isRangeError(classifyError('eth_getLogs', data.error));
    const length = min(this.#span, this.#range.last - this.#from + 1n);
    if (length === 1n || !(isRefusal || code === 'GATEWAY_ANSWER_TOO_LARGE')) throw error;
    [this.#span, this.#width] = [(length + 1n) / 2n, 1];
    // A few full blocks can exceed a servicer's size limit. That says nothing about the rest of the range.
    if (isRefusal || data.isBackendsLimit) this.#maxSpan = this.#span;
  }
}

/**
 * Yields the logs of a range in order, and halves the span whenever a part is refused. The pages may end before the
 * range does.
 * @throws the errors of `RpcClient.call`
 */
export async function* fetchLogPages(rpc: RpcClient, filter: JsonObject, range: LogRange): AsyncGenerator<LogPage> {
  const plan = new PagePlan(range);
  for (let parts = plan.next(); parts.length > 0; parts = plan.next()) {
    for (const page of await Promise.allSettled(parts.map((part) => fetchFromAny(rpc, filter, part, range.final)))) {
      if (page.status === 'rejected') {
        plan.narrow(page.reason);
        break;
      }
      plan.accept(page.value);
      yield page.value;
    }
  }
}

/** The other client is used only once it is needed, because each of its refusals costs a second opinion. */
function fetchFromAny(rpc: RpcClient, filter: JsonObject, part: LogRange, final: LogRange['final']): Promise<LogPage> {
  if (final === undefined || part.last > final.last) return fetchPage(rpc, filter, part);
  const fetchElsewhere = () => fetchPage(final.rpc, filter, { ...part, minBlock: { number: part.last + final.depth } });
  if (final.rpc.servicer !== undefined) return fetchElsewhere();
  return fetchPage(rpc, filter, part).catch((error: unknown) => {
    const { code, data } = toErrorRecord(error);
    if (code !== 'GATEWAY_BLOCK_UNAVAILABLE' && classifyError('eth_getLogs', data.error) !== 'pruned') throw error;
    return fetchElsewhere();
  });
}

/** The gateway has chosen the part's ends. If the backend refuses an end that has no block, the nearest block is used. */
async function fetchPage(rpc: RpcClient, filter: JsonObject, part: LogRange): Promise<LogPage> {
  const text = await fetchLogs(rpc, filter, part).catch(async (error: unknown) => {
    const { first, last } = mayBeAboutEnds(error) ? await trimToBlocks(rpc, part).catch(() => part) : part;
    if (first === part.first && last === part.last) throw error;
    return first > last ? '[]' : fetchLogs(rpc, filter, { ...part, first, last });
  });
  return { text, last: part.last };
}

async function fetchLogs(rpc: RpcClient, filter: JsonObject, { first, last, minBlock }: LogRange): Promise<string> {
  const query = { ...filter, fromBlock: formatBlockNumber(first), toBlock: formatBlockNumber(last) };
  const text = await rpc.callForText('eth_getLogs', [query], minBlock);
  if (text.startsWith('[')) return text;
  // Go encodes an empty list as null. The tracker has checked that the backend has the blocks.
  if (text === 'null') return '[]';
  throw gatewayError('GATEWAY_NO_ANSWER', 'A backend returned invalid logs.');
}

async function trimToBlocks(rpc: RpcClient, part: LogRange): Promise<LogRange> {
  const [{ above }, { below }] = await Promise.all([fetchNeighbours(rpc, part.first), fetchNeighbours(rpc, part.last)]);
  return { ...part, first: above.number, last: below.number };
}

function mayBeAboutEnds(error: unknown): boolean {
  const { code, data } = toErrorRecord(error);
  const kind = classifyError('eth_getLogs', data.error);
  return code === SERVICE_ERROR && kind !== 'range' && !isBackendError(kind);
}
