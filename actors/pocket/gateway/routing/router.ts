import { sleep } from '#runtime/clock.ts';
import { mayReadPending } from '../core/affinity/request-traits.ts';
import type { Latencies } from '../core/latency.ts';
import { Reputation, VERY_SLOW_MS } from '../core/reputation.ts';
import { BACKEND_ERRORS } from '../core/rpc/error-kind.ts';
import { needsArchive } from '../core/rpc/methods.ts';
import { type SelectionOptions, stateOf } from '../core/selection.ts';
import type { Delivery } from '../delivery.ts';
import type { CommonOptions } from '../options.ts';
import type { CallHandler } from '../relay-call.ts';
import type { RoutePicker, Seat } from '../route-picker.ts';
import { before, reaches } from '../tracker/core/height.ts';
import type { Probes } from '../tracker/probes.ts';
import { findArchives, preferReporters, testUnsuited } from '../tracker/suitability.ts';
import { Affinity } from './affinity.ts';
import { hasTriedOwnerOf, mayBeMisspeltAt } from './further-tries.ts';
import { topicOf } from './topic.ts';

/** The waits before each probe of a backend that has the client's transaction, but lacks a block. */
const CATCH_UP_WAITS_MS = [0, 100, 250, 650, 1_000];
const HANDICAP = { suited: 0, unknown: 1, lagging: 2, avoided: 3 } as const;

export interface RouterOptions extends CommonOptions {
  readonly picker: RoutePicker;
  readonly probes: Probes;
  readonly latencies: Latencies;
  /** Sends the trials that no client waits for. */
  readonly handler: CallHandler;
}

type SeatTest = (seat: Seat) => boolean;

/** Chooses the servicer for each try of one request. */
export class Router {
  readonly delivery: Delivery;
  readonly affinity: Affinity | undefined;
  readonly #options: RouterOptions;

  /** @param delivery its requirements are fixed */
  constructor(options: RouterOptions, delivery: Delivery) {
    this.#options = options;
    this.delivery = delivery;
    this.affinity = Affinity.of(delivery, options.picker.assignments, options.clock.monotonicMs());
  }

  /** Another backend may be behind the client's own, so a hedge waits until that has stopped responding. */
  get hedgeAfterMs(): number {
    const { affinity } = this;
    const { kind, settings } = this.delivery;
    if (affinity?.strength === 'session') return settings.timeout_ms;
    const patienceMs = affinity?.strength === 'state' && !affinity.isNew ? VERY_SLOW_MS : 0;
    return Math.min(this.#options.latencies.hedgeAfterMs(kind) + patienceMs, settings.try_timeout_ms / 2);
  }

  /** Only the backend that got a transaction may count it at `pending`, so that one gets time to import a block. */
  async awaitCatchUp(): Promise<void> {
    const { probes, clock } = this.#options;
    const { call, calls, isRead, servicersUntilMs } = this.delivery;
    const seat = this.affinity?.seat;
    const required = calls.find((one) => mayReadPending(one.call))?.requirement.height;
    if (seat === undefined || !isRead) return;
    for (const waitMs of CATCH_UP_WAITS_MS) {
      const nowMs = clock.monotonicMs();
      if (reaches(seat.view.heightAt('latest', nowMs), required) || stateOf(seat, nowMs) !== 'healthy') return;
      if (call.signal?.aborted || nowMs + waitMs + 2 * probes.timeoutMs(call.service) > servicersUntilMs) return;
      await sleep(clock, waitMs);
      if (!(await probes.askHead(seat, 'latest', nowMs, call.account))) return;
    }
  }

  pick(): Seat | undefined {
    const { picker, clock } = this.#options;
    const { call, seats } = this.delivery;
    if (seats.length === 0 || (this.affinity?.isAfterWrite && isEmptyPoll(this.delivery))) return undefined;
    const nowMs = clock.monotonicMs();
    const topics = listTopics(this.delivery);
    const candidates = seats.filter(
      (one) => isCandidate(this.delivery, one) && !lacksMethods(this.delivery, one, topics, nowMs),
    );
    const archives = this.delivery.isAnswered ? findArchives(this.delivery.open, candidates, nowMs) : [];
    const seat = picker.pick(archives.length > 0 ? archives : candidates, this.#listWishes(topics, nowMs));
    if (seat !== undefined && isFirstTry(this.delivery) && !this.#lacksWrite(topics, nowMs))
      this.affinity?.noteFirstTry(seat, nowMs);
    // Otherwise a client could steer everybody's traffic, by sending its slow or failing requests to one servicer.
    return seat && call.isClientsChoice ? { ...seat, reputation: new Reputation() } : seat;
  }

  #listWishes(topics: readonly string[], nowMs: number): Partial<SelectionOptions<Seat>> {
    const { picker, latencies } = this.#options;
    const { affinity } = this;
    const { call, settings, seats, pass, kind } = this.delivery;
    const assigned = affinity?.seat;
    const hasView = testView(this.delivery, nowMs);
    const isUnsuited = affinity === undefined ? testUnsuited(this.delivery.open, nowMs) : undefined;
    const needsView = pass > 0 ? hasView : undefined;
    const preferred = assigned === undefined ? call.preferred : undefined;
    const mayMove = affinity?.strength === 'state' || (affinity !== undefined && assigned === undefined);
    return {
      topics,
      needs: affinity?.strength === 'session' ? (one) => one === assigned : needsView,
      handicap: (one) => (isUnsuited?.(one) ? HANDICAP.avoided : this.#findHandicap(one, assigned, hasView, nowMs)),
      favorite: preferred === undefined ? undefined : seats.find(({ address }) => address === preferred),
      assigned,
      isSticky: this.#isSticky(topics, nowMs),
      load: mayMove ? (one) => picker.assignments.countClients(one) : undefined,
      choose: isFirstTry(this.delivery) ? preferReporters(this.delivery.calls) : undefined,
      trials: this.#chooseTrials(assigned),
      copyTrial: (one) => this.#copyTrial(one),
      slowAboveMs: latencies.slowAboveMs(kind),
      isArchival:
        settings.archival_check &&
        needsArchive(call.request.rpc, (seats[0]!.tracker.highest ?? 0n) - BigInt(settings.archival_depth)),
    };
  }

  /** A lookup may skip a backend that lacks old data, unless it may be for something that only this one has yet. */
  #isSticky(topics: readonly string[], nowMs: number): boolean {
    const { affinity } = this;
    if (affinity === undefined || this.#lacksWrite(topics, nowMs)) return false;
    return affinity.strength === 'state' || affinity.isAfterWrite || hasLackedBlock(this.delivery);
  }

  /** A write gets no second try, so it skips a backend that lacks its method. The client moves if the other has it. */
  #lacksWrite(topics: readonly string[], nowMs: number): boolean {
    if (this.delivery.isRead) return false;
    const scores = topics.map((topic) => this.affinity?.seat?.reputation.methods.get(topic));
    return scores.some((one) => one?.lastFailure === BACKEND_ERRORS.unsupported && one.state(nowMs) === 'failing');
  }

  #findHandicap(seat: Seat, assigned: Seat | undefined, hasView: SeatTest | undefined, nowMs: number): number {
    const { avoided } = this.delivery.call;
    const { address, owner, view, tracker } = seat;
    const isLagging = nowMs < view.laggingUntilMs;
    if (avoided?.includes(address) || avoided?.includes(owner)) return HANDICAP.avoided;
    // A client does not move for the usual lag of a block or two.
    const isNear =
      seat === assigned && reaches(view.height, before(tracker.tags.latest.announced, tracker.rules.allowance));
    if (isNear || hasView?.(seat)) return HANDICAP.suited;
    if (isLagging) return HANDICAP.lagging;
    const lacksView = hasView !== undefined && !isFirstTry(this.delivery);
    return !lacksView && this.#canStandIn(seat, assigned) ? HANDICAP.suited : HANDICAP.unknown;
  }

  /** True if the servicer suits a request that the client's own does not answer. */
  #canStandIn({ view, reputation }: Seat, assigned: Seat | undefined): boolean {
    if (this.affinity === undefined) return false;
    if (this.affinity.strength !== 'lookup') return reaches(view.height, assigned?.view.height);
    // Two backends with the same gap in their history would confirm each other.
    return isFirstTry(this.delivery) || reputation.hasCorrected;
  }

  #chooseTrials(assigned: Seat | undefined): SelectionOptions['trials'] {
    const { isRead, seats } = this.delivery;
    if (!isFirstTry(this.delivery)) return 'none';
    // A misspelt method fails everywhere, so a trial would only add to its cost.
    if (isRead) return assigned !== undefined && mayBeMisspeltAt(this.delivery, assigned) ? 'none' : 'hidden';
    // A write cannot be copied. It is a trial only if its client would move anyway.
    return assigned === undefined || seats.some((one) => one.preference < assigned.preference) ? 'noticeable' : 'none';
  }

  /** A trial must not move a client, or make it and the calls that share its relay wait. */
  #copyTrial({ application, service, address, reputation }: Seat): boolean {
    const { call, isRead } = this.delivery;
    if (!isRead || (this.affinity === undefined && !reputation.isSlow)) return false;
    const copy = { application, service, request: call.request, servicer: address, isProbe: true, isTrial: true };
    this.#options.metrics.probes.inc({ service, check: 'trial' });
    // The dispatcher has scored a failure.
    this.#options.handler.relay(copy).then(
      ({ stream }) => stream?.destroy(),
      () => undefined,
    );
    return true;
  }
}

function isFirstTry({ pass, tried, skipped, rejections, withoutStreams }: Delivery): boolean {
  return pass + tried.length + skipped.length + rejections.size + (withoutStreams?.size ?? 0) === 0;
}

function hasLackedBlock({ open, opaqueErrors }: Delivery): boolean {
  return (
    opaqueErrors.some(({ kind }) => kind === 'no-block') ||
    open.some(({ attempts }) => attempts.some(({ reply }) => reply.summary.outcome === 'no-block'))
  );
}

/** After a write, an unchecked null is probably a poll for that transaction, and needs no second opinion. */
function isEmptyPoll({ isAnswered, open }: Delivery): boolean {
  return (
    isAnswered &&
    open.every(({ requirement, best }) => requirement.subject.kind === 'opaque' && best?.reply.json.result === null)
  );
}

/** The methods whose scores count. Empty while no servicer has any. */
function listTopics(delivery: Delivery): string[] {
  const { seats } = delivery;
  if (seats.every(({ reputation }) => reputation.methods.size === 0)) return [];
  const { open } = delivery;
  if (open.length === 0) return [topicOf(delivery, seats[0]!)];
  return [...new Set(open.map(({ call }) => topicOf(delivery, seats[0]!, call)))];
}

function isCandidate(delivery: Delivery, seat: Seat): boolean {
  const { call, pass, tried, skipped, rejections, withoutStreams } = delivery;
  const { address, view, route } = seat;
  return (
    (call.servicer === undefined ? !view.isForeign : address === call.servicer) &&
    !(pass === 0 ? hasTriedOwnerOf(delivery, seat) : tried.some((one) => one.address === address)) &&
    !skipped.some((one) => one.address === address) &&
    !withoutStreams?.has(address) &&
    rejections.get(address) !== route.session.session_height
  );
}

/** A servicer is not paid for repeating that it lacks a method. */
function lacksMethods(
  { isAnswered, opaqueErrors }: Delivery,
  { reputation }: Seat,
  topics: readonly string[],
  nowMs: number,
): boolean {
  if (topics.length === 0 || !(isAnswered || opaqueErrors.length > 0)) return false;
  return topics.every((topic) => reputation.methods.get(topic)?.isBackingOff(nowMs, BACKEND_ERRORS.unsupported));
}

/** Undefined if the open calls need no view. */
function testView({ open }: Delivery, nowMs: number): SeatTest | undefined {
  const wanted = open.map((one) => one.preferredView()).filter(({ height }) => height !== undefined);
  if (wanted.length === 0) return undefined;
  return ({ view }) => !view.isAhead && wanted.every(({ tag, height }) => reaches(view.heightAt(tag, nowMs), height));
}
