import { sleep } from '../../../runtime/clock.ts';
import { CodedError, hasCode } from '../../../runtime/errors.ts';
import type { Account } from './accounts/account.ts';
import { BackendCaller, type BackendCallerOptions, topicOf } from './backend-caller.ts';
import { isRead } from './core/read-calls.ts';
import { Reputation } from './core/reputation.ts';
import { mayBeBackendError } from './core/response-check.ts';
import { BACKEND_ERRORS } from './core/rpc/error-kind.ts';
import { needsArchive, type Tag } from './core/rpc/methods.ts';
import { withCalls } from './core/rpc/rpc-exchange.ts';
import { blame } from './core/scoreboard.ts';
import { Delivery } from './delivery.ts';
import { gatewayError } from './errors.ts';
import type { RelayCall, RelayResult } from './relay-call.ts';
import { type Backend, FALLBACK, type Seat } from './route-picker.ts';
import { NEVER } from './tracker/core/backend-view.ts';
import { findSubject, isOnChain, type Subject, toRequirement } from './tracker/core/requirement.ts';
import { Exchange, type Question } from './tracker/exchange.ts';
import { Heads } from './tracker/heads.ts';
import { findWantedViews, Inquiry } from './tracker/inquiry.ts';
import { Probes } from './tracker/probes.ts';

/** Tries per pass, including hedges. Each goes to another owner. As many backends may be probed in vain. */
const MAX_TRIES = 3;
/** The waits before further passes. If no backend has a block, one usually has it a moment later. */
const PASS_WAITS_MS = [100, 250, 650];
/** If every servicer rejects the session, the gateway's node or theirs may be about to catch up. */
const SESSION_RETRY_MS = 200;
const MAX_SESSION_RETRIES = 15;
/** With a fallback URL, the wait for an unreachable node. */
const SESSION_WAIT_BEFORE_FALLBACK_MS = 1_000;
/** A transaction usually reaches the other backends within this time. */
const WRITE_AFFINITY_MS = 10_000;

/** Fixes each call's requirement, and then tries backends until an answer meets it. */
export class Dispatcher {
  readonly probes: Probes;
  readonly heads: Heads;
  readonly #options: BackendCallerOptions;
  readonly #caller: BackendCaller;
  /** For each API key and service, the servicer of the latest write. */
  readonly #writes = new WeakMap<Account, Map<string, { readonly address: string; readonly untilMs: number }>>();

  constructor(options: BackendCallerOptions) {
    this.#options = options;
    this.#caller = new BackendCaller(options);
    this.probes = new Probes({ ...options, handler: this });
    this.heads = new Heads(options, this.probes);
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
    await this.#require(delivery, fallback === undefined ? delivery.seats : [...delivery.seats, fallback]);
    try {
      await this.#search(delivery, fallback);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      delivery.error = error;
    }
    this.#noteOutcome(delivery);
    return delivery.conclude(this.heads);
  }

  async #findSeats(delivery: Delivery): Promise<void> {
    const { picker, clock } = this.#options;
    const { call, hasFallback, servicersUntilMs } = delivery;
    const untilMs = Math.min(
      servicersUntilMs,
      hasFallback ? clock.monotonicMs() + SESSION_WAIT_BEFORE_FALLBACK_MS : Infinity,
    );
    try {
      delivery.seats = await picker.seats(call.application, call.service, { untilMs, signal: call.signal });
    } catch (error) {
      if (!hasFallback || !hasCode(error, 'GATEWAY_NO_SESSION')) throw error;
      [delivery.seats, delivery.lastFailure] = [[], 'GATEWAY_NO_SESSION'];
    }
  }

  async #require(delivery: Delivery, backends: readonly Backend[]): Promise<void> {
    const { settings } = delivery;
    const { request, isClientsChoice, isProbe, minBlock } = delivery.call;
    const tracker = backends[0]?.tracker;
    if (tracker === undefined || isClientsChoice || request.rpc.form !== 'json-rpc') return;
    const calls = request.rpc.calls.filter(({ id }) => id !== undefined);
    const subjects = calls.map(
      (one): Subject =>
        delivery.isRead || isRead(withCalls(request, [one]), settings.reads)
          ? findSubject(one, request.path)
          : { kind: 'write' },
    );
    if (!isProbe) await this.heads.refresh(backends, subjects);
    const { hasHeights } = tracker;
    delivery.epoch = tracker.epoch;
    delivery.inquiries = subjects.map((one, i) => {
      const subject: Subject = hasHeights || isProbe || !isOnChain(one) ? one : { kind: 'opaque' };
      return new Inquiry(calls[i]!, toRequirement(subject, tracker, settings, minBlock));
    });
  }

  async #search(delivery: Delivery, fallback: Backend | undefined): Promise<void> {
    const { clock } = this.#options;
    const { call, settings, rejections } = delivery;
    const canHedge = settings.hedge && delivery.isRead && call.servicer === undefined;
    for (let pass = 0, spent = 0, sessionRetries = 0; ; ) {
      const leftMs = delivery.servicersUntilMs - clock.monotonicMs();
      const tries = delivery.tried.length - spent;
      const probed = delivery.inquiries.some(({ isLacking }) => isLacking) ? delivery.skipped.length : 0;
      const seat = leftMs >= 1 && Math.max(tries, probed) < MAX_TRIES ? this.#pick(delivery, pass) : undefined;
      if (seat !== undefined) {
        await (canHedge && tries + 1 < MAX_TRIES
          ? this.#tryWithHedge(delivery, seat, pass)
          : this.#try(delivery, seat, call.signal));
      } else if (delivery.withoutStreams?.size) {
        // A stream that ends soon also works with POST.
        delivery.withoutStreams = undefined;
      } else if (
        rejections.size > 0 &&
        delivery.tried.length === 0 &&
        leftMs >= 1 &&
        ++sessionRetries <= MAX_SESSION_RETRIES
      ) {
        rejections.clear();
        await sleep(clock, Math.min(SESSION_RETRY_MS, leftMs));
      } else {
        // An absence that has its evidence stands without the fallback URL, and without a wait.
        const open = delivery.open.filter(({ best }) => best?.finding.reading.outcome !== 'absent');
        const wantsFallback = !delivery.isAnswered || open.some(({ best }) => best?.verdict !== 'confirm');
        if (fallback && wantsFallback && !delivery.tried.includes(fallback))
          await this.#try(delivery, fallback, call.signal);
        const waitMs = PASS_WAITS_MS[pass++] ?? Number.POSITIVE_INFINITY;
        const mayHelp = open.some(
          ({ isSettled, isLacking, best }) => !isSettled && isLacking && (best === undefined || pass === 1),
        );
        if (delivery.isOver || !mayHelp || clock.monotonicMs() + 2 * waitMs > delivery.untilMs) return;
        await sleep(clock, waitMs);
        const hasLacked = (backend: Backend): boolean =>
          open.some(({ opinions }) => opinions.findLast((one) => one.backend === backend)?.verdict === 'reject');
        [delivery.tried, delivery.skipped] = [delivery.tried.filter((backend) => !hasLacked(backend)), []];
        spent = delivery.tried.length;
      }
      if (delivery.isOver) return;
      if (delivery.seats.length > 0) await this.#findSeats(delivery);
    }
  }

  /** Routing only saves relays. No guarantee depends on it. */
  #pick(delivery: Delivery, pass: number): Seat | undefined {
    const { call, settings, seats, open, tried, skipped, rejections } = delivery;
    const { servicer, avoided, account, request } = call;
    if (seats[0] === undefined) return undefined;
    const { tracker } = seats[0];
    const nowMs = this.#options.clock.monotonicMs();
    const hasTopics = seats.some(({ reputation }) => reputation.methods.size > 0);
    const topics = hasTopics
      ? [...new Set((open.length > 0 ? open : [undefined]).map((one) => topicOf(delivery, seats[0]!, one?.call)))]
      : [];
    const candidates = seats.filter(
      ({ address, owner, view, route, reputation }) =>
        (servicer === undefined ? !view.isForeign : address === servicer) &&
        !tried.some((one) => (pass === 0 ? one.owner === owner : one.address === address)) &&
        !skipped.some((one) => one.address === address) &&
        !delivery.withoutStreams?.has(address) &&
        rejections.get(address) !== route.session.session_height &&
        // A servicer is not paid for repeating that it lacks a method.
        !(
          delivery.isAnswered &&
          hasTopics &&
          topics.every((topic) => reputation.methods.get(topic)?.isBackingOff(nowMs, BACKEND_ERRORS.unsupported))
        ),
    );
    const wanted = open.map((one) => one.wish()).filter(({ height }) => height >= 0n);
    const has = ({ view }: Seat): boolean =>
      !view.isAhead && wanted.every(({ tag, height }) => view.heightAt(tag, nowMs) >= height);
    const write = account && this.#writes.get(account)?.get(call.service);
    const isAfterWrite =
      write !== undefined &&
      nowMs < write.untilMs &&
      delivery.isRead &&
      (open.length === 0 || open.some((one) => one.isLocal));
    const preferred = isAfterWrite ? write.address : call.preferred;
    const seat = this.#options.picker.pick(candidates, {
      topics,
      needs: pass > 0 && wanted.length > 0 ? has : undefined,
      handicap: (one) => {
        if (avoided?.includes(one.address) || avoided?.includes(one.owner)) return 3;
        if (wanted.length > 0 ? has(one) : isAfterWrite && one.address === preferred) return 0;
        return nowMs < one.view.laggingUntilMs ? 2 : 1;
      },
      favorite: preferred === undefined ? undefined : seats.find(({ address }) => address === preferred),
      trials:
        pass + tried.length + skipped.length + rejections.size > 0 ? 'none' : delivery.isRead ? 'hidden' : 'noticeable',
      slowAboveMs: this.#caller.latencies.slowAboveMs(delivery.kind),
      isArchival:
        settings.archival_check && needsArchive(request.rpc, tracker.highest - BigInt(settings.archival_depth)),
    });
    // A new epoch keeps equal calls from waiting for the trial of a slow servicer.
    if (seat?.reputation.isSlow && candidates.some(({ reputation }) => reputation.state(nowMs) === 'healthy'))
      tracker.epoch++;
    // Otherwise a client could steer everybody's traffic, by sending its slow or failing requests to one servicer.
    return seat && call.isClientsChoice ? { ...seat, reputation: new Reputation() } : seat;
  }

  /** Asks a second servicer if the first is slower than 95 % of such requests. The first answer cancels the other. */
  async #tryWithHedge(delivery: Delivery, seat: Seat, pass: number): Promise<void> {
    const { clock, metrics } = this.#options;
    const { service, signal } = delivery.call;
    const controller = new AbortController();
    const cancel = (): void => controller.abort();
    signal?.addEventListener('abort', cancel);
    const delayMs = Math.min(this.#caller.latencies.hedgeAfterMs(delivery.kind), delivery.settings.try_timeout_ms / 2);
    let cancelTimer = (): void => undefined;
    const late = new Promise<'late'>((resolve) => {
      cancelTimer = clock.after(delayMs, () => resolve('late'));
    });
    try {
      const first = this.#try(delivery, seat, controller.signal);
      const other = (await Promise.race([first, late])) === 'late' ? this.#pick(delivery, pass) : undefined;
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

  /** Sends the open calls to one backend, and adds its answers to their inquiries. */
  async #try(
    delivery: Delivery,
    backend: Backend,
    signal: AbortSignal | undefined,
    given = delivery.open,
  ): Promise<void> {
    const { clock } = this.#options;
    const { call, hasWrite } = delivery;
    if (!delivery.tried.includes(backend)) delivery.tried.push(backend);
    const questions = await this.#prepare(delivery, backend, given);
    if (questions === undefined) {
      delivery.tried = delivery.tried.filter((one) => one !== backend);
      return void delivery.skipped.push(backend);
    }
    if (delivery.isOver || signal?.aborted) return;
    const asked = [...questions.keys()];
    const form =
      hasWrite || call.isProbe || asked.length === 0 ? 'as-written' : delivery.isAnswered ? 'later' : 'first';
    const exchange = new Exchange(backend, call.request, [...questions.values()], form, clock.monotonicMs());
    const outcome = await this.#caller.call(delivery, backend, exchange, signal);
    if (outcome === 'again') return this.#try(delivery, backend, signal, asked);
    if (outcome === undefined && hasWrite && delivery.mayBeDone) delivery.giveUpWrites();
    if (outcome === undefined || (!hasWrite && delivery.isOver)) return void outcome?.stream?.destroy();
    const result = { servicer: backend.address, ...outcome };
    const nowMs = clock.monotonicMs();
    const findings = exchange.examine(nowMs);
    const answered = asked.filter((one, i) => findings[i] !== undefined && !one.isSettled);
    for (const [i, finding] of findings.entries())
      if (finding !== undefined) asked[i]!.add(backend, finding, result, nowMs);
    const isRefusal = delivery.poorResult?.response === outcome.response;
    if (!call.isClientsChoice && !isRefusal) this.#caller.score(delivery, backend, answered);
    if (call.isProbe || (answered.length === 0 && !delivery.isAnswered)) {
      const isDoubtful = asked.length === 0 && !hasWrite && !result.stream && mayBeBackendError(result.response);
      if (isDoubtful && delivery.poorResult?.response.status !== result.response.status) delivery.poorResult = result;
      else delivery.opaqueResult = result;
      return;
    }
    outcome.stream?.destroy();
    if (hasWrite) [delivery.inquiries, delivery.unmatched] = [answered, exchange.unmatched];
    delivery.isAnswered = true;
    const refused = answered.filter((one) => one.wantsTag === backend && questions.get(one)!.pinned !== undefined);
    if (refused.length > 0) await this.#try(delivery, backend, signal, refused);
  }

  /** Probes for the evidence that the calls will need. Returns those that the backend can answer, if there are any. */
  async #prepare(
    { call, settings, hasWrite }: Delivery,
    backend: Backend,
    inquiries: readonly Inquiry[],
  ): Promise<Map<Inquiry, Question> | undefined> {
    const { clock } = this.#options;
    const { view } = backend;
    if (call.servicer === undefined && settings.chain_id !== undefined && !(await this.probes.verifyChain(backend)))
      return undefined;
    const questions = new Map(inquiries.map((one) => [one, one.question(backend, hasWrite)]));
    if (hasWrite || call.isProbe || questions.size === 0) return questions;
    const unlocated = inquiries.filter(({ emptyBlock }) => emptyBlock !== undefined);
    if (unlocated.length > 0)
      await Promise.all(
        unlocated.map(async (one) => {
          const located = (await this.probes.locate(backend, one.emptyBlock!, call.account))?.number;
          if (located !== undefined) questions.set(one, { ...questions.get(one)!, located, proof: located });
          else questions.delete(one);
        }),
      );
    const probed = new Set<Tag>();
    for (const [one, question] of questions) {
      for (const { tag, height, isNeeded } of findWantedViews(question, view, settings.cache && !call.skipsCache)) {
        if (view.heightAt(tag, clock.monotonicMs()) < height && !probed.has(tag)) {
          probed.add(tag);
          await this.probes.askHead(backend, tag, NEVER, call.account);
        }
        if (!isNeeded || view.heightAt(tag, clock.monotonicMs()) >= height) continue;
        one.isLacking = true;
        questions.delete(one);
      }
    }
    return questions.size > 0 ? questions : undefined;
  }

  #noteOutcome({
    call,
    isRead,
    mayBeDone,
    isAnswered,
    opaqueResult,
    inquiries,
    open,
    tried,
    suspects,
  }: Delivery): void {
    const backend = inquiries[0]?.opinions[0]?.backend ?? tried.at(-1);
    if (call.isProbe || backend === undefined) return;
    const nowMs = this.#options.clock.monotonicMs();
    const isServed = opaqueResult !== undefined || (isAnswered && open.length === 0);
    if (isServed && isRead) for (const one of suspects) blame(one.backend.reputation, nowMs, one.reason);
    // The method table cannot tell what these show, so later reads share nothing with earlier ones.
    if (!isRead || inquiries.length === 0) backend.tracker.epoch++;
    opaqueResult?.stream?.pause().on('data', () => backend.tracker.epoch++);
    if (isRead || !mayBeDone || call.isClientsChoice) return;
    // Some chains seal a block for each transaction at once.
    this.heads.show(backend, undefined);
    const write = { address: backend.address, untilMs: nowMs + WRITE_AFFINITY_MS };
    if (call.account)
      this.#writes.set(call.account, (this.#writes.get(call.account) ?? new Map()).set(call.service, write));
  }
}
