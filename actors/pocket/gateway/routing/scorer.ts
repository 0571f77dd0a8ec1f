import { words } from '#actors/pocket/relay/wire/name-patterns.ts';
import { findRestricted } from '#actors/pocket/relay/wire/restricted-requests.ts';
import { findSessionId } from '../core/affinity/request-traits.ts';
import { KnownRequests } from '../core/known-requests.ts';
import { classifyResponse, OUTAGES } from '../core/response-check.ts';
import { BACKEND_ERRORS, describeError, isAboutResultSize, isBackendError } from '../core/rpc/error-kind.ts';
import { blame } from '../core/scoreboard.ts';
import type { Delivery } from '../delivery.ts';
import type { CommonOptions } from '../options.ts';
import { type Backend, isSeat, type RoutePicker, type Seat } from '../route-picker.ts';
import type { TrackedCall } from '../tracker/tracked-call.ts';
import type { RelayFailure, RelaySuccess } from '../transport/types.ts';
import { measureLogRange } from './range-limits.ts';
import { topicOf } from './topic.ts';

const TIMEOUTS: ReadonlySet<string> = new Set(['HTTP_TIMEOUT', 'RELAY_BACKEND_TIMEOUT']);
/** A healthy backend returns these to a client that asks for too much. */
const BUSY_STATUSES: ReadonlySet<number> = new Set([429, 503]);
/** No client can make these slow or expensive. */
const QUICK_METHODS: ReadonlySet<unknown> = new Set(
  words(`eth_blockNumber eth_chainId eth_gasPrice eth_getBalance eth_getTransactionCount net_version
  getSlot getblockcount status`),
);
/** The reason for an error of an unknown kind, after which another backend had a result. */
const ONLY_FAILS = 'BACKEND_ONLY_FAILS';

export interface ScorerOptions extends CommonOptions {
  readonly picker: RoutePicker;
}

/** Decides what the outcome of a try says about its servicer, and what the client may have caused. */
export class Scorer {
  readonly #options: ScorerOptions;
  readonly #known = new KnownRequests();

  constructor(options: ScorerOptions) {
    this.#options = options;
  }

  /** Scores a try that got no response. */
  async scoreFailure(delivery: Delivery, seat: Seat, { reason, cause }: RelayFailure): Promise<void> {
    // Every servicer should refuse such a request, however often a client repeats it.
    if (reason === 'RELAY_REQUEST_FORBIDDEN' && findRestricted(delivery.call.request, () => false) !== undefined)
      this.#options.metrics.failures.inc({ reason });
    else if (TIMEOUTS.has(reason) && !isQuick(delivery)) this.suspect(delivery, seat, reason);
    else await this.#options.picker.reportFailure(seat, reason, { cause });
  }

  /** Scores a refusal or a wrong response. */
  async scoreFault(delivery: Delivery, seat: Seat, fault: string, status: number, wasNoticed: boolean): Promise<void> {
    const { request } = delivery.call;
    const cause = `status ${status}`;
    const mayBeStaleSession = status < 500 && findSessionId(request.headers) !== undefined;
    if (mayBeStaleSession || (BUSY_STATUSES.has(status) && !isQuick(delivery)))
      return this.suspect(delivery, seat, fault, cause);
    const isDoubtful = !isUsual(delivery) && !OUTAGES.has(status) && !this.#known.has(seat.service, request);
    await this.#options.picker.reportFailure(seat, fault, { wasNoticed, isDoubtful, cause });
  }

  /** Counts a failure for the request's method. It counts for the whole servicer if another one answers the read. */
  suspect(delivery: Delivery, backend: Backend, reason: string, cause?: string): void {
    const { calls, callCount } = delivery.call.request.rpc;
    const topic = callCount === 1 ? topicOf(delivery, backend, calls[0]) : undefined;
    this.#options.picker.reportMethodFailure(backend, topic, reason, cause);
    this.#addSuspect(delivery, backend, reason);
  }

  /** @param calls those whose latest attempts the response has given */
  scoreAnswer(delivery: Delivery, backend: Backend, calls: readonly TrackedCall[], outcome: RelaySuccess): void {
    const { picker } = this.#options;
    if (!isUsual(delivery) && outcome.response.status < 300) this.#known.add(backend.service, delivery.call.request);
    const failed: string[] = [];
    for (const one of calls) this.#scoreCall(delivery, one, failed);
    if (calls.length === 0) this.#scoreOpaque(delivery, backend, outcome);
    if (!isSeat(backend)) return;
    picker.reportChain(backend);
    if (!delivery.suspects.some((one) => one.backend === backend)) picker.reportSuccess(backend);
  }

  /** @param failed the topics that have failed in this response. Each counts once. */
  #scoreCall(delivery: Delivery, tracked: TrackedCall, failed: string[]): void {
    const { call, attempts } = tracked;
    const { backend, reply, verdict } = attempts.at(-1)!;
    const { outcome } = reply.summary;
    if (outcome === 'result' && attempts.length === 1 && backend.reputation.methods.size === 0) return;
    const topic = topicOf(delivery, backend, call);
    if (failed.includes(topic) || verdict === 'reject' || outcome === 'unknown') return;
    if (attempts.some((one) => one.reply.summary.outcome === 'range')) this.#noteRangeLimit(delivery, tracked);
    if (isBackendError(outcome)) {
      failed.push(topic);
      this.#scoreBackendError(delivery, backend, topic, outcome, describeError(reply.json.error));
      return;
    }
    backend.reputation.recordMethodSuccess(topic, this.#options.clock.monotonicMs());
    if (!reply.json.error) this.#scoreCorrected(tracked, backend, topic);
  }

  /** Learns from the latest try of a range that some backend has refused. */
  #noteRangeLimit({ call: { clientId } }: Delivery, { requirement, attempts }: TrackedCall): void {
    const { picker, clock } = this.#options;
    const { backend, reply, rule } = attempts.at(-1)!;
    const length = measureLogRange(requirement, reply.evidence.pinned);
    if (clientId === undefined || length === undefined) return;
    if (!reply.json.error) picker.rangeLimits.noteAcceptance(clientId, length, clock.monotonicMs());
    // Under another rule than N2, the backend may have lacked the last block.
    if (reply.summary.outcome === 'range' && rule === 'N2' && !isAboutResultSize(reply.json.error))
      picker.rangeLimits.noteRefusal(clientId, backend.owner, length, clock.monotonicMs());
  }

  /** A result shows that earlier errors were about their backends. */
  #scoreCorrected({ attempts }: TrackedCall, source: Backend, topic: string): void {
    for (const { backend, reply, verdict } of attempts) {
      const isPruned = reply.summary.outcome === 'pruned' && verdict === 'reject';
      if (backend === source || !(isPruned || reply.summary.outcome === 'unknown')) continue;
      source.reputation.hasCorrected ||= !isPruned;
      const reason = isPruned ? BACKEND_ERRORS.pruned : ONLY_FAILS;
      this.#options.picker.reportMethodFailure(backend, topic, reason, describeError(reply.json.error));
    }
  }

  /** Scores a response that cannot be taken apart, and adds its error to the delivery. */
  #scoreOpaque(delivery: Delivery, backend: Backend, { response, stream }: RelaySuccess): void {
    const { picker, clock } = this.#options;
    const { call, calls, isRead, opaqueErrors } = delivery;
    const topic = topicOf(delivery, backend, calls[0]?.call);
    const kind = isRead && calls.length === 0 && !stream ? classifyResponse(call.request.path, response) : undefined;
    if (kind !== undefined) {
      delivery.onOpaqueError({ backend, kind, response });
      if (isBackendError(kind)) this.#scoreBackendError(delivery, backend, topic, kind, `status ${response.status}`);
      return;
    }
    backend.reputation.recordMethodSuccess(topic, clock.monotonicMs());
    for (const earlier of opaqueErrors) {
      if (earlier.kind !== 'unknown') continue;
      backend.reputation.hasCorrected = true;
      picker.reportMethodFailure(earlier.backend, topic, ONLY_FAILS);
    }
  }

  #scoreBackendError(
    delivery: Delivery,
    backend: Backend,
    topic: string,
    kind: keyof typeof BACKEND_ERRORS,
    cause: string,
  ): void {
    this.#options.picker.reportMethodFailure(backend, topic, BACKEND_ERRORS[kind], cause);
    if (kind === 'quota' || kind === 'syncing') this.#addSuspect(delivery, backend, BACKEND_ERRORS[kind]);
  }

  #addSuspect(delivery: Delivery, backend: Backend, reason: string): void {
    const nowMs = this.#options.clock.monotonicMs();
    delivery.onSuspect(backend, reason);
    // A copy is not retried, and the wait between trials must still grow.
    if (delivery.call.isTrial && backend.reputation.state(nowMs) === 'failing')
      blame(backend.reputation, nowMs, reason);
  }
}

function isQuick({ call: { request } }: Delivery): boolean {
  return request.rpc.callCount === 1 && QUICK_METHODS.has(request.rpc.calls[0]?.method);
}

/** Every backend serves the reads at its root, and they are most requests. */
function isUsual({ isRead, call: { request } }: Delivery): boolean {
  return isRead && request.path === '/' && request.rpc.form === 'json-rpc';
}
