import type { ParsedRequest, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import type { HttpResponse } from '#chain/relays/relay.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { toErrorResponse } from './core/error-response.ts';
import { isRead } from './core/read-calls.ts';
import { routeOf } from './core/route-name.ts';
import { type ErrorKind, isBackendError } from './core/rpc/error-kind.ts';
import { isBuiltInRead } from './core/rpc/methods.ts';
import { type CallResponse, joinResponses } from './core/rpc/rpc-exchange.ts';
import type { ServiceSettings } from './core/settings.ts';
import { gatewayError, MAY_BE_EXECUTED } from './errors.ts';
import type { Answer, RelayCall, RelayResult } from './relay-call.ts';
import { type Backend, FALLBACK, type Seat } from './route-picker.ts';
import { deliver } from './tracker/deliver.ts';
import type { Heads } from './tracker/heads.ts';
import type { Attempt, TrackedCall } from './tracker/tracked-call.ts';

/** With a fallback URL, the part of a read's time that servicers get. */
const SERVICERS_TIME_SHARE = 2 / 3;
const STREAM_TYPE = /event-stream|ndjson/i;

/** One request on its way through its tries. */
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
  seats: readonly Seat[] = [];
  /** The calls that expect a response, and the tracker's epoch if their requirements cover all of it. */
  calls: TrackedCall[] = [];
  epoch: number | undefined;
  /** The backends that have been tried, and those that lacked the view to be. */
  tried: Backend[] = [];
  skipped: Backend[] = [];
  /** The number of waits for a block so far, and how many of `tried` are from before the last. */
  pass = 0;
  earlierTries = 0;
  sessionRetries = 0;
  /** For each servicer that has rejected a session: the height of that session. */
  readonly rejections = new Map<string, bigint>();
  /** Failures that count against a whole servicer only if another one can answer. Otherwise the request is at fault. */
  readonly suspects: { readonly backend: Backend; readonly reason: string }[] = [];
  /** Set while a request for a stream looks for a servicer that can stream: the addresses of those that cannot. */
  withoutStreams: Set<string> | undefined;
  /** True once a backend may have executed the request, and once one has answered its calls. */
  mayBeDone = false;
  isAnswered = false;
  /** An answer that cannot be taken apart, or the parts of a write's response that belong to no call. */
  opaqueResult: RelayResult | undefined;
  unmatched: readonly CallResponse[] = [];
  /** The errors of a read that cannot be taken apart, if their backends may have caused them. */
  readonly opaqueErrors: { readonly backend: Backend; readonly kind: ErrorKind; readonly response: HttpResponse }[] =
    [];
  /** The latest response that was not an answer. The client gets it if nobody does better. */
  poorResult: RelayResult | undefined;
  lastFailure = 'no servicer is available';
  /** What has ended the tries early, such as a spent budget. */
  error: unknown;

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
    const acceptsStream = request.headers.some(({ name, value }) => name === 'accept' && STREAM_TYPE.test(value));
    if (servicer === undefined && acceptsStream) this.withoutStreams = new Set();
  }

  get open(): TrackedCall[] {
    return this.calls.filter(({ isSettled }) => !isSettled);
  }

  /** True if the next try would carry a write. Once that is answered, the reads of its batch are repeated alone. */
  get hasWrite(): boolean {
    return !this.isRead && !this.isAnswered;
  }

  /** True if nothing more may or need be sent. A request that may have written something is never sent again. */
  get isOver(): boolean {
    if (this.opaqueResult !== undefined || this.call.signal?.aborted) return true;
    return this.isAnswered ? this.calls.every(({ isSettled }) => isSettled) : !this.isRead && this.mayBeDone;
  }

  /** An owner gets one try, unless its backend lacked old data or an index: it may also run an archive. */
  hasTriedOwnerOf({ address, owner }: Backend): boolean {
    return this.tried.some((one) => one.address === address || (one.owner === owner && !this.#hasLackedData(one)));
  }

  #hasLackedData(backend: Backend): boolean {
    const [call] = this.open;
    const attempt = call?.attempts.findLast((one) => one.backend === backend);
    // A null without evidence is not checked for pruning.
    if (attempt?.rule === 'B5' && call?.seeksHistory) return true;
    const outcome = attempt?.reply.summary.outcome ?? this.opaqueErrors.find((one) => one.backend === backend)?.kind;
    return outcome === 'pruned' || outcome === 'unsupported' || attempt?.rule === 'Z3' || attempt?.rule === 'Z4';
  }

  /** After a wait, the backends that lacked a block for these calls may be asked again. */
  beginPass(calls: readonly TrackedCall[]): void {
    const hasLacked = (backend: Backend): boolean =>
      calls.some(({ attempts }) => attempts.findLast((one) => one.backend === backend)?.verdict === 'reject');
    this.tried = this.tried.filter((backend) => !hasLacked(backend));
    this.skipped = [];
    this.earlierTries = this.tried.length;
    this.pass++;
  }

  /** The backend lacks the view for every call, so it has not been tried after all. */
  skip(backend: Backend): void {
    this.tried = this.tried.filter((one) => one !== backend);
    this.skipped.push(backend);
  }

  /** Takes a response that cannot be taken apart. An error must come twice, and one about its backend never stands. */
  takeOpaque(result: RelayResult): void {
    const error = this.opaqueErrors.find(({ response }) => response === result.response);
    const telling = this.opaqueErrors.filter(({ kind }) => !isBackendError(kind));
    if (error === undefined || telling.length > 1) this.opaqueResult = result;
    else if ((telling[0] ?? error) === error) this.poorResult = result;
  }

  /** A try has failed. That is final for a write that may have run, but the reads of its batch can be repeated. */
  giveUpLostWrites(): void {
    if (!this.hasWrite || !this.mayBeDone) return;
    for (const one of this.calls) one.isSettled = one.requirement.subject.kind === 'write';
    this.isAnswered = true;
  }

  /** Puts the client's response together. Each call of a batch has its own outcome. @throws as `Dispatcher.relay` does */
  conclude(heads: Heads): RelayResult {
    const { call, calls, poorResult } = this;
    if (this.opaqueResult !== undefined) return this.opaqueResult;
    if (call.signal?.aborted) throw gatewayError('GATEWAY_CANCELLED');
    const first = calls.find(({ best }) => best !== undefined)?.best;
    const isLacking = calls.some((one) => one.isLacking);
    if (first === undefined && !(call.request.rpc.isBatch && isLacking && this.isRead)) {
      if (poorResult !== undefined && this.error === undefined && !isLacking) return poorResult;
      throw this.#explain(this.isRead ? calls[0] : undefined);
    }
    return this.#join(first, heads);
  }

  /** @param first provides the headers, and the whole response if that has every answer as it is */
  #join(first: Attempt | undefined, heads: Heads): RelayResult {
    const { calls, unmatched } = this;
    const answers = new Map<RpcCall, Answer>();
    let isUnchanged = first?.reply.isInWhole === true;
    for (const one of calls) {
      const answer = one.best === undefined ? this.#fail(one) : deliver(one, heads, this.epoch);
      answers.set(one.call, answer);
      isUnchanged &&= one.best?.result === first?.result && answer.text === one.best?.reply.text;
    }
    const { response, servicer = '' } = first?.result ?? {};
    const joined = isUnchanged
      ? response!
      : joinResponses(this.#findShape(), [...answers.values(), ...unmatched], response);
    return unmatched.length > 0 ? { response: joined, servicer } : { response: joined, servicer, answers };
  }

  /** The request whose form the response has. CometBFT answers a batch of one call with an object. */
  #findShape(): ParsedRequest {
    const { request } = this.call;
    const isUnwrapped = request.rpc.callCount === 1 && this.calls[0]?.attempts.some(({ reply }) => reply.isUnwrapped);
    return isUnwrapped ? { ...request, rpc: { ...request.rpc, isBatch: false } } : request;
  }

  #fail(one: TrackedCall): Answer {
    const { text } = toErrorResponse(this.#explain(one), {
      form: 'json-rpc',
      isBatch: false,
      calls: [one.call],
      callCount: 1,
    });
    return { text, outcome: 'no-block', servicer: '' };
  }

  #explain(one: TrackedCall | undefined): unknown {
    const { error, lastFailure, mayBeDone } = this;
    const isWrite = one === undefined ? !this.isRead : one.requirement.subject.kind === 'write';
    if (isWrite && mayBeDone) {
      if (!hasCode(error, 'GATEWAY_ANSWER_TOO_LARGE'))
        return gatewayError('GATEWAY_NO_ANSWER', `Last failure: ${lastFailure}. ${MAY_BE_EXECUTED}`);
      return new CodedError('GATEWAY_ANSWER_TOO_LARGE', `The response is too large. ${MAY_BE_EXECUTED}`);
    }
    if (error !== undefined) return error;
    if (one?.isLacking)
      return gatewayError('GATEWAY_BLOCK_UNAVAILABLE', `The call requires block ${one.requirement.height}.`);
    if (lastFailure === 'RELAY_REQUEST_FORBIDDEN' && !mayBeDone)
      return gatewayError(
        'GATEWAY_METHOD_DENIED',
        'The servicers do not serve it. A servicer decides that with allowed_methods and denied_methods in servicer.services.',
      );
    return gatewayError('GATEWAY_NO_ANSWER', `Last failure: ${lastFailure}.`);
  }
}

/** Clients choose method names, so only known ones are kept apart. */
function kindOf({ method, path, rpc }: ParsedRequest): string {
  if (rpc.form !== 'json-rpc') return routeOf(method, path);
  if (rpc.callCount > 1) return `batch ${Math.round(Math.log2(rpc.callCount))}`;
  const name = rpc.calls[0]?.method ?? '';
  return name.length <= 64 && isBuiltInRead(name) ? name : method;
}
