import type { Clock } from '../../../../runtime/clock.ts';
import { max, min } from '../../chain/encoding/bigint.ts';
import { formatRpcResponse, type ParsedRequest, type RpcCall } from '../../relay-wire/json-rpc.ts';
import { decodeText, isObject, parseJson } from '../../relay-wire/json-text.ts';
import { words } from '../../relay-wire/name-patterns.ts';
import { formatBlockNumber } from '../core/rpc/block-number.ts';
import { BACKEND_ERRORS, classifyError, isBackendError } from '../core/rpc/error-kind.ts';
import { findNamedBlock } from '../core/rpc/named-block.ts';
import {
  type CallResponse,
  formatResult,
  isPlainCall,
  joinResponses,
  mayHaveError,
  readResponses,
  withCalls,
} from '../core/rpc/rpc-exchange.ts';
import type { Wishes } from '../core/selection.ts';
import type { ServiceSettings } from '../core/settings.ts';
import { gatewayError } from '../errors.ts';
import type { RelayCall, RelayResult } from '../relay-call.ts';
import type { RoutePicker, Seat } from '../route-picker.ts';
import { type Attempt, findBest, GRADE, neededHeight } from './core/attempts.ts';
import { type BackendView, REORG_DEPTH } from './core/backend-view.ts';
import type { ChainTracker } from './core/chain-tracker.ts';
import { isObserved, observe, observeLogs } from './core/observe.ts';
import type { Probes } from './probes.ts';

/** Selects the backend that is furthest ahead. */
const FURTHEST = 2n ** 64n;
/** Backends that are asked for their height before one request. */
const MAX_HEIGHT_CHECKS = 3;
const MAX_TOPIC_LENGTH = 100;
const MAX_MESSAGE_LENGTH = 200;
const TIMEOUTS: ReadonlySet<string> = new Set(['HTTP_TIMEOUT', 'RELAY_BACKEND_TIMEOUT']);
/** No client can make these slow. */
const QUICK_METHODS: ReadonlySet<string | null> = new Set(
  words(`
  eth_blockNumber eth_chainId eth_gasPrice eth_getBalance eth_getTransactionCount net_version
  getSlot getblockcount status
`),
);
/** These errors affect all of a backend's methods. */
const GENERAL_ERRORS: ReadonlySet<string> = new Set([BACKEND_ERRORS.quota, BACKEND_ERRORS.syncing]);
const ONLY_ERRORS = 'BACKEND_ONLY_FAILS';

export interface GuideOptions {
  readonly picker: RoutePicker;
  readonly probes: Probes;
  readonly clock: Clock;
}

interface SeatAttempt extends Attempt {
  /** Undefined for the fallback URL. */
  readonly seat: Seat | undefined;
  readonly text: string;
  readonly result: RelayResult;
}

/**
 * Guides one request by what the chain tracker knows: says which servicers suit it, reports their responses to the
 * tracker, and decides which calls deserve another try.
 */
export class RequestGuide {
  /** What the next try sends: the calls that have no good response yet. */
  request: ParsedRequest;
  readonly #options: GuideOptions;
  readonly #call: RelayCall;
  readonly #settings: ServiceSettings;
  /** A service may have other chains below other paths. */
  readonly #isTracked: boolean;
  readonly #attempts = new Map<RpcCall, SeatAttempt[]>();
  /** Failures that count against a whole servicer only if another one can answer. Otherwise the request is at fault. */
  readonly #suspects = new Map<Seat, string>();
  readonly #skipped = new Set<Seat>();
  #seats: readonly Seat[] = [];
  #tracker: ChainTracker | undefined;
  /** The highest block that the request can need, once it is known to reach beyond the chain's head. */
  #chainEnd = FURTHEST;
  #heightChecks = 0;
  #isRetryByHeight = false;
  #worstGrade: number = GRADE.good;

  constructor(options: GuideOptions, call: RelayCall, settings: ServiceSettings) {
    this.request = call.request;
    this.#options = options;
    this.#call = call;
    this.#settings = settings;
    this.#isTracked = call.request.path === '/' && call.request.rpc.form === 'json-rpc';
  }

  /** False if the servicers have answered, only with a null. */
  get wantsFallback(): boolean {
    return this.#attempts.size === 0 || this.#worstGrade > GRADE.missing;
  }

  /** Says what the next try needs. @param seats all seats of the session */
  wishes(seats: readonly Seat[]): Wishes {
    this.#seats = seats;
    this.#tracker = seats[0]?.tracker;
    const { application, servicer, preferred, avoided } = this.#call;
    if (servicer !== undefined || this.#tracker === undefined) return {};
    const needed = this.#needed(this.request.rpc.calls);
    const hasTopics = seats.some(({ reputation }) => reputation.methods.size > 0);
    if (this.#attempts.size + this.#skipped.size === 0) this.#options.probes.noteTraffic(application, seats, needed);
    return {
      topics: hasTopics ? [...new Set(this.#topics())] : [],
      minHeight: this.#isRetryByHeight ? FURTHEST : needed,
      requiredHeight: this.#isRetryByHeight || this.#skipped.size > 0 ? needed : -1n,
      favorite: seats.find(({ address }) => address === preferred),
      avoided: avoided && seats.filter(({ address, owner }) => avoided.includes(address) || avoided.includes(owner)),
    };
  }

  excludes(seat: Seat): boolean {
    if (this.#call.servicer !== undefined) return false;
    if (seat.view.isForeign || this.#skipped.has(seat)) return true;
    if (this.#attempts.size === 0) return false;
    // A servicer is not paid for repeating its last response.
    const nowMs = this.#options.clock.monotonicMs();
    return this.request.rpc.calls.every(
      (call) =>
        seat.reputation.methods.get(this.#topicOf(call))?.isBackingOff(nowMs, BACKEND_ERRORS.unsupported) ||
        (call.method === 'eth_chainId' && this.#tracker!.isSplit && seat.view.chainId !== undefined),
    );
  }

  /** Checks a picked servicer's chain ID and height, where an answer would hide a mismatch. If false, pick again. */
  admits(seat: Seat): boolean | Promise<boolean> {
    if (this.#call.servicer !== undefined) return true;
    const isUnverified = this.#settings.chain_id !== undefined && seat.view.chainId === undefined;
    return isUnverified || seat.view.usableHeight < this.#neededForLogs() ? this.#check(seat) : true;
  }

  /** Call when no seat is left. Returns true if the request reaches beyond the chain's head, and so can be sent. */
  relax(): boolean {
    const tracker = this.#tracker;
    if (tracker === undefined || this.#heightChecks === 0 || this.#chainEnd !== FURTHEST) return false;
    const reached = this.#seats.reduce(
      (top, seat) => (this.#skipped.has(seat) ? max(top, seat.view.height) : top),
      -1n,
    );
    if (this.#neededForLogs() <= tracker.announced)
      tracker.reportUnavailable(reached, this.#options.clock.monotonicMs());
    const needed = this.#neededForLogs();
    const exists = needed <= tracker.announced || this.#seats.some(({ view }) => hasBlock(view, needed));
    if (exists && needed > reached) return false;
    this.#chainEnd = max(reached, tracker.announced);
    this.#skipped.clear();
    return true;
  }

  /** Returns true if the failure is a timeout that the request may have caused. The guide then deals with it. */
  excuses(seat: Seat, reason: string): boolean {
    const { calls, callCount } = this.request.rpc;
    if (!TIMEOUTS.has(reason) || (callCount === 1 && QUICK_METHODS.has(calls[0]?.method ?? null))) return false;
    this.#options.picker.reportMethodFailure(seat, callCount === 1 ? this.#topics()[0] : undefined, reason);
    this.#suspects.set(seat, reason);
    return true;
  }

  /**
   * Returns the client's response, or undefined if another servicer should be asked. `conclude` then has the best so
   * far.
   * @param sent the value of `request` when the try began
   */
  review(seat: Seat, sent: ParsedRequest, result: RelayResult): RelayResult | undefined {
    if (this.#call.isClientsChoice) return result;
    const isFirst = this.#attempts.size === 0;
    const isExamined = this.#record(seat, seat.view, sent, result);
    if (!this.#suspects.has(seat)) this.#options.picker.reportSuccess(seat);
    if (this.#call.servicer !== undefined) return result;
    if (!isExamined && !isFirst) return undefined;
    if (!isExamined) {
      if (seat.reputation.methods.size > 0) {
        for (const topic of this.#topics())
          seat.reputation.recordMethodSuccess(topic, this.#options.clock.monotonicMs());
      }
      this.#blameSuspects();
      return result;
    }
    const open = this.#findOpenCalls();
    if (open.length === 0) return this.conclude();
    this.request = withCalls(this.#call.request, open);
    return undefined;
  }

  /** Returns the client's response, given that of the fallback URL to the whole request. */
  reviewFallback(result: RelayResult): RelayResult | undefined {
    const view = this.#call.servicer === undefined ? this.#tracker?.view(result.servicer, result.servicer) : undefined;
    return view !== undefined && this.#record(undefined, view, this.#call.request, result) ? this.conclude() : result;
  }

  /** Puts the best response to each call together. @throws GATEWAY_BLOCK_UNAVAILABLE */
  conclude(): RelayResult | undefined {
    const tracker = this.#tracker;
    if (this.#attempts.size === 0 || tracker === undefined) {
      if (this.#heightChecks > 0 && this.#seats.some((seat) => this.#skipped.has(seat) && seat.view.height >= 0n))
        throw unavailable(this.#neededForLogs());
      return undefined;
    }
    const nowMs = this.#options.clock.monotonicMs();
    const bests = [...this.#attempts].map(([call, all]) => ({ call, ...findBest(tracker, call, all, nowMs) }));
    if (bests.some(({ grade }) => grade === GRADE.wrong)) return undefined;
    const texts = bests.map(({ call, attempt, grade }) => this.#deliver(tracker, call, attempt, grade));
    if (bests.every(({ attempt }) => attempt.reason === undefined)) this.#blameSuspects();
    const { result } = bests[0]!.attempt;
    if (bests.every(({ attempt }, i) => attempt.result === result && attempt.text === texts[i])) return result;
    const owner = bests.every(({ attempt }) => attempt.result.owner === result.owner) ? result.owner : undefined;
    return { ...result, owner, response: joinResponses(this.#call.request, texts, result.response) };
  }

  async #check(seat: Seat): Promise<boolean> {
    const { probes } = this.#options;
    const { application, account } = this.#call;
    let isAdmitted = await probes.verifyChain(application, seat);
    if (isAdmitted && seat.view.usableHeight < this.#neededForLogs()) {
      const canCheck = this.#heightChecks++ < MAX_HEIGHT_CHECKS;
      const outcome = canCheck ? await probes.refreshHeight(application, seat, account) : 'failed';
      // A backend that reports no height cannot be checked.
      isAdmitted = outcome === 'unsupported' || seat.view.usableHeight >= this.#neededForLogs();
    }
    if (!isAdmitted) this.#skipped.add(seat);
    return isAdmitted;
  }

  #needed(calls: readonly RpcCall[]): bigint {
    const tracker = this.#tracker;
    if (!this.#isTracked || tracker === undefined) return -1n;
    const needed = calls.reduce(
      (highest, call) => max(highest, neededHeight(tracker, call)),
      calls.length > 0 ? (this.#call.minHeight ?? -1n) : -1n,
    );
    return min(needed, this.#chainEnd);
  }

  /** Many backends return the logs that they have, and no error, for a range that passes their head. */
  #neededForLogs(): bigint {
    return this.#needed(
      this.request.rpc.calls.filter(({ method }) => method === 'eth_getLogs' || method === 'trace_filter'),
    );
  }

  #topics(): string[] {
    const { method, rpc } = this.request;
    return rpc.form === 'json-rpc' ? rpc.calls.map((call) => this.#topicOf(call)) : [method];
  }

  /** The key of a method's score. A backend without old state still serves the same method for recent blocks. */
  #topicOf(call: RpcCall): string {
    const block = findNamedBlock(call);
    const isOld = typeof block === 'bigint' && block < this.#tracker!.highest - BigInt(this.#settings.archival_depth);
    const topic = `${this.#isTracked ? '' : `${this.request.path} `}${call.method}${isOld ? ' (archival)' : ''}`;
    // The copy does not keep a long name alive.
    return topic.length > MAX_TOPIC_LENGTH ? Buffer.from(topic.slice(0, MAX_TOPIC_LENGTH)).toString() : topic;
  }

  /** Returns false if the response needs no further check, or cannot be taken apart. */
  #record(seat: Seat | undefined, view: BackendView, sent: ParsedRequest, result: RelayResult): boolean {
    const { body } = result.response;
    if (sent.rpc.form !== 'json-rpc' || result.stream !== undefined) return false;
    const hasLogs = this.#isTracked && sent.rpc.calls.every(isForLatestLogs);
    if (hasLogs) observeLogs({ tracker: this.#tracker!, view }, body, this.#options.clock.monotonicMs());
    const isWanted = this.#attempts.size > 0 || (this.#isTracked && sent.rpc.calls.some(isObserved));
    if (!isWanted && !mayHaveError(sent, body)) return false;
    const responses = readResponses(sent, body) ?? readBatchError(sent, body);
    const reported = new Set<string>();
    for (const [call, response] of responses ?? []) {
      const earlier = this.#attempts.get(call) ?? [];
      const attempt = {
        seat,
        view,
        result,
        text: response.text,
        ...this.#classify(seat, view, call, response, earlier),
      };
      this.#attempts.set(call, [...earlier, attempt]);
      if (seat !== undefined) this.#score(seat, call, attempt, response, reported);
    }
    if (seat !== undefined) this.#options.picker.reportChain(seat);
    return responses !== undefined && responses.size > 0;
  }

  #classify(
    seat: Seat | undefined,
    view: BackendView,
    call: RpcCall,
    { json }: CallResponse,
    earlier: readonly SeatAttempt[],
  ): Omit<Attempt, 'view'> {
    const tracker = this.#tracker!;
    const canTeach = (): boolean => this.#isTracked && isPlainCall(call);
    if (json.error === undefined || json.error === null) {
      const nowMs = this.#options.clock.monotonicMs();
      return isObserved(call) && canTeach() ? observe({ tracker, view }, call, json.result, nowMs) : {};
    }
    const error = classifyError(call.method, json.error);
    if (isBackendError(error)) return { error, reason: BACKEND_ERRORS[error] };
    const block = findNamedBlock(call);
    if (error === 'no-block' && typeof block === 'bigint' && canTeach()) tracker.reportMissing(view, block);
    if (error !== 'unknown' || seat === undefined || earlier.some(({ reason }) => reason === ONLY_ERRORS))
      return { error };
    return { error, reason: seat.reputation.method(this.#topicOf(call)).countError() ? ONLY_ERRORS : undefined };
  }

  /** @param reported the topics that this response has been blamed for already */
  #score(
    seat: Seat,
    call: RpcCall,
    { error, reason }: SeatAttempt,
    { json }: CallResponse,
    reported: Set<string>,
  ): void {
    const { picker, clock } = this.#options;
    const suspect = this.#attempts.get(call)!.find((one) => one.reason === ONLY_ERRORS && one.seat !== seat)?.seat;
    if (reason === undefined && suspect === undefined && seat.reputation.methods.size === 0) return;
    const topic = this.#topicOf(call);
    if (reason !== undefined && reason !== ONLY_ERRORS && !reported.has(topic)) {
      reported.add(topic);
      picker.reportMethodFailure(seat, topic, reason, describeError(json.error));
      if (GENERAL_ERRORS.has(reason)) this.#suspects.set(seat, reason);
    }
    if (reason !== undefined) return;
    if (error !== 'unknown' && !reported.has(topic)) seat.reputation.recordMethodSuccess(topic, clock.monotonicMs());
    // A second opinion shows whether the errors are the backend's or the clients'.
    if (suspect !== undefined && error === undefined) picker.reportMethodFailure(suspect, topic, ONLY_ERRORS);
    else suspect?.reputation.method(topic).excuseErrors();
  }

  #findOpenCalls(): RpcCall[] {
    const tracker = this.#tracker!;
    const nowMs = this.#options.clock.monotonicMs();
    this.#worstGrade = GRADE.good;
    this.#isRetryByHeight = false;
    return [...this.#attempts].flatMap(([call, attempts]) => {
      const { grade } = findBest(tracker, call, attempts, nowMs);
      if (grade === GRADE.good || (grade === GRADE.missing && !this.#mayExist(call, attempts))) return [];
      this.#worstGrade = Math.max(this.#worstGrade, grade);
      this.#isRetryByHeight ||= grade === GRADE.missing || grade === GRADE.behind;
      return [call];
    });
  }

  /**
   * A missing block is looked for with every try, because the client may know of it from another gateway. Clients poll
   * for receipts, so those get a third try only at a backend whose height is unknown.
   */
  #mayExist(call: RpcCall, attempts: readonly SeatAttempt[]): boolean {
    if (findNamedBlock(call) !== undefined || attempts.filter(({ reason }) => reason === undefined).length < 2)
      return true;
    return this.#seats.some((seat) => seat.view.height < 0n && !attempts.some((one) => one.seat === seat));
  }

  /** Returns the text that the client gets. @throws GATEWAY_BLOCK_UNAVAILABLE */
  #deliver(tracker: ChainTracker, call: RpcCall, { view, height, isHead, text }: SeatAttempt, grade: number): string {
    const nowMs = this.#options.clock.monotonicMs();
    if (grade === GRADE.missing) {
      const needed = this.#needed([call]);
      const asked = this.#attempts.get(call)!.map((one) => one.view);
      const isAnnounced = needed <= tracker.announced && needed > tracker.announced - REORG_DEPTH;
      if (isAnnounced && this.#seats.some((seat) => hasBlock(seat.view, needed) && !asked.includes(seat.view)))
        throw unavailable(needed);
    }
    if (height === undefined) return text;
    if (isHead && grade === GRADE.behind) tracker.reportUnavailable(height, nowMs);
    tracker.announce(view, height, nowMs);
    if (!isHead || height >= tracker.announced) return text;
    if (call.method === 'eth_blockNumber') return formatResult(call, `"${formatBlockNumber(tracker.announced)}"`);
    throw unavailable(tracker.announced);
  }

  #blameSuspects(): void {
    for (const [seat, reason] of this.#suspects) this.#options.picker.blame(seat, reason);
    this.#suspects.clear();
  }
}

function isForLatestLogs(call: RpcCall): boolean {
  return call.method === 'eth_getLogs' && findNamedBlock(call) === 'latest' && isPlainCall(call);
}

function hasBlock(view: BackendView, height: bigint): boolean {
  return height >= 0n && view.isCredible && view.usableHeight >= height;
}

/** A provider may refuse a whole batch with one error. */
function readBatchError({ rpc }: ParsedRequest, body: Uint8Array): Map<RpcCall, CallResponse> | undefined {
  const json = parseJson(decodeText(body));
  if (!isObject(json) || !isObject(json.error) || !isBackendError(classifyError(null, json.error))) return undefined;
  const error = {
    code: typeof json.error.code === 'number' ? json.error.code : -32_000,
    message: describeError(json.error),
  };
  const calls = rpc.calls.filter(({ id }) => id !== undefined);
  return new Map(calls.map((call) => [call, { json, text: formatRpcResponse(call.id!, { error }) }]));
}

function describeError(error: unknown): string {
  const message = isObject(error) ? error.message : error;
  return typeof message === 'string' ? message.slice(0, MAX_MESSAGE_LENGTH) : '';
}

function unavailable(height: bigint): Error {
  return gatewayError('GATEWAY_BLOCK_UNAVAILABLE', `The block is ${height}.`);
}
