import { CodedError, hasCode } from '../../../../runtime/errors.ts';
import type { RpcCall } from '../../relay-wire/json-rpc.ts';
import { isObject } from '../../relay-wire/json-text.ts';
import { parseBlockId } from '../core/rpc/block-number.ts';
import { parseNamedBlock } from '../core/rpc/named-block.ts';
import { formatResult, isPlainCall, joinResponses, mayHaveError, readResponses } from '../core/rpc/rpc-exchange.ts';
import { gatewayError } from '../errors.ts';
import type { CommonOptions } from '../options.ts';
import type { CallHandler, RelayCall, RelayResult } from '../relay-call.ts';
import { RpcClient } from '../rpc-client.ts';
import { fetchLogPages, isRangeError } from './log-pages.ts';

/** Further refused calls of a batch keep their errors. */
const MAX_SPLITS_PER_BATCH = 4;
/** All splits together hold at most this many times `max_answer_bytes`. */
const MAX_HELD_ANSWERS = 2;
/** A narrower range would not help with these. */
const CLIENT_ERRORS: ReadonlySet<string> = new Set([
  'GATEWAY_CANCELLED',
  'GATEWAY_BUDGET_SPENT',
  'GATEWAY_KEY_UNKNOWN',
]);

export interface LogSplitterOptions extends CommonOptions {
  readonly handler: CallHandler;
}

/** A layer that fetches a refused `eth_getLogs` in parts. If that fails, the client gets the refusal. */
export class LogSplitter {
  readonly #options: LogSplitterOptions;
  #heldBytes = 0;

  constructor(options: LogSplitterOptions) {
    this.#options = options;
  }

  relay(call: RelayCall): Promise<RelayResult> {
    const hasLogs =
      call.servicer === undefined && call.request.rpc.calls.some(({ method }) => method === 'eth_getLogs');
    return hasLogs ? this.#answer(call) : this.#options.handler.relay(call);
  }

  async #answer(given: RelayCall): Promise<RelayResult> {
    const { handler, settings, clock } = this.#options;
    const { request, service } = given;
    const call = { ...given, untilMs: given.untilMs ?? clock.monotonicMs() + settings.service(service).timeout_ms };
    const result = await handler.relay(call).catch((error: unknown) => {
      if (request.rpc.isBatch || !hasCode(error, 'GATEWAY_ANSWER_TOO_LARGE')) throw error;
      return undefined;
    });
    if (result === undefined || (result.response.status === 413 && !request.rpc.isBatch)) {
      const whole = await this.#split(call, request.rpc.calls[0]!);
      if (whole !== undefined) return { ...whole.source, response: joinResponses(request, [whole.text]) };
      if (result === undefined) throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
      return result;
    }
    const responses = mayHaveError(request, result.response.body) && readResponses(request, result.response.body);
    if (!responses) return result;
    const texts = new Map([...responses].map(([one, { text }]) => [one, text]));
    const refused = [...responses].filter(
      ([one, { json }]) => one.method === 'eth_getLogs' && json.error && isRangeError(json.error),
    );
    let source: Source | undefined;
    for (const [one] of refused.slice(0, MAX_SPLITS_PER_BATCH)) {
      const whole = await this.#split(call, one);
      if (whole !== undefined) texts.set(one, whole.text);
      source = whole?.source ?? source;
    }
    if (source === undefined) return result;
    const owner = request.rpc.isBatch ? undefined : source.owner;
    return { ...source, owner, response: joinResponses(request, [...texts.values()], result.response) };
  }

  /** Returns the text of the response, or undefined if the range cannot be fetched within the limits. */
  async #split(call: RelayCall, one: RpcCall): Promise<{ text: string; source: Source } | undefined> {
    const { handler, settings, metrics } = this.#options;
    const [filter] = Array.isArray(one.params) ? one.params : [];
    if (!isObject(filter) || (filter.blockHash ?? null) !== null || !isPlainCall(one)) return undefined;
    const { max_answer_bytes } = settings.config;
    const rpcOptions = { ...call.request, isPinned: false };
    let rpc = new RpcClient(handler, call, rpcOptions);
    const pages: string[] = [];
    let bytes = 0;
    let isWhole = false;
    try {
      const [first, last] = await Promise.all([resolve(rpc, filter.fromBlock), resolve(rpc, filter.toBlock)]);
      if (first === undefined || last === undefined || first >= last) return undefined;
      // A backend that has only the first parts may have them from a replaced branch.
      rpc = new RpcClient(handler, { ...call, minHeight: last }, rpcOptions);
      for await (const page of fetchLogPages(rpc, filter, { first, last, isRefused: true, isAllOrNothing: true })) {
        bytes += page.text.length;
        this.#heldBytes += page.text.length;
        if (bytes > max_answer_bytes || this.#heldBytes > MAX_HELD_ANSWERS * max_answer_bytes) break;
        pages.push(page.text.slice(1, -1).trim());
        isWhole = page.last === last;
      }
    } catch (error) {
      if (!(error instanceof CodedError) || CLIENT_ERRORS.has(error.code)) throw error;
    } finally {
      this.#heldBytes -= bytes;
    }
    metrics.logSplits.inc({ result: isWhole ? 'complete' : 'abandoned' });
    if (!isWhole) return undefined;
    const source = { servicer: rpc.servicer!, owner: rpc.owners.size === 1 ? [...rpc.owners][0] : undefined };
    return { text: formatResult(one, `[${pages.filter((page) => page !== '').join(',')}]`), source };
  }
}

type Source = Pick<RelayResult, 'servicer' | 'owner'>;

async function resolve(rpc: RpcClient, tag: unknown): Promise<bigint | undefined> {
  const block = parseNamedBlock(tag);
  if (typeof block === 'bigint') return block;
  if (block !== 'latest' && block !== 'settled') return undefined;
  return parseBlockId(await rpc.call('eth_getBlockByNumber', [tag ?? 'latest', false]))?.number;
}
