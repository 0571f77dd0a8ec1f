import { sleep } from '#runtime/clock.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { BackendCaller, type BackendCallerOptions, type Received } from './backend-caller.ts';
import { blame } from './core/scoreboard.ts';
import { Delivery } from './delivery.ts';
import { gatewayError } from './errors.ts';
import type { RelayCall, RelayResult } from './relay-call.ts';
import { type Backend, FALLBACK, type Seat } from './route-picker.ts';
import { isErrorConfirmed, isMisspelt, mayFindHistory } from './routing/further-tries.ts';
import { Router, type RouterOptions } from './routing/router.ts';
import { BoundsCheck } from './tracker/bounds/bounds-check.ts';
import { RULES } from './tracker/core/rules.ts';
import { buildExchange, type Form } from './tracker/exchange.ts';
import { Heads } from './tracker/heads.ts';
import { arePrepared, type Plans, prepare } from './tracker/prepare.ts';
import { Probes } from './tracker/probes.ts';
import { collectReplies, type Reply } from './tracker/replies.ts';
import { mayFindArchive } from './tracker/suitability.ts';
import { notePoll, trackCalls } from './tracker/track.ts';
import type { TrackedCall } from './tracker/tracked-call.ts';
import { isTracked, listUntrackedCalls } from './untracked-calls.ts';

/** Tries per pass, including hedges. Each goes to another owner. As many backends may be probed in vain. */
const MAX_TRIES = 3;
/** The waits before further passes. If no backend has a block, one usually has it a moment later. */
const PASS_WAITS_MS = [100, 250, 650];
/** If every servicer rejects the session, the gateway's node or theirs may be about to catch up. */
const SESSION_RETRY_MS = 200;
const MAX_SESSION_RETRIES = 15;
/** With a fallback URL, the wait for an unreachable node. It counts from the first lookup of the outage. */
const SESSION_WAIT_BEFORE_FALLBACK_MS = 1_000;

/** Fixes each call's requirement, and then tries backends until an answer meets it. */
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
   * GATEWAY_BLOCK_UNAVAILABLE, GATEWAY_CANCELLED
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
    else delivery.calls = listUntrackedCalls(delivery, backends[0]?.tracker);
    const router = new Router(this.#routing, delivery);
    if (router.affinity?.isAfterWrite) await router.awaitCatchUp();
    try {
      await this.#search(router, fallback);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      delivery.error = error;
    }
    this.#noteOutcome(delivery);
    router.affinity?.noteOutcome(clock.monotonicMs());
    return delivery.conclude(this.heads);
  }

  async #findSeats(delivery: Delivery): Promise<void> {
    const { picker, clock } = this.#options;
    const { call, hasFallback, servicersUntilMs } = delivery;
    const untilMs = Math.min(
      servicersUntilMs,
      hasFallback ? (picker.nodeSilentSinceMs ?? clock.monotonicMs()) + SESSION_WAIT_BEFORE_FALLBACK_MS : Infinity,
    );
    try {
      delivery.seats = await picker.seats(call.application, call.service, { untilMs, signal: call.signal });
    } catch (error) {
      if (!hasFallback || !hasCode(error, 'GATEWAY_NO_SESSION')) throw error;
      [delivery.seats, delivery.lastFailure] = [[], 'GATEWAY_NO_SESSION'];
    }
  }

  async #search(router: Router, fallback: Backend | undefined): Promise<void> {
    const { delivery } = router;
    for (;;) {
      const seat = this.#hasTriesLeft(delivery) ? router.pick() : undefined;
      if (seat !== undefined) await this.#trySeat(router, seat);
      else if (!(await this.#recover(delivery, fallback))) return;
      if (!delivery.isOver) await this.#tryLastResort(delivery);
      if (delivery.isOver || (await isErrorConfirmed(delivery))) return;
      if (delivery.seats.length > 0) await this.#findSeats(delivery);
    }
  }

  #hasTriesLeft(delivery: Delivery): boolean {
    const { servicersUntilMs, tried, earlierTries, skipped, calls, seats } = delivery;
    const nowMs = this.#options.clock.monotonicMs();
    if (servicersUntilMs - nowMs < 1 || isMisspelt(delivery)) return false;
    if (skipped.length >= MAX_TRIES && calls.some(({ isLacking }) => isLacking)) return false;
    if (tried.length - earlierTries < MAX_TRIES) return true;
    // One archive among many pruned backends must be found. Each refusal is remembered, so this is rare.
    const untried = seats.filter((one) => !delivery.hasTriedOwnerOf(one));
    return mayFindArchive(delivery.open, untried, nowMs) || mayFindHistory(delivery, untried, nowMs);
  }

  #trySeat(router: Router, seat: Seat): Promise<void> {
    const { delivery } = router;
    const { call, settings, tried, earlierTries } = delivery;
    const canHedge = settings.hedge && delivery.isRead && call.servicer === undefined;
    if (canHedge && tried.length - earlierTries + 1 < MAX_TRIES) return this.#tryWithHedge(router, seat);
    return this.#try(delivery, seat, call.signal);
  }

  /** No servicer is left to try. Returns true once some may be tried again. */
  async #recover(delivery: Delivery, fallback: Backend | undefined): Promise<boolean> {
    const { clock } = this.#options;
    if (delivery.withoutStreams?.size) {
      // A stream that ends soon also works with POST.
      delivery.withoutStreams = undefined;
      return true;
    }
    const leftMs = delivery.servicersUntilMs - clock.monotonicMs();
    const isSessionRejected = delivery.rejections.size > 0 && delivery.tried.length === 0;
    if (isSessionRejected && leftMs >= 1 && ++delivery.sessionRetries <= MAX_SESSION_RETRIES) {
      delivery.rejections.clear();
      await sleep(clock, Math.min(SESSION_RETRY_MS, leftMs));
      return true;
    }
    // An absence that has its evidence stands without the fallback URL, and without a wait.
    const open = delivery.open.filter(({ best }) => best?.reply.summary.outcome !== 'absent');
    const wantsFallback = !delivery.isAnswered || open.some(({ best }) => best?.verdict !== 'confirm');
    if (fallback && wantsFallback && !delivery.tried.includes(fallback))
      await this.#try(delivery, fallback, delivery.call.signal);
    const waitMs = this.#findWaitMs(delivery, open);
    if (waitMs === undefined) return false;
    await sleep(clock, waitMs);
    delivery.beginPass(open);
    return true;
  }

  async #tryLastResort(delivery: Delivery): Promise<void> {
    const calls = delivery.open.filter(({ lastResort }) => lastResort !== undefined);
    if (calls.length === 0 || delivery.servicersUntilMs - this.#options.clock.monotonicMs() < 1) return;
    await this.#try(delivery, calls[0]!.lastResort!, delivery.call.signal, calls);
  }

  /** The wait before another pass, if one may help these calls. With some answer, or for a future block, they wait once. */
  #findWaitMs({ pass, isOver, untilMs }: Delivery, calls: readonly TrackedCall[]): number | undefined {
    const waitMs = PASS_WAITS_MS[pass];
    if (isOver || waitMs === undefined || this.#options.clock.monotonicMs() + 2 * waitMs > untilMs) return undefined;
    const lacking = calls.filter(({ isSettled, isLacking }) => isLacking && !isSettled);
    return lacking.some(({ best, requirement }) => pass === 0 || (best === undefined && !requirement.future))
      ? waitMs
      : undefined;
  }

  /** Asks a second servicer if the first is slower than 95 % of such requests. The first answer cancels the other. */
  async #tryWithHedge(router: Router, seat: Seat): Promise<void> {
    const { delivery, hedgeAfterMs: delayMs } = router;
    const { clock, metrics } = this.#options;
    const { service, signal } = delivery.call;
    const controller = new AbortController();
    const cancel = (): void => controller.abort();
    signal?.addEventListener('abort', cancel);
    let cancelTimer = (): void => undefined;
    const late = new Promise<'late'>((resolve) => {
      cancelTimer = clock.after(delayMs, () => resolve('late'));
    });
    try {
      const first = this.#try(delivery, seat, controller.signal);
      const other = (await Promise.race([first, late])) === 'late' ? router.pick() : undefined;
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
      cancelTimer();
      signal?.removeEventListener('abort', cancel);
      cancel();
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
    if (!delivery.tried.includes(backend)) delivery.tried.push(backend);
    const checksChain = call.servicer === undefined && settings.chain_id !== undefined;
    if (checksChain && !(await this.probes.verifyChain(backend))) return delivery.skip(backend);
    const nowMs = this.#options.clock.monotonicMs();
    const plans: Plans = new Map();
    for (const one of given) plans.set(one, one.plan(backend, delivery.hasWrite, nowMs));
    const probing = this.#prepare(delivery, backend, plans, nowMs);
    if (probing !== undefined) await probing;
    if (plans.size === 0 && given.length > 0) return delivery.skip(backend);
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
  ): Promise<TrackedCall[]> {
    const { clock } = this.#options;
    const asked = [...plans.keys()];
    const form = formOf(delivery, plans);
    const exchange = buildExchange(backend, delivery.call.request, [...plans.values()], form, clock.monotonicMs());
    const received = await this.#caller.call(delivery, backend, exchange, signal);
    if (received === 'again') return asked;
    if (received === undefined) delivery.giveUpLostWrites();
    // A hedge may have answered meanwhile.
    if (received === undefined || (!delivery.hasWrite && delivery.isOver)) {
      received?.outcome.stream?.destroy();
      return [];
    }
    const replies = collectReplies(exchange, received.parts, clock.monotonicMs());
    const probing = this.#bounds.addEvidence(delivery, exchange, replies);
    if (probing !== undefined) await probing;
    return this.#receive(delivery, backend, asked, replies, received).filter(({ repeatsWithTag }) => repeatsWithTag);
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
  ): TrackedCall[] {
    const { call, hasWrite } = delivery;
    const result = { servicer: backend.address, ...outcome };
    const nowMs = this.#options.clock.monotonicMs();
    const answered: TrackedCall[] = [];
    for (const [i, one] of asked.entries()) {
      if (replies[i] === undefined || one.isSettled) continue;
      const { seeksHistory } = one;
      one.add(backend, replies[i], result, nowMs);
      // A backend that was skipped for lagging may have the old data.
      if (one.seeksHistory && !seeksHistory) delivery.skipped = [];
      answered.push(one);
      if (!call.isProbe) this.#reportDecision(one);
    }
    const isRefusal = delivery.poorResult?.response === outcome.response;
    if (!call.isClientsChoice && !isRefusal) this.#caller.scorer.scoreAnswer(delivery, backend, answered, outcome);
    if (call.isProbe || (answered.length === 0 && !delivery.isAnswered)) {
      delivery.takeOpaque(result);
      return [];
    }
    outcome.stream?.destroy();
    if (hasWrite) [delivery.calls, delivery.unmatched] = [answered, parts.unmatched];
    delivery.isAnswered = true;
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

function formOf({ hasWrite, call, isAnswered }: Delivery, plans: Plans): Form {
  if (hasWrite || call.isProbe || plans.size === 0) return 'as-written';
  return isAnswered ? 'later' : 'first';
}
