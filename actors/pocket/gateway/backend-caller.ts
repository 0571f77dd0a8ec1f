import { encodeHttpRequest } from '../chain/relays/relay.ts';
import type { RpcCall } from '../relay/wire/json-rpc.ts';
import { words } from '../relay/wire/name-patterns.ts';
import type { Accounts } from './accounts/accounts.ts';
import { KnownRequests } from './core/known-requests.ts';
import { Latencies } from './core/latency.ts';
import { priceWithin } from './core/price-limit.ts';
import { ANSWER, checkResponse, OUTAGES } from './core/response-check.ts';
import { BACKEND_ERRORS, describeError, isBackendError } from './core/rpc/error-kind.ts';
import { findNamedBlock } from './core/rpc/methods.ts';
import type { Delivery } from './delivery.ts';
import { gatewayError } from './errors.ts';
import type { BatchSender } from './io/batch-sender.ts';
import { Decompressor } from './io/compression.ts';
import type { Fallbacks } from './io/fallback.ts';
import type { CommonOptions } from './options.ts';
import { type Backend, isSeat, type RoutePicker, type Seat } from './route-picker.ts';
import type { Exchange } from './tracker/exchange.ts';
import { hasChainResults, NO_PARTS, noteBatch, type ResponseParts, splitResponse } from './tracker/response-parts.ts';
import type { TrackedCall } from './tracker/tracked-call.ts';
import { SESSION_CODES } from './transport/failures.ts';
import type { RelayFailure, RelayOutcome, RelaySuccess } from './transport/types.ts';

const MAX_TOPIC_LENGTH = 100;
const TIMEOUTS: ReadonlySet<string> = new Set(['HTTP_TIMEOUT', 'RELAY_BACKEND_TIMEOUT']);
/** No client can make these slow. */
const QUICK_METHODS: ReadonlySet<unknown> = new Set(
  words(`eth_blockNumber eth_chainId eth_gasPrice eth_getBalance eth_getTransactionCount net_version
  getSlot getblockcount status`),
);

export interface BackendCallerOptions extends CommonOptions {
  readonly accounts: Pick<Accounts, 'own'>;
  readonly picker: RoutePicker;
  readonly sender: Pick<BatchSender, 'send'>;
  readonly fallbacks: Pick<Fallbacks, 'send'>;
}

export interface Received {
  readonly outcome: RelaySuccess;
  readonly parts: ResponseParts;
}

/** Sends one try of a request to a servicer or to the fallback URL, and scores the outcome. */
export class BackendCaller {
  readonly latencies = new Latencies();
  readonly #options: BackendCallerOptions;
  readonly #known = new KnownRequests();
  readonly #decompressor = new Decompressor();

  constructor(options: BackendCallerOptions) {
    this.#options = options;
  }

  /**
   * Returns undefined after a failure, which it records in `delivery`, and `again` if the gateway's batch was refused.
   * @throws GATEWAY_ANSWER_TOO_LARGE, GATEWAY_PRICE_TOO_HIGH, GATEWAY_BUDGET_SPENT
   */
  async call(
    delivery: Delivery,
    backend: Backend,
    exchange: Exchange,
    signal: AbortSignal | undefined,
  ): Promise<Received | 'again' | undefined> {
    const { picker, fallbacks, metrics, clock } = this.#options;
    const { service, reputation } = backend;
    const { request } = exchange;
    const begunMs = clock.monotonicMs();
    const timeoutMs = Math.floor((isSeat(backend) ? delivery.servicersUntilMs : delivery.untilMs) - begunMs);
    if (timeoutMs <= 0) return undefined;
    const outcome = await (isSeat(backend)
      ? this.#relay(delivery, backend, exchange, Math.min(timeoutMs, tryTimeoutMs(delivery)), signal)
      : fallbacks.send(delivery.settings.fallback_url, request, { timeoutMs, signal }));
    const latencyMs = clock.monotonicMs() - begunMs;
    const isSlow = latencyMs > this.latencies.slowAboveMs(delivery.kind);
    if ('reason' in outcome) {
      if (isSlow || outcome.reason === 'HTTP_TIMEOUT') reputation.recordLatency(latencyMs, true);
      return this.#fail(delivery, backend, outcome);
    }
    const { response, stream } = outcome;
    const { status } = response;
    delivery.mayBeDone = true;
    const parts = stream === undefined ? splitResponse(exchange, response) : NO_PARTS;
    if (noteBatch(exchange, parts, begunMs + latencyMs) === 'refused') return 'again';
    const { isAnswer, fault } = stream || parts.isAnswered ? ANSWER : checkResponse(request.rpc, response);
    if (!isSeat(backend)) metrics.fallbacks.inc({ service, result: isAnswer ? 'answered' : 'failed' });
    const isRpc = request.rpc.form === 'json-rpc';
    // Every backend serves the reads at its root, and they are most requests.
    const isUsual = delivery.isRead && request.path === '/' && isRpc;
    if (fault !== null) {
      const isDoubtful = !isUsual && !OUTAGES.has(status) && !this.#known.has(service, request);
      // A refusal in JSON-RPC form is about the backend too.
      const wasNoticed = isAnswer && (delivery.hasWrite || !isRpc);
      delivery.lastFailure = `${fault} (status ${status})`;
      if (isSeat(backend))
        await picker.reportFailure(backend, fault, { wasNoticed, isDoubtful, cause: `status ${status}` });
      // Client libraries repeat a call after a proxy's error, and a result needs its evidence.
      const isHarmless = delivery.hasWrite
        ? !(isRpc && OUTAGES.has(status))
        : exchange.isWhole && !hasChainResults(exchange, parts);
      if (isHarmless || wasNoticed || delivery.call.isClientsChoice)
        delivery.poorResult = { ...outcome, servicer: backend.address };
      return wasNoticed ? { outcome, parts } : undefined;
    }
    if (!isUsual && status < 300) this.#known.add(service, request);
    reputation.recordLatency(latencyMs, isSlow);
    if (isSeat(backend)) this.latencies.add(delivery.kind, latencyMs);
    return { outcome, parts };
  }

  /** Scores a backend for a response. @param calls those whose latest attempts it has given */
  score(delivery: Delivery, backend: Backend, calls: readonly TrackedCall[]): void {
    const { picker, clock } = this.#options;
    const { reputation } = backend;
    const failed: string[] = [];
    for (const { call, attempts } of calls) {
      const { reply, verdict } = attempts.at(-1)!;
      const { outcome } = reply.summary;
      if (outcome === 'result' && attempts.length === 1 && reputation.methods.size === 0) continue;
      const topic = topicOf(delivery, backend, call);
      if (failed.includes(topic) || verdict === 'reject' || outcome === 'unknown') continue;
      if (isBackendError(outcome)) {
        failed.push(topic);
        picker.reportMethodFailure(backend, topic, BACKEND_ERRORS[outcome], describeError(reply.json.error));
        if (outcome === 'quota' || outcome === 'syncing')
          delivery.suspects.push({ backend, reason: BACKEND_ERRORS[outcome] });
        continue;
      }
      reputation.recordMethodSuccess(topic, clock.monotonicMs());
      for (const earlier of reply.json.error ? [] : attempts.filter((one) => one.backend !== backend)) {
        const kind = earlier.reply.summary.outcome;
        if (kind === 'unknown' || (kind === 'pruned' && earlier.verdict === 'reject')) {
          const reason = kind === 'pruned' ? BACKEND_ERRORS.pruned : 'BACKEND_ONLY_FAILS';
          picker.reportMethodFailure(earlier.backend, topic, reason, describeError(earlier.reply.json.error));
        }
      }
    }
    if (delivery.calls.length === 0) reputation.recordMethodSuccess(topicOf(delivery, backend), clock.monotonicMs());
    if (!isSeat(backend)) return;
    picker.reportChain(backend);
    if (!delivery.suspects.some((one) => one.backend === backend)) picker.reportSuccess(backend);
  }

  async #relay(
    delivery: Delivery,
    { route, reputation }: Seat,
    { request, hasWitness }: Exchange,
    timeoutMs: number,
    signal: AbortSignal | undefined,
  ): Promise<RelayOutcome> {
    const { accounts, sender, settings, clock } = this.#options;
    const { application, account: payer = accounts.own(application), isClientsChoice: wantsRecord } = delivery.call;
    const { prices } = route.session;
    // The limit is for what the client has asked. The call that the gateway adds has passed it as a probe.
    const asked = priceWithin(
      delivery.settings.max_compute_units,
      (hasWitness ? delivery.call.request : request).body,
      prices,
    );
    const units = hasWitness ? priceWithin(2 * delivery.settings.max_compute_units, request.body, prices) : asked;
    payer.requireUnits(units);
    const options = { timeoutMs, signal, wantsRecord, payer, needsStream: delivery.withoutStreams !== undefined };
    reputation.begin(clock.monotonicMs());
    const sent = await sender.send(route, encodeHttpRequest(request), units, options);
    reputation.end();
    return await this.#decompressor.outcome(sent, settings.config.max_answer_bytes);
  }

  async #fail(delivery: Delivery, backend: Backend, { reason, cause, mayBeDone }: RelayFailure): Promise<undefined> {
    const { picker, metrics } = this.#options;
    const { calls, callCount } = delivery.call.request.rpc;
    delivery.mayBeDone ||= mayBeDone;
    // The servicer may serve the next session, or another of its owner may stream, so this does not count as a try.
    if (reason === 'RELAY_STREAMS_UNSUPPORTED' || SESSION_CODES.has(reason))
      delivery.tried = delivery.tried.filter((one) => one !== backend);
    if (reason === 'RELAY_STREAMS_UNSUPPORTED') return void delivery.withoutStreams?.add(backend.address);
    delivery.lastFailure = isSeat(backend) ? reason : `${delivery.lastFailure}, and ${reason} at the fallback URL`;
    if (!isSeat(backend)) metrics.fallbacks.inc({ service: backend.service, result: 'failed' });
    else if (TIMEOUTS.has(reason) && (callCount > 1 || !QUICK_METHODS.has(calls[0]?.method))) {
      picker.reportMethodFailure(backend, callCount === 1 ? topicOf(delivery, backend, calls[0]) : undefined, reason);
      delivery.suspects.push({ backend, reason });
    } else {
      if (SESSION_CODES.has(reason)) delivery.rejections.set(backend.address, backend.route.session.session_height);
      await picker.reportFailure(backend, reason, { cause });
    }
    // Every backend would produce the same large answer.
    if (reason === 'RELAY_ANSWER_TOO_LARGE') throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
    return undefined;
  }
}

/** A prompt or a long poll is slow and is never sent twice, so no time is kept for another try. */
function tryTimeoutMs({ isRead, call, settings }: Delivery): number {
  return isRead || call.request.rpc.form === 'json-rpc' ? settings.try_timeout_ms : settings.timeout_ms;
}

/** The key of a method's score. A backend without old state still serves the same method for recent blocks. */
export function topicOf({ call: { request }, settings }: Delivery, { tracker }: Backend, call?: RpcCall): string {
  if (call === undefined || call.method === null) return request.method;
  const block = findNamedBlock(call);
  const isOld =
    block === 'earliest' ||
    (typeof block === 'bigint' && block < (tracker.highest ?? 0n) - BigInt(settings.archival_depth));
  const topic = `${request.path === '/' ? '' : `${request.path} `}${call.method}${isOld ? ' (archival)' : ''}`;
  // The copy does not keep a long name alive.
  return topic.length > MAX_TOPIC_LENGTH ? Buffer.from(topic.slice(0, MAX_TOPIC_LENGTH)).toString() : topic;
}
