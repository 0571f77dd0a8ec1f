import { setMaxListeners } from 'node:events';
import { formatRpcResponse, type RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { decodeText, splitJson } from '#actors/pocket/relay/wire/json-text.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { Account } from '../accounts/account.ts';
import { toErrorResponse } from '../core/error-response.ts';
import { checkResponse } from '../core/response-check.ts';
import { formatResult, JSON_HEADERS, withCalls } from '../core/rpc/rpc-exchange.ts';
import { gatewayError, MAY_BE_EXECUTED } from '../errors.ts';
import type { CommonOptions } from '../options.ts';
import type { CallHandler, RelayCall, RelayResult } from '../relay-call.ts';
import { reserveUpTo } from '../request-cost.ts';
import { RpcClient, SERVICE_ERROR } from '../rpc-client.ts';
import { type Commit, type FilterContext, FilterMethods, isFilterMethod } from './filter-methods.ts';
import { FilterStore } from './filter-store.ts';

export interface FilterLayerOptions extends CommonOptions {
  readonly handler: CallHandler;
}

/** A layer that answers filter calls itself, also within a batch, and relays all other calls. */
export class FilterLayer {
  readonly filters = new FilterStore();
  readonly #options: FilterLayerOptions;
  readonly #methods: FilterMethods;

  constructor(options: FilterLayerOptions) {
    this.#options = options;
    this.#methods = new FilterMethods(options, this.filters);
    options.metrics.watchFilters(() => this.filters.count(options.clock.monotonicMs()));
  }

  relay(call: RelayCall): Promise<RelayResult> {
    const { method, rpc } = call.request;
    const hasFilters = method === 'POST' && call.servicer === undefined && rpc.calls.some(isFilterCall);
    return hasFilters && call.account !== undefined && this.#options.settings.service(call.service).track_chain
      ? this.#answer(call, call.account)
      : this.#options.handler.relay(call);
  }

  async #answer(call: RelayCall, account: Account): Promise<RelayResult> {
    const { handler, settings, clock } = this.#options;
    const { service, request, signal } = call;
    const untilMs = call.untilMs ?? clock.monotonicMs() + settings.service(service).timeout_ms;
    // Many paid calls may wait on the client's signal at once.
    if (signal !== undefined) setMaxListeners(0, signal);
    const clients: RpcClient[] = [];
    const reserve = reserveUpTo(settings.config.max_answer_bytes, call.reserve);
    const connect: FilterContext['connect'] = (choice) => {
      const context = { ...call, ...choice, untilMs, reserve, skipsCache: true };
      clients.push(new RpcClient(handler, context, { path: request.path }));
      return clients.at(-1)!;
    };
    // A filter call without an id has no effect that its sender could see.
    const own = request.rpc.calls.filter((one) => isFilterCall(one) && one.id !== undefined);
    const [others, commits] = await Promise.all([
      this.#relayOthers({ ...call, untilMs }),
      Promise.all(own.map((one) => this.#methods.run(one, { account, service, connect }).catch(toFailingCommit))),
    ]);
    if (signal?.aborted) {
      this.filters.limitUndelivered(settings.config.max_buffered_bytes);
      throw gatewayError('GATEWAY_CANCELLED');
    }
    const answers = own.map((one, i) => respond(one, commits[i]!, request.rpc.isBatch));
    // Responses stay in the order of their calls, as far as the backend keeps it.
    const ordered = request.rpc.calls.flatMap((one) =>
      one.id === undefined ? [] : ((isFilterCall(one) ? answers : others).shift() ?? []),
    );
    const text = [...ordered, ...others].join(',');
    const body = Buffer.from(request.rpc.isBatch && text !== '' ? `[${text}]` : text);
    const response = { status: text === '' ? 204 : 200, headers: JSON_HEADERS, body };
    return { response, servicer: clients.find(({ servicer }) => servicer !== undefined)?.servicer ?? '' };
  }

  /** The responses to the other calls of a batch. Their failure must not fail the batch, or its events are lost. */
  async #relayOthers(call: RelayCall): Promise<string[]> {
    const others = call.request.rpc.calls.filter((one) => !isFilterCall(one));
    if (others.length === 0) return [];
    const part = withCalls(call.request, others);
    const hasMethods = others.some(({ method }) => method !== null);
    const request = hasMethods ? part : { ...part, rpc: { ...part.rpc, form: 'json' as const } };
    const hasIds = others.some(({ id }) => id !== undefined);
    try {
      const { response, stream } = await this.#options.handler.relay({ ...call, request });
      stream?.destroy();
      const text = decodeText(response.body);
      if (text.startsWith('[') && checkResponse(request.rpc, response).isAnswer) return splitJson(text, others.length);
      throw gatewayError(
        'GATEWAY_NO_ANSWER',
        `The response to the batch has status ${response.status} and is not a batch. ${MAY_BE_EXECUTED}`,
      );
    } catch (error) {
      const { text } = toErrorResponse(error, request.rpc);
      return hasIds && text.startsWith('[') ? splitJson(text, others.length) : [];
    }
  }
}

function isFilterCall({ method, isAmbiguous }: RpcCall): boolean {
  return isFilterMethod(method) && !isAmbiguous;
}

function toFailingCommit(error: unknown): Commit {
  return () => {
    throw error;
  };
}

/** @throws the gateway's error for a single call, so that it gets its HTTP status */
function respond(call: RpcCall, commit: Commit, isBatch: boolean): string {
  try {
    return formatResult(call, commit());
  } catch (error) {
    const { code, data } = toErrorRecord(error);
    if (code === SERVICE_ERROR) return formatRpcResponse(call.id!, { error: data.error });
    if (!isBatch || !(error instanceof CodedError)) throw error;
    return toErrorResponse(error, { form: 'json-rpc', isBatch: false, calls: [call], callCount: 1 }).text;
  }
}
