import type { Accounts } from './accounts/accounts.ts';
import { Latencies } from './core/latency.ts';
import { priceWithin } from './core/price-limit.ts';
import { ANSWER, checkResponse, OUTAGES, type Verdict } from './core/response-check.ts';
import { findTransactionRefusal } from './core/rpc/refused-transaction.ts';
import type { Delivery } from './delivery.ts';
import { gatewayError } from './errors.ts';
import { Decompressor } from './io/compression.ts';
import type { Fallbacks } from './io/fallback.ts';
import type { CommonOptions } from './options.ts';
import { type Backend, isSeat, type RoutePicker, type Seat } from './route-picker.ts';
import { Scorer } from './routing/scorer.ts';
import type { Exchange } from './tracker/exchange.ts';
import { hasChainResults, NO_PARTS, noteBatch, type ResponseParts, splitResponse } from './tracker/response-parts.ts';
import { SESSION_CODES } from './transport/failures.ts';
import type { RelayFailure, RelayOutcome, RelaySuccess, Sender } from './transport/types.ts';

/** By default 24 s, which is two blocks of Ethereum. */
const MIXED_BATCH_TIME_SHARE = 0.8;

export interface BackendCallerOptions extends CommonOptions {
  readonly accounts: Pick<Accounts, 'own'>;
  readonly picker: RoutePicker;
  readonly sender: Pick<Sender, 'send'>;
  readonly fallbacks: Pick<Fallbacks, 'send'>;
}

export interface Received {
  readonly outcome: RelaySuccess;
  readonly parts: ResponseParts;
}

/** Sends one try of a request to a servicer or to the fallback URL, and scores the outcome. */
export class BackendCaller {
  readonly latencies = new Latencies();
  readonly scorer: Scorer;
  readonly #options: BackendCallerOptions;
  readonly #decompressor = new Decompressor();

  constructor(options: BackendCallerOptions) {
    this.#options = options;
    this.scorer = new Scorer(options);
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
    const { fallbacks, clock, ownUrls } = this.#options;
    const { reputation } = backend;
    const { request } = exchange;
    const begunMs = clock.monotonicMs();
    const timeoutMs = Math.floor((isSeat(backend) ? delivery.servicersUntilMs : delivery.untilMs) - begunMs);
    if (timeoutMs <= 0) return undefined;
    const outcome = await (isSeat(backend)
      ? this.#relay(delivery, backend, exchange, Math.min(timeoutMs, tryTimeoutMs(delivery)), signal)
      : fallbacks.send(delivery.settings.fallback_url, request, { timeoutMs, signal }));
    const latencyMs = clock.monotonicMs() - begunMs;
    if (!delivery.call.isProbe)
      ownUrls?.noteCall(backend.service, backend.address, !('reason' in outcome) && outcome.response.status < 400);
    if (!('reason' in outcome)) return this.#check(delivery, exchange, outcome, latencyMs);
    const isSlow = latencyMs > this.latencies.slowAboveMs(delivery.kind) || outcome.reason === 'HTTP_TIMEOUT';
    // A full gateway may have caused the delay too.
    if (isSlow && outcome.reason !== 'GATEWAY_FULL') reputation.recordLatency(latencyMs, true);
    return this.#fail(delivery, backend, outcome);
  }

  #check(
    delivery: Delivery,
    exchange: Exchange,
    outcome: RelaySuccess,
    latencyMs: number,
  ): Received | 'again' | undefined | Promise<Received | undefined> {
    const { backend, request } = exchange;
    const { response, stream } = outcome;
    const refusal = delivery.hasWrite && !stream ? findTransactionRefusal(request, response) : undefined;
    if (refusal !== undefined) return this.#takeRefusal(delivery, backend, outcome, refusal);
    delivery.onResponse();
    const parts = stream === undefined ? splitResponse(exchange, response) : NO_PARTS;
    if (noteBatch(exchange, parts, this.#options.clock.monotonicMs()) === 'refused') return 'again';
    const verdict = stream || parts.isAnswered ? ANSWER : checkResponse(request.rpc, response);
    this.#countFallback(backend, verdict.isAnswer);
    if (verdict.fault !== null) return this.#takeFault(delivery, exchange, { outcome, parts }, verdict);
    backend.reputation.recordLatency(latencyMs, latencyMs > this.latencies.slowAboveMs(delivery.kind));
    if (isSeat(backend)) this.latencies.add(delivery.kind, latencyMs);
    return { outcome, parts };
  }

  /** The backend has not taken a transaction. The client gets that response if no other does. */
  #takeRefusal(delivery: Delivery, backend: Backend, outcome: RelaySuccess, reason: string): undefined {
    this.#countFallback(backend, false);
    this.scorer.suspect(delivery, backend, reason, `status ${outcome.response.status}`);
    delivery.onFault(reason);
    delivery.onPoorResult({ ...outcome, servicer: backend.address });
  }

  /** Returns the response if the client gets it although it counts against the backend. */
  async #takeFault(
    delivery: Delivery,
    exchange: Exchange,
    received: Received,
    { isAnswer, fault }: Verdict,
  ): Promise<Received | undefined> {
    const { backend, request } = exchange;
    const { outcome, parts } = received;
    const { status } = outcome.response;
    const isRpc = request.rpc.form === 'json-rpc';
    // A refusal in JSON-RPC form is about the backend too.
    const wasNoticed = isAnswer && (delivery.hasWrite || !isRpc);
    delivery.onFault(`${fault} (status ${status})`);
    if (isSeat(backend)) await this.scorer.scoreFault(delivery, backend, fault!, status, wasNoticed);
    // Client libraries repeat a call after a proxy's error, and a result needs its evidence.
    const isHarmless = delivery.hasWrite
      ? !(isRpc && OUTAGES.has(status))
      : exchange.isWhole && !hasChainResults(exchange, parts);
    if (isHarmless || wasNoticed || delivery.call.isClientsChoice)
      delivery.onPoorResult({ ...outcome, servicer: backend.address });
    return wasNoticed ? received : undefined;
  }

  #countFallback(backend: Backend, isAnswer: boolean): void {
    if (isSeat(backend)) return;
    this.#options.metrics.fallbacks.inc({ service: backend.service, result: isAnswer ? 'answered' : 'failed' });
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
    const sent = await sender.send(route, request, units, options);
    reputation.end();
    return this.#decompressor.outcome(sent, settings.config.max_answer_bytes);
  }

  async #fail(delivery: Delivery, backend: Backend, failure: RelayFailure): Promise<undefined> {
    const { reason } = failure;
    delivery.onFailure(backend, failure);
    if (reason === 'RELAY_STREAMS_UNSUPPORTED') return undefined;
    if (reason !== 'GATEWAY_FULL') this.#countFallback(backend, false);
    if (isSeat(backend)) {
      if (SESSION_CODES.has(reason)) delivery.onSessionRejected(backend);
      await this.scorer.scoreFailure(delivery, backend, failure);
    }
    // Every backend would produce the same large answer.
    if (reason === 'RELAY_ANSWER_TOO_LARGE') throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
    return undefined;
  }
}

/** A write, a prompt or a long poll is never sent again after a timeout, so time is kept only for reads in its batch. */
function tryTimeoutMs({ hasWrite, calls, settings }: Delivery): number {
  if (!hasWrite) return settings.try_timeout_ms;
  if (calls.every(({ requirement }) => requirement.subject.kind === 'write')) return settings.timeout_ms;
  return Math.max(settings.try_timeout_ms, Math.floor(MIXED_BATCH_TIME_SHARE * settings.timeout_ms));
}
