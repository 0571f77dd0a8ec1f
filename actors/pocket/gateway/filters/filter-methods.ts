import * as z from 'zod';
import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { hasMoreValues } from '#actors/pocket/relay/wire/json-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { POOL_FULL } from '#runtime/io/http/memory-pool.ts';
import { isShallow } from '../core/rpc/json-depth.ts';
import { catchUp, isUnserved, startHistory, type Topic } from '../events/catch-up.ts';
import { keptBytesFor } from '../events/core/event-history.ts';
import type { CommonOptions } from '../options.ts';
import type { CallContext } from '../relay-call.ts';
import { type RpcClient, SERVICE_ERROR } from '../rpc-client.ts';
import type { Filter, FilterOwner, FilterStore } from './filter-store.ts';

const PENDING_FILTER = 'eth_newPendingTransactionFilter';
/** Some chains add kinds of filters, which are polled like the standard ones. */
const FILTER_METHOD = /^eth_(?:new\w{0,64}Filter|getFilterChanges|getFilterLogs|uninstallFilter)$/;
const ID_BYTES = 16;
/** geth's limits. */
const MAX_ALTERNATIVES = 1_000;
const MAX_TOPICS = 4;
/** Criteria within those limits have fewer values. The schema would build an error for each wrong one. */
const MAX_CRITERIA_VALUES = 2 * MAX_ALTERNATIVES;
/** Valid criteria take at most this much heap for each character of their JSON. */
const CRITERIA_BYTES_PER_CHARACTER = 2;

const oneOrMany = (digits: number) => {
  const hex = z.string().regex(new RegExp(`^0x[0-9a-fA-F]{${digits}}$`));
  return z.union([hex, z.array(hex.nullable()).max(MAX_ALTERNATIVES)]).nullish();
};
const blockTagSchema = z
  .string()
  .regex(/^(?:0x[0-9a-fA-F]{1,16}|earliest|latest|safe|finalized|pending)$/)
  .nullish();
/** No node accepts criteria of another shape. */
const wellFormedSchema = z.object({
  address: z.union([z.string(), z.array(z.unknown())]).nullish(),
  topics: z.array(z.unknown()).nullish(),
});
/** The criteria that the gateway follows itself. */
const criteriaSchema = z
  .strictObject({
    address: oneOrMany(40),
    topics: z.array(oneOrMany(64)).max(MAX_TOPICS).nullish(),
    fromBlock: blockTagSchema,
    toBlock: blockTagSchema,
    blockHash: z.null().optional(),
  })
  .refine(({ address, topics }) => [address, topics].flat(2).length <= MAX_ALTERNATIVES + MAX_TOPICS);

/** The request that a filter call is part of. */
export interface FilterContext extends FilterOwner {
  /** Returns a client for paid calls, by default to any good servicer. */
  connect(choice?: Pick<CallContext, 'servicer' | 'avoided'>): RpcClient;
}

type ChainFilter = Extract<Filter, { kind: 'chain' }>;

/** Returns the source text of a call's result, and advances its filter. It runs only if the client is still there. */
export type Commit = () => string;

export function isFilterMethod(method: string | null): boolean {
  return FILTER_METHOD.test(method ?? '');
}

/** Implements Ethereum's filter methods, so that a filter outlives sessions and servicers. */
export class FilterMethods {
  readonly #options: CommonOptions;
  readonly #store: FilterStore;
  readonly #polling = new Set<Filter>();

  constructor(options: CommonOptions, store: FilterStore) {
    this.#options = options;
    this.#store = store;
  }

  /** This and its result throw SERVICE_ERROR with a JSON-RPC error. @throws the errors of `Dispatcher.relay` */
  async run({ method, params: given, paramsText, text }: RpcCall, context: FilterContext): Promise<Commit> {
    if (given === undefined && paramsText === null) throw rpcError(-32_602, 'the params have too many values');
    const params: unknown[] = Array.isArray(given) ? given : [];
    const { clock } = this.#options;
    if (method!.startsWith('eth_new')) {
      this.#store.expire(clock.monotonicMs());
      // Creating a filter costs a relay.
      if (!context.account.hasRoom('filters')) throw tooManyFilters();
      const maxKeptBytes = () => keptBytesFor(this.#store.count(clock.monotonicMs()));
      const topic = findTopic(method!, params, text);
      const filter = await createFilter(method!, params, topic, context, maxKeptBytes);
      return () => `"${this.#add(filter, context)}"`;
    }
    const id = typeof params[0] === 'string' ? params[0].toLowerCase() : '';
    const filter = this.#store.use(id, context, clock.monotonicMs());
    if (method === 'eth_uninstallFilter') {
      if (filter !== undefined) this.#store.delete(id);
      return () => String(filter !== undefined);
    }
    if (filter === undefined) throw filterNotFound();
    if (filter.kind === 'remote') return callRemote(method!, filter, context);
    if (method === 'eth_getFilterChanges') return this.#pollOnce(id, filter, context);
    if (typeof filter.topic === 'string') throw filterNotFound();
    const logs = await context.connect().callForText('eth_getLogs', [filter.topic]);
    return () => logs;
  }

  /** Concurrent polls of one filter would pay for the same events. All but the first get none. */
  async #pollOnce(id: string, filter: ChainFilter, context: FilterContext): Promise<Commit> {
    if (this.#polling.has(filter)) return () => '[]';
    this.#polling.add(filter);
    try {
      if (filter.undelivered.length === 0)
        filter.undelivered = (
          await catchUp((avoided) => context.connect({ avoided }), filter.history, filter.topic)
        ).events;
    } catch (error) {
      if (!hasCode(error, 'GATEWAY_EVENTS_LOST')) throw error;
      this.#store.delete(id);
      throw filterNotFound();
    } finally {
      this.#polling.delete(filter);
    }
    return () => {
      const events = filter.undelivered;
      filter.undelivered = [];
      return `[${events.join(',')}]`;
    };
  }

  #add(filter: Filter, owner: FilterOwner): string {
    const { settings, clock, random } = this.#options;
    const { max_buffered_bytes } = settings.config;
    if (filter.kind === 'chain' && !this.#store.hasRoomForCriteria(filter.criteriaBytes, max_buffered_bytes))
      throw POOL_FULL;
    // Some clients treat the id as a number, and would drop a leading zero.
    const id = `0x1${toHex(random.bytes(ID_BYTES)).slice(1)}`;
    if (this.#store.add(id, owner, filter, settings.config.max_filters, clock.monotonicMs())) return id;
    throw tooManyFilters();
  }
}

async function createFilter(
  method: string,
  params: unknown[],
  topic: Topic | undefined,
  context: FilterContext,
  maxKeptBytes: () => number,
): Promise<Filter> {
  try {
    if (topic !== undefined)
      return {
        kind: 'chain',
        topic,
        criteriaBytes: CRITERIA_BYTES_PER_CHARACTER * JSON.stringify(topic).length,
        history: await startHistory((avoided) => context.connect({ avoided }), topic, maxKeptBytes),
        undelivered: [],
      };
  } catch (error) {
    // A backend that does not serve blocks or logs may still have filters of its own.
    if (!hasCode(error, SERVICE_ERROR) && !isUnserved(error)) throw error;
  }
  const remote = await createRemote(context.connect(), method, params);
  return { kind: 'remote', method, wantsTransactions: params[0] === true, ...remote };
}

async function createRemote(
  rpc: RpcClient,
  method: string,
  params: unknown[],
): Promise<{ id: string; servicer: string }> {
  const id = await rpc.call(method, params);
  if (typeof id !== 'string' || id.length > 100) throw rpcError(-32_603, 'the backend returned an invalid filter id');
  return { id, servicer: rpc.servicer! };
}

/** Returns undefined for a filter whose meaning only the backend knows. @param text of the call */
function findTopic(method: string, params: readonly unknown[], text: string): Topic | undefined {
  const isForLogs = method === 'eth_newFilter';
  if (!isShallow(params) || (isForLogs && !wellFormedSchema.safeParse(params[0]).success))
    throw rpcError(-32_602, 'invalid filter: use an object with fromBlock, toBlock, address and topics');
  if (hasMoreValues(text, MAX_CRITERIA_VALUES)) return undefined;
  if (isForLogs) return params.length === 1 ? criteriaSchema.safeParse(params[0]).data : undefined;
  return method === 'eth_newBlockFilter' && params.length === 0 ? 'hashes' : undefined;
}

async function callRemote(
  method: string,
  filter: Extract<Filter, { kind: 'remote' }>,
  context: FilterContext,
): Promise<Commit> {
  try {
    const result = await context.connect({ servicer: filter.servicer }).callForText(method, [filter.id]);
    return () => result;
  } catch (error) {
    if (filter.method !== PENDING_FILTER) throw isServicerLost(error) ? filterNotFound() : error;
    if (!isServicerLost(error) && !hasCode(error, SERVICE_ERROR)) throw error;
    // Each backend has its own view of pending transactions, so there is nothing to catch up on.
    const rpc = context.connect({ avoided: isServicerLost(error) ? [filter.servicer] : [] });
    Object.assign(filter, await createRemote(rpc, filter.method, filter.wantsTransactions ? [true] : []));
    return () => '[]';
  }
}

function isServicerLost(error: unknown): boolean {
  return hasCode(error, 'GATEWAY_NO_ANSWER') || hasCode(error, 'GATEWAY_SERVICER_UNKNOWN');
}

/** Client libraries recognise geth's wording, and create the filter again. */
function filterNotFound(): CodedError {
  return rpcError(-32_000, 'filter not found');
}

function tooManyFilters(): CodedError {
  return rpcError(-32_005, 'too many filters: uninstall some, or use eth_getLogs');
}

function rpcError(code: number, message: string): CodedError {
  return new CodedError(SERVICE_ERROR, message, { error: { code, message } });
}
