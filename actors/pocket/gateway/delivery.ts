import type { ParsedRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { findMethodAccess } from '#actors/pocket/relay/wire/known-methods.ts';
import type { HttpHeader, HttpResponse } from '#chain/relays/relay.ts';
import type { CodedError } from '#runtime/errors.ts';
import { isRead } from './core/read-calls.ts';
import { routeOf } from './core/route-name.ts';
import { type ErrorKind, isBackendError } from './core/rpc/error-kind.ts';
import type { CallResponse } from './core/rpc/rpc-exchange.ts';
import type { ServiceSettings } from './core/settings.ts';
import type { RelayCall, RelayResult } from './relay-call.ts';
import { type Backend, FALLBACK, isSeat, type Seat } from './route-picker.ts';
import type { TrackedCall } from './tracker/tracked-call.ts';
import type { RelayFailure } from './transport/types.ts';

/** With a fallback URL, the part of a read's time that servicers get. */
const SERVICERS_TIME_SHARE = 2 / 3;
const STREAM_TYPE = /event-stream|ndjson/i;
/** Most requests never fill their collections, so those are shared while empty, and replaced on a change. */
const NONE: readonly never[] = [];
const NO_REJECTIONS: ReadonlyMap<string, bigint> = new Map();

/**
 * What the backends have done with a request. It only moves down this table.
 *
 * | Execution  | Meaning                                     | A try of a write carries  |
 * | ---------- | ------------------------------------------- | ------------------------- |
 * | `none`     | Every try so far is known not to have run   | The request               |
 * | `possible` | A backend may have executed it              | Nothing: it is finished   |
 * | `answered` | Its writes are settled, as answered or lost | The open reads of a batch |
 */
type Execution = 'none' | 'possible' | 'answered';

/** The last step of the search for an answer. `next` in next-action.ts continues from it. */
export type Stage =
  | 'seated'
  | 'no-servicer'
  | 'fallback-tried'
  /** A servicer was tried, or the request has waited for one. */
  | 'tried'
  | 'last-resort-tried'
  | 'unconfirmed'
  | 'ended';

interface Suspect {
  readonly backend: Backend;
  readonly reason: string;
}

interface OpaqueError {
  readonly backend: Backend;
  readonly kind: ErrorKind;
  readonly response: HttpResponse;
}

/**
 * The state of one request on its way through its tries. It does no I/O, and changes only through the events `on…`.
 *
 * Invariant: a write that may have run is never sent again.
 * 1. A try that is not known to have been refused reports `onResponse` or `onFailure`, and so leaves `none` permanently.
 * 2. In `possible`, a write `isFinished`. Then `next` returns `done`, and a try that is being prepared sends nothing.
 * 3. Only `#settleWrites` enters `answered`. From then on, a try carries only `open` calls, and no write is open.
 * 4. `next` hedges only reads, so a write has one try at a time.
 */
export class Delivery {
  readonly call: RelayCall;
  readonly settings: ServiceSettings;
  readonly untilMs: number;
  /** Earlier than `untilMs` if time is kept for the fallback URL. */
  readonly servicersUntilMs: number;
  readonly hasFallback: boolean;
  readonly isRead: boolean;
  /** Requests of one kind are expected to take about equally long. */
  readonly kind: string;
  #execution: Execution = 'none';
  #stage: Stage = 'seated';
  #seats: readonly Seat[] = NONE;
  #calls: readonly TrackedCall[] = NONE;
  #epoch: number | undefined;
  #tried: readonly Backend[] = NONE;
  #skipped: readonly Backend[] = NONE;
  #pass = 0;
  #earlierTries = 0;
  #fallbackCalls: readonly TrackedCall[] = NONE;
  #sessionRetries = 0;
  #rejections = NO_REJECTIONS;
  #suspects: readonly Suspect[] = NONE;
  #withoutStreams: Set<string> | undefined;
  #opaqueResult: RelayResult | undefined;
  #opaqueErrors: readonly OpaqueError[] = NONE;
  #unmatched: readonly CallResponse[] = NONE;
  #poorResult: RelayResult | undefined;
  #lastFailure = 'no servicer is available';
  #hasLackedRoom = false;
  #error: CodedError | undefined;

  constructor(call: RelayCall, settings: ServiceSettings, nowMs: number) {
    const { service, servicer, request } = call;
    this.call = call;
    this.settings = settings;
    this.untilMs = call.untilMs ?? nowMs + settings.timeout_ms;
    this.hasFallback = settings.fallback_url !== '' && (servicer ?? FALLBACK) === FALLBACK;
    this.isRead = isRead(request, settings.reads);
    this.servicersUntilMs =
      nowMs + (this.untilMs - nowMs) * (this.hasFallback && this.isRead ? SERVICERS_TIME_SHARE : 1);
    this.kind = `${service} ${kindOf(request)}`;
    if (servicer === undefined && request.headers.some(acceptsStream)) this.#withoutStreams = new Set();
  }

  /** True if there is nothing left to send. */
  get isFinished(): boolean {
    if (this.#opaqueResult !== undefined) return true;
    if (this.#execution === 'answered') return this.#calls.every(isSettled);
    return this.#execution === 'possible' && !this.isRead;
  }

  /** True if nothing more may be sent, because the request is finished or its client has left. */
  get isOver(): boolean {
    return this.isFinished || this.call.signal?.aborted === true;
  }

  /** True if the next try would carry a write. Once that is answered, the reads of its batch are repeated alone. */
  get hasWrite(): boolean {
    return !this.isRead && this.#execution !== 'answered';
  }

  /** True once a backend may have executed the request. */
  get mayBeDone(): boolean {
    return this.#execution !== 'none';
  }

  get isAnswered(): boolean {
    return this.#execution === 'answered';
  }

  get stage(): Stage {
    return this.#stage;
  }

  get seats(): readonly Seat[] {
    return this.#seats;
  }

  /** The calls that expect a response. */
  get calls(): readonly TrackedCall[] {
    return this.#calls;
  }

  get open(): readonly TrackedCall[] {
    if (!this.#calls.some(isSettled)) return this.#calls;
    return this.#calls.every(isSettled) ? NONE : this.#calls.filter((one) => !one.isSettled);
  }

  /** The tracker's epoch, if the calls' requirements cover all of it. */
  get epoch(): number | undefined {
    return this.#epoch;
  }

  get tried(): readonly Backend[] {
    return this.#tried;
  }

  /** The backends that lacked the view to be tried. */
  get skipped(): readonly Backend[] {
    return this.#skipped;
  }

  /** The number of waits for a block so far. */
  get pass(): number {
    return this.#pass;
  }

  get triesInPass(): number {
    return this.#tried.length - this.#earlierTries;
  }

  /** The calls for which the fallback URL was last tried. */
  get fallbackCalls(): readonly TrackedCall[] {
    return this.#fallbackCalls;
  }

  get sessionRetries(): number {
    return this.#sessionRetries;
  }

  /** For each servicer that has rejected a session: the height of that session. */
  get rejections(): ReadonlyMap<string, bigint> {
    return this.#rejections;
  }

  /** Failures that count against a whole servicer only if another one can answer. Otherwise the request is at fault. */
  get suspects(): readonly Suspect[] {
    return this.#suspects;
  }

  /** Set while a request for a stream looks for a servicer that can stream: the addresses of those that cannot. */
  get withoutStreams(): ReadonlySet<string> | undefined {
    return this.#withoutStreams;
  }

  /** An answer that cannot be taken apart. */
  get opaqueResult(): RelayResult | undefined {
    return this.#opaqueResult;
  }

  /** The errors of a read that cannot be taken apart, if their backends may have caused them. */
  get opaqueErrors(): readonly OpaqueError[] {
    return this.#opaqueErrors;
  }

  /** The parts of a write's response that belong to no call. */
  get unmatched(): readonly CallResponse[] {
    return this.#unmatched;
  }

  /** The latest response that was not an answer. The client gets it if nobody does better. */
  get poorResult(): RelayResult | undefined {
    return this.#poorResult;
  }

  get lastFailure(): string {
    return this.#lastFailure;
  }

  /** True if a try has failed because the gateway itself was full. */
  get hasLackedRoom(): boolean {
    return this.#hasLackedRoom;
  }

  /** What has ended the tries early, such as a spent budget. */
  get error(): CodedError | undefined {
    return this.#error;
  }

  // The events of one try.

  onTry(backend: Backend): void {
    if (!this.#tried.includes(backend)) this.#tried = [...this.#tried, backend];
  }

  /** The backend lacks the view for every call, so it has not been tried after all. */
  onSkip(backend: Backend): void {
    this.#forgetTry(backend);
    this.#skipped = [...this.#skipped, backend];
  }

  /** A backend has responded, and not with a refusal to take a transaction. */
  onResponse(): void {
    this.#markExecuted();
  }

  /** A try has got no response. */
  onFailure(backend: Backend, { reason, mayBeDone }: RelayFailure): void {
    if (mayBeDone) this.#markExecuted();
    if (reason === 'GATEWAY_FULL') this.#hasLackedRoom = true;
    if (reason === 'RELAY_STREAMS_UNSUPPORTED') {
      // Another servicer of its owner may stream, so this does not count as a try.
      this.#forgetTry(backend);
      this.#withoutStreams?.add(backend.address);
    } else this.#lastFailure = isSeat(backend) ? reason : `${this.#lastFailure}, and ${reason} at the fallback URL`;
  }

  /** The servicer may serve the next session, so its failure does not count as a try. */
  onSessionRejected(seat: Seat): void {
    this.#forgetTry(seat);
    this.#rejections = new Map(this.#rejections).set(seat.address, seat.route.session.session_height);
  }

  /** The response is a refusal, or is wrong. */
  onFault(description: string): void {
    this.#lastFailure = description;
  }

  onPoorResult(result: RelayResult): void {
    this.#poorResult = result;
  }

  onSuspect(backend: Backend, reason: string): void {
    this.#suspects = [...this.#suspects, { backend, reason }];
  }

  onOpaqueError(error: OpaqueError): void {
    this.#opaqueErrors = [...this.#opaqueErrors, error];
  }

  /** A backend has lacked old data. One that was skipped for lagging may have it. */
  onHistoryLacked(): void {
    this.#skipped = NONE;
  }

  /** The response has answered these calls. A write's other calls get no response, as from the backend. */
  onAnswer(answered: readonly TrackedCall[], unmatched: readonly CallResponse[]): void {
    if (this.hasWrite) {
      this.#calls = answered;
      this.#unmatched = unmatched;
    }
    this.#settleWrites();
  }

  /** The response cannot be taken apart. An error must come twice, and one about its backend never stands. */
  onOpaqueAnswer(result: RelayResult): void {
    const error = this.#opaqueErrors.find(({ response }) => response === result.response);
    const telling = error === undefined ? NONE : this.#opaqueErrors.filter(({ kind }) => !isBackendError(kind));
    if (error === undefined || telling.length > 1) this.#opaqueResult = result;
    else if ((telling[0] ?? error) === error) this.#poorResult = result;
  }

  /** A try has ended without an answer. That is final for a write that may have run, but not for its batch's reads. */
  onNoAnswer(): void {
    if (this.hasWrite && this.#execution === 'possible') this.#settleWrites();
  }

  // The events of the search. Each but `onTracked` reports an action of `next`.

  onTracked(calls: readonly TrackedCall[], epoch: number | undefined): void {
    this.#calls = calls;
    this.#epoch = epoch;
  }

  onSeats(seats: readonly Seat[]): void {
    this.#seats = seats;
    this.#stage = 'seated';
  }

  /** Only the fallback URL is left. */
  onNoSession(): void {
    this.onSeats(NONE);
    this.#lastFailure = 'GATEWAY_NO_SESSION';
  }

  onServicerTried(): void {
    this.#stage = 'tried';
  }

  /** The router has found no servicer to try. */
  onNoServicer(): void {
    this.#stage = 'no-servicer';
  }

  onLastResortTried(): void {
    this.#stage = 'last-resort-tried';
  }

  onFallbackTried(calls: readonly TrackedCall[]): void {
    this.#fallbackCalls = calls;
    this.#stage = 'fallback-tried';
  }

  onStreamsGivenUp(): void {
    this.#withoutStreams = undefined;
    this.#stage = 'tried';
  }

  onSessionAwaited(): void {
    this.#sessionRetries++;
    this.#rejections = NO_REJECTIONS;
    this.#stage = 'tried';
  }

  /** Begins a pass, in which the backends that lacked a block for these calls may be asked again. */
  onBlockAwaited(calls: readonly TrackedCall[]): void {
    const hasLacked = (backend: Backend): boolean =>
      calls.some(({ attempts }) => attempts.findLast((one) => one.backend === backend)?.verdict === 'reject');
    this.#tried = this.#tried.filter((backend) => !hasLacked(backend));
    this.#skipped = NONE;
    this.#earlierTries = this.#tried.length;
    this.#pass++;
    this.#stage = 'tried';
  }

  /** @param isConfirmed true if the caller has confirmed the first answer's error in its own way */
  onSecondOpinion(isConfirmed: boolean): void {
    this.#stage = isConfirmed ? 'ended' : 'unconfirmed';
  }

  onError(error: CodedError): void {
    this.#error = error;
    this.#stage = 'ended';
  }

  #markExecuted(): void {
    if (this.#execution === 'none') this.#execution = 'possible';
    // An earlier refusal would tell the client that no backend has executed its write.
    if (this.hasWrite) this.#poorResult = undefined;
  }

  #settleWrites(): void {
    for (const one of this.#calls) if (one.requirement.subject.kind === 'write') one.isSettled = true;
    this.#execution = 'answered';
  }

  #forgetTry(backend: Backend): void {
    this.#tried = this.#tried.filter((one) => one !== backend);
  }
}

function isSettled(one: TrackedCall): boolean {
  return one.isSettled;
}

function acceptsStream({ name, value }: HttpHeader): boolean {
  return name === 'accept' && STREAM_TYPE.test(value);
}

/** Clients choose method names, so only known ones are kept apart. */
function kindOf({ method, path, rpc }: ParsedRequest): string {
  if (rpc.form !== 'json-rpc') return routeOf(method, path);
  if (rpc.callCount > 1) return `batch ${Math.round(Math.log2(rpc.callCount))}`;
  const name = rpc.calls[0]?.method ?? '';
  return name.length <= 64 && findMethodAccess(name) === 'reads' ? name : method;
}
