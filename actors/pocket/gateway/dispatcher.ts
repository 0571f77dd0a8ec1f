import { sleep } from '#runtime/clock.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { BackendCaller, type BackendCallerOptions, type Received } from './backend-caller.ts';
import { conclude } from './conclusion.ts';
import { blame } from './core/scoreboard.ts';
import { Delivery } from './delivery.ts';
import { gatewayError } from './errors.ts';
import { next, type Wait } from './next-action.ts';
import type { RelayCall, RelayResult } from './relay-call.ts';
import { type Backend, FALLBACK, type Seat } from './route-picker.ts';
import { isErrorConfirmed } from './routing/further-tries.ts';
import { Router, type RouterOptions } from './routing/router.ts';
import { BoundsCheck } from './tracker/bounds/bounds-check.ts';
import { RULES } from './tracker/core/rules.ts';
import { buildExchange, type Form } from './tracker/exchange.ts';
import { Heads } from './tracker/heads.ts';
import { arePrepared, type Plans, prepare } from './tracker/prepare.ts';
import { Probes } from './tracker/probes.ts';
import { collectReplies, type Reply } from './tracker/replies.ts';
import { notePoll, trackCalls } from './tracker/track.ts';
import type { TrackedCall } from './tracker/tracked-call.ts';
import { isTracked, listUntrackedCalls } from './untracked-calls.ts';

/** With a fallback URL, the wait for an unreachable node. It counts from the first lookup of the outage. */
const SESSION_WAIT_BEFORE_FALLBACK_MS = 1_000;
const NO_CALLS: readonly TrackedCall[] = [];

/** Fixes each call's requirement, and then performs the actions of `next` until an answer meets it. */
export class Dispatcher {
  readonly probes: Probes;
  readonly heads: Heads;
  readonly #options: BackendCallerOptions;
  readonly #caller: BackendCaller;
  readonly #bounds: BoundsCheck;
  readonly #routing: RouterOptions;

  constructor(options: BackendCallerOptions) {
    this.#options = options;
    this.#caller = new BackendCaller(options);
    this.probes = new Probes({ ...options, handler: this });
    this.#bounds = new BoundsCheck(options.clock, this.probes);
    this.heads = new Heads(options, this.probes);
    this.#routing = { ...options, probes: this.probes, latencies: this.#caller.latencies, handler: this };
  }

  /**
   * @throws GATEWAY_NO_SESSION, GATEWAY_NO_ANSWER, GATEWAY_ANSWER_TOO_LARGE, GATEWAY_SERVICER_UNKNOWN,
   * GATEWAY_BLOCK_UNAVAILABLE, GATEWAY_FULL, GATEWAY_CANCELLED
   */
  async relay(call: RelayCall): Promise<RelayResult> {
    const { picker, settings, clock } = this.#options;
    const delivery = new Delivery(call, settings.service(call.service), clock.monotonicMs());
    const fallback = delivery.hasFallback ? picker.fallback(call.application, call.service) : undefined;
    if (call.servicer !== FALLBACK) await this.#findSeats(delivery);
    if (call.servicer === undefined) this.probes.noteTraffic(delivery.seats);
    else if (fallback === undefined && !delivery.seats.some(({ address }) => address === call.servicer))
      throw gatewayError('GATEWAY_SERVICER_UNKNOWN');
    const backends = fallback === undefined ? delivery.seats : [...delivery.seats, fallback];
    if (isTracked(delivery)) await trackCalls(delivery, backends, this.heads, clock.monotonicMs());
    else delivery.onTracked(listUntrackedCalls(delivery, backends[0]?.tracker), undefined);
    const router = new Router(this.#routing, delivery);
    if (router.affinity?.isAfterWrite) await router.awaitCatchUp();
    try {
      await this.#search(router, fallback);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      delivery.onError(error);
    }
    this.#noteOutcome(delivery);
    router.affinity?.noteOutcome(clock.monotonicMs());
    return conclude(delivery, this.heads);
  }

  async #findSeats(delivery: Delivery): Promise<void> {
    const { picker, clock } = this.#options;
    const { call, hasFallback, servicersUntilMs } = delivery;
    const untilMs = Math.min(
      servicersUntilMs,
      hasFallback ? (picker.nodeSilentSinceMs ?? clock.monotonicMs()) + SESSION_WAIT_BEFORE_FALLBACK_MS : Infinity,
    );
    try {
      delivery.onSeats(await picker.seats(call.application, call.service, { untilMs, signal: call.signal }));
    } catch (error) {
      if (!hasFallback || !hasCode(error, 'GATEWAY_NO_SESSION')) throw error;
      delivery.onNoSession();
    }
  }

  async #search(router: Router, fallback: Backend | undefined): Promise<void> {
    const { delivery } = router;
    const { signal } = delivery.call;
    for (;;) {
      const action = next(delivery, this.#options.clock.monotonicMs());
      switch (action.type) {
        case 'try':
        case 'hedge': {
          const seat = router.pick();
          if (seat === undefined) {
            delivery.onNoServicer();
            break;
          }
          await (action.type === 'hedge' ? this.#tryWithHedge(router, seat) : this.#try(delivery, seat, signal));
          delivery.onServicerTried();
          break;
        }
        case 'wait':
          await (action.until === 'seats' ? this.#findSeats(delivery) : this.#wait(delivery, action));
          break;
        case 'fallback':
          if (action.to === 'post') delivery.onStreamsGivenUp();
          else if (action.to === 'url') {
            await this.#try(delivery, fallback!, signal);
            delivery.onFallbackTried(action.calls);
          } else {
            await this.#try(delivery, action.backend, signal, action.calls);
            delivery.onLastResortTried();
          }
          break;
        case 'done':
          return;
      }
    }
  }

  async #wait(delivery: Delivery, wait: Wait): Promise<void> {
    if (wait.until === 'second-opinion') return delivery.onSecondOpinion(await isErrorConfirmed(delivery));
    await sleep(this.#options.clock, wait.delayMs);
    if (wait.until === 'session') delivery.onSessionAwaited();
    else delivery.onBlockAwaited(wait.calls);
  }

  /** Asks a second servicer if the first is slower than 95 % of such requests. The first answer cancels the other. */
  async #tryWithHedge(router: Router, seat: Seat): Promise<void> {
    const { delivery, hedgeAfterMs: delayMs } = router;
    const { clock, metrics } = this.#options;
    const { service, signal } = delivery.call;
    const controller = new AbortController();
    const cancel = (): void => controller.abort();
    signal?.addEventListener('abort', cancel);
    let cancelTimer: (() => void) | undefined;
    let first!: Promise<void>;
    let isLate = false;
    try {
      const race = new Promise<unknown>((resolve, reject) => {
        cancelTimer = clock.after(delayMs, () => resolve('late'));
        first = this.#try(delivery, seat, controller.signal);
        first.then(resolve, reject);
      });
      isLate = (await race) === 'late';
      const other = isLate ? router.pick() : undefined;
      if (other === undefined) return await first;
      // A budget that covers only one relay must not fail the first.
      const second = this.#try(delivery, other, controller.signal).catch((error: unknown) => {
        if (!hasCode(error, 'GATEWAY_BUDGET_SPENT')) throw error;
      });
      let hasWon = await Promise.race([first.then(() => false), second.then(() => true)]);
      if (!delivery.isOver) hasWon = await Promise.all([first, second]).then(() => !hasWon && delivery.isOver);
      if (hasWon) seat.reputation.recordLatency(delayMs, true);
      metrics.hedges.inc({ service, result: hasWon ? 'won' : 'lost' });
    } finally {
      cancelTimer?.();
      signal?.removeEventListener('abort', cancel);
      // Otherwise no try is under way, and aborting would only build an error with its stack.
      if (isLate) cancel();
    }
  }

  /** Sends the open calls to one backend, and verifies its answers. */
  async #try(
    delivery: Delivery,
    backend: Backend,
    signal: AbortSignal | undefined,
    given = delivery.open,
  ): Promise<void> {
    const { call, settings } = delivery;
    delivery.onTry(backend);
    const checksChain = call.servicer === undefined && settings.chain_id !== undefined;
    if (checksChain && !(await this.probes.verifyChain(backend))) return delivery.onSkip(backend);
    const nowMs = this.#options.clock.monotonicMs();
    const plans: Plans = new Map();
    for (const one of given) plans.set(one, one.plan(backend, delivery.hasWrite, nowMs));
    const probing = this.#prepare(delivery, backend, plans, nowMs);
    if (probing !== undefined) await probing;
    if (plans.size === 0 && given.length > 0) return delivery.onSkip(backend);
    // Every try passes this point, and nothing is awaited between it and the sending.
    if (delivery.isOver || signal?.aborted) return;
    const again = await this.#send(delivery, backend, plans, signal);
    if (again.length > 0) await this.#try(delivery, backend, signal, again);
  }

  /** Returns the calls that the backend should get again, because it may have refused the gateway's rewriting. */
  async #send(
    delivery: Delivery,
    backend: Backend,
    plans: Plans,
    signal: AbortSignal | undefined,
  ): Promise<readonly TrackedCall[]> {
    const { clock } = this.#options;
    const asked = [...plans.keys()];
    const form = formOf(delivery, plans);
    const exchange = buildExchange(backend, delivery.call.request, [...plans.values()], form, clock.monotonicMs());
    const received = await this.#caller.call(delivery, backend, exchange, signal);
    if (received === 'again') return asked;
    if (received === undefined) delivery.onNoAnswer();
    // A hedge may have answered meanwhile.
    if (received === undefined || (!delivery.hasWrite && delivery.isOver)) {
      received?.outcome.stream?.destroy();
      return NO_CALLS;
    }
    const replies = collectReplies(exchange, received.parts, clock.monotonicMs());
    const probing = this.#bounds.addEvidence(delivery, exchange, replies);
    if (probing !== undefined) await probing;
    const answered = this.#receive(delivery, backend, asked, replies, received);
    return answered.some(repeatsWithTag) ? answered.filter(repeatsWithTag) : NO_CALLS;
  }

  /** Returns undefined if there is no probe to wait for. */
  #prepare(
    { call, settings, hasWrite, untilMs }: Delivery,
    backend: Backend,
    plans: Plans,
    nowMs: number,
  ): Promise<void> | undefined {
    const isCached = settings.cache && !call.skipsCache;
    if (hasWrite || call.isProbe || arePrepared(plans, backend, isCached, nowMs)) return undefined;
    return prepare(plans, {
      probes: this.probes,
      clock: this.#options.clock,
      backend,
      account: call.account,
      isCached,
      untilMs,
    });
  }

  /** Verifies and scores a response. Returns the open calls that it has answered. */
  #receive(
    delivery: Delivery,
    backend: Backend,
    asked: readonly TrackedCall[],
    replies: readonly (Reply | undefined)[],
    { outcome, parts }: Received,
  ): readonly TrackedCall[] {
    const { call } = delivery;
    const result = { servicer: backend.address, ...outcome };
    const nowMs = this.#options.clock.monotonicMs();
    const answered: TrackedCall[] = [];
    for (const [i, one] of asked.entries()) {
      if (replies[i] === undefined || one.isSettled) continue;
      const { seeksHistory } = one;
      one.add(backend, replies[i], result, nowMs);
      if (one.seeksHistory && !seeksHistory) delivery.onHistoryLacked();
      answered.push(one);
      if (!call.isProbe) this.#reportDecision(one);
    }
    const isRefusal = delivery.poorResult?.response === outcome.response;
    if (!call.isClientsChoice && !isRefusal) this.#caller.scorer.scoreAnswer(delivery, backend, answered, outcome);
    if (call.isProbe || (answered.length === 0 && !delivery.isAnswered)) {
      delivery.onOpaqueAnswer(result);
      return NO_CALLS;
    }
    outcome.stream?.destroy();
    delivery.onAnswer(answered, parts.unmatched);
    return answered;
  }

  /** The log leaves out the usual case, in which the first answer is delivered. */
  #reportDecision({ call, attempts, isSettled }: TrackedCall): void {
    const { log, onDecision } = this.#options;
    const { rule, verdict, backend } = attempts.at(-1)!;
    const decision = { rule, verdict, service: backend.service, servicer: backend.address, method: call.method };
    onDecision?.(decision);
    if (!isSettled || attempts.length > 1) log.debug(decision, RULES[rule].summary);
  }

  #noteOutcome({ call, isRead, mayBeDone, isAnswered, opaqueResult, calls, open, tried, suspects }: Delivery): void {
    const backend = calls[0]?.attempts[0]?.backend ?? tried.at(-1);
    if (call.isProbe || backend === undefined) return;
    const nowMs = this.#options.clock.monotonicMs();
    for (const one of calls) notePoll(one, nowMs);
    const isServed = opaqueResult !== undefined || (isAnswered && open.length === 0);
    if (isServed && isRead) for (const one of suspects) blame(one.backend.reputation, nowMs, one.reason);
    // The method table cannot tell what these show, so later reads share nothing with earlier ones.
    if (!isRead || calls.length === 0) backend.tracker.epoch++;
    opaqueResult?.stream?.pause().on('data', () => backend.tracker.epoch++);
    if (isRead || !mayBeDone || call.isClientsChoice) return;
    // Some chains seal a block for each transaction at once.
    this.heads.show(backend, undefined);
  }
}

function repeatsWithTag(one: TrackedCall): boolean {
  return one.repeatsWithTag;
}

function formOf({ hasWrite, call, isAnswered }: Delivery, plans: Plans): Form {
  if (hasWrite || call.isProbe || plans.size === 0) return 'as-written';
  return isAnswered ? 'later' : 'first';
}
