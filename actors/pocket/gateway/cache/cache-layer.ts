import { createHash } from 'node:crypto';
import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { isPoolLookup, mayReadPending } from '../core/affinity/request-traits.ts';
import { isRead } from '../core/read-calls.ts';
import { findMethod } from '../core/rpc/methods.ts';
import { formatResult, joinResponses, withCalls, withMembers } from '../core/rpc/rpc-exchange.ts';
import type { ServiceSettings } from '../core/settings.ts';
import { sharingKey } from '../core/sharing-key.ts';
import { gatewayError } from '../errors.ts';
import type { CacheStatus, CallHandler, RelayCall, RelayResult } from '../relay-call.ts';
import { MAX_CACHED_CALL_LENGTH } from '../request-cost.ts';
import { findSubject } from '../tracker/core/requirement.ts';
import { AnswerCache, type AnswerCacheOptions, type CacheSlot } from './answer-cache.ts';
import { hasFailedTrace } from './core/cache-policy.ts';

/** Each call of a batch has the path and the headers in its keys, so longer ones are replaced by their hash. */
const MAX_SCOPE_LENGTH = 256;
/** A call whose shared relay was cancelled joins another one this often, and is then sent by itself. */
const MAX_JOINS = 2;
/** These would happen to every caller. Other errors are about the first caller only. */
const SHARED_ERRORS: ReadonlySet<string> = new Set([
  'GATEWAY_NO_ANSWER',
  'GATEWAY_ANSWER_TOO_LARGE',
  'GATEWAY_BLOCK_UNAVAILABLE',
  'GATEWAY_FULL',
]);

export interface CacheLayerOptions extends AnswerCacheOptions {
  readonly handler: CallHandler;
}

interface Answer {
  readonly text: string;
  readonly status: CacheStatus;
  readonly servicer: string;
  /** True if it holds whatever has happened since it was requested. */
  readonly isFinal?: boolean | undefined;
}

/** A call on its way, which equal calls can wait for. */
interface Flight {
  /** Undefined if no call may wait for it. */
  readonly key: string | undefined;
  /** The tracker's epoch when it was sent. */
  readonly epoch: number;
  readonly waiters: ((outcome: Answer | Error | undefined) => void)[];
}

/** One client request. */
interface Job {
  readonly call: RelayCall;
  readonly settings: ServiceSettings;
  /** The wait for other clients' relays counts towards the deadline. */
  readonly untilMs: number;
  /** For the calls whose answers can be shared. */
  readonly slots: Map<RpcCall, CacheSlot>;
  readonly answers: Map<RpcCall, Answer>;
}

/** A layer that answers reads from the cache, and lets equal reads share one relay. */
export class CacheLayer {
  readonly #options: CacheLayerOptions;
  readonly #cache: AnswerCache;
  /** By `#listFlightKeys`. */
  readonly #flights = new Map<string, Flight>();

  constructor(options: CacheLayerOptions) {
    this.#options = options;
    this.#cache = new AnswerCache(options);
  }

  relay(call: RelayCall): Promise<RelayResult> {
    const { handler, clock } = this.#options;
    const { service, request } = call;
    const given = this.#options.settings.service(service);
    const settings = call.skipsCache ? { ...given, cache: false } : given;
    if (request.rpc.form !== 'json-rpc' || !(settings.cache || settings.coalesce)) return handler.relay(call);
    const slots = findSlots(call, settings, this.#options.ownUrls?.chainChanges);
    if (!slots?.size)
      return handler.relay(call).then((result) => (settings.cache ? this.#label(service, result, 'bypass') : result));
    const untilMs = call.untilMs ?? clock.monotonicMs() + settings.timeout_ms;
    return this.#answer({ call, settings, untilMs, slots, answers: new Map() });
  }

  async #answer(job: Job): Promise<RelayResult> {
    const { call, settings, slots, answers } = job;
    const { service, request } = call;
    let open = this.#takeCached(job, request.rpc.calls);
    const loading =
      settings.cache &&
      open.length > 0 &&
      this.#cache.load(
        call,
        open.flatMap((one) => slots.get(one) ?? []),
      );
    if (loading) open = await loading.then(() => this.#takeCached(job, open));
    for (let round = 0; open.length > 0; round++) {
      const whole = await this.#joinOrSend(job, open, round < MAX_JOINS);
      if (whole !== undefined) return settings.cache ? this.#label(service, whole, 'miss') : whole;
      open = open.filter((one) => !answers.has(one));
    }
    const all = request.rpc.calls.map((one) => answers.get(one)!);
    const { status, servicer } = all[0]!;
    this.#reserveCopies(call, all);
    const response = joinResponses(request, all);
    return this.#label(service, { response, servicer }, all.every((one) => one.status === status) ? status : 'partial');
  }

  /** Many small calls can ask for one large answer, and each gets a copy. @throws GATEWAY_ANSWER_TOO_LARGE, SERVER_FULL */
  #reserveCopies({ reserve }: RelayCall, answers: readonly Answer[]): void {
    const length = answers.reduce((sum, { text }) => sum + text.length, 0);
    if (length > this.#options.settings.config.max_answer_bytes) throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
    reserve?.(length);
  }

  /** Returns the calls that the cache cannot answer. */
  #takeCached({ call, settings, slots, answers }: Job, calls: readonly RpcCall[]): readonly RpcCall[] {
    if (!settings.cache) return calls;
    return calls.filter((one) => {
      const slot = slots.get(one);
      const entry = slot && this.#cache.take(call.service, slot);
      if (entry) answers.set(one, { text: formatResult(one, entry.result), status: 'hit', servicer: entry.servicer });
      return entry === undefined;
    });
  }

  /** Resolves as `#send` does, once the calls that have joined other relays have their outcomes too. */
  #joinOrSend(job: Job, calls: readonly RpcCall[], mayJoin: boolean): Promise<RelayResult | undefined> | undefined {
    const epoch = this.#options.picker.findTracker(job.call.service)?.epoch ?? 0;
    const own = new Map<RpcCall, Flight>();
    const joins: Promise<void>[] = [];
    for (const one of calls) {
      const keys = this.#listFlightKeys(job, one);
      const flight = mayJoin ? this.#findFlight(keys, job.slots.get(one), epoch) : undefined;
      if (flight === undefined) own.set(one, this.#startFlight(keys[0], epoch));
      else joins.push(this.#join(job, one, flight, epoch));
    }
    const sent = own.size > 0 ? this.#send(job, own) : undefined;
    return joins.length === 0 ? sent : Promise.all([sent, ...joins]).then(([whole]) => whole);
  }

  /** An answer that the tracker cannot check is shared only among the clients of one servicer. */
  #listFlightKeys({ call: { service, request, clientId }, settings, slots }: Job, one: RpcCall): string[] {
    const { picker, clock } = this.#options;
    const key = settings.coalesce ? slots.get(one)?.flightKey : undefined;
    if (key === undefined) return [];
    if (clientId === undefined) return [key];
    const isOpaque =
      request.path !== '/' || findMethod(one.method) === undefined || picker.findTracker(service)?.hasHeights === false;
    if (!isOpaque && !(isPoolLookup(one) && picker.assignments.hasWritten(clientId, clock.monotonicMs()))) return [key];
    const servicer = picker.assignments.find(clientId)?.address;
    // A client's first relay begins before it has a servicer.
    return (servicer === undefined ? [clientId] : [servicer, clientId]).map((scope) => `${scope}\n${key}`);
  }

  #findFlight(keys: readonly string[], slot: CacheSlot | undefined, epoch: number): Flight | undefined {
    for (const key of keys) {
      const flight = this.#flights.get(key);
      if (flight !== undefined && (flight.epoch === epoch || slot?.canBecomeFinal())) return flight;
    }
    return undefined;
  }

  #startFlight(key: string | undefined, epoch: number): Flight {
    const flight = { key, epoch, waiters: [] };
    if (key !== undefined) this.#flights.set(key, flight);
    return flight;
  }

  /** Leaves the call unanswered if the flight's outcome does not suit it. */
  async #join({ call, answers }: Job, one: RpcCall, flight: Flight, epoch: number): Promise<void> {
    const { picker, clock } = this.#options;
    const { signal, clientId } = call;
    if (clientId !== undefined) picker.assignments.touch(clientId, clock.monotonicMs());
    let leave = (): void => undefined;
    const outcome = await new Promise<Answer | Error | undefined>((resolve) => {
      leave = () => resolve(undefined);
      signal?.addEventListener('abort', leave);
      flight.waiters.push(resolve);
    });
    signal?.removeEventListener('abort', leave);
    if (signal?.aborted) throw gatewayError('GATEWAY_CANCELLED');
    // Each call of a batch has its own outcome.
    if (outcome instanceof Error && flight.epoch === epoch && !call.request.rpc.isBatch) throw outcome;
    if (outcome === undefined || outcome instanceof Error || (flight.epoch !== epoch && !outcome.isFinal)) return;
    answers.set(one, { ...outcome, text: `{"id":${one.id},${outcome.text.slice(1)}`, status: 'coalesced' });
  }

  /** Relays some calls. Returns the result if they are the whole request, and otherwise adds the answers to the job. */
  async #send(job: Job, own: Map<RpcCall, Flight>): Promise<RelayResult | undefined> {
    const { call, untilMs, answers } = job;
    const request = withCalls(call.request, [...own.keys()]);
    const isWhole = request === call.request;
    const owners = [...own.keys()].map((one) => this.#findOwners(job, one)).find(({ length }) => length > 0);
    const isSame = isWhole && owners === undefined && untilMs === call.untilMs;
    let failure: Error | undefined;
    try {
      const result = await this.#options.handler.relay(
        isSame ? call : { ...call, request, untilMs, avoided: owners ?? call.avoided },
      );
      this.#keepAnswers(job, result);
      if (isWhole) return result;
      result.stream?.destroy();
      if (request.rpc.calls.every((one) => answers.has(one))) return undefined;
      throw gatewayError('GATEWAY_NO_ANSWER', `The response to the batch has status ${result.response.status}.`);
    } catch (error) {
      // The failure of a batch may be due to another of its calls.
      if (own.size === 1 && SHARED_ERRORS.has(toErrorRecord(error).code)) failure = error as Error;
      throw error;
    } finally {
      for (const [one, flight] of own) this.#land(job, one, flight, failure);
    }
  }

  #keepAnswers({ call, settings, slots, answers }: Job, result: RelayResult): void {
    if (result.response.status !== 200) return;
    for (const [one, answer] of result.answers ?? []) {
      const { text, servicer, isFinal } = answer;
      const slot = settings.cache ? slots.get(one) : undefined;
      if (slot !== undefined && !hasFailedTrace(one.method, text)) this.#cache.store(call, slot, answer);
      answers.set(one, { text, status: 'miss', servicer, isFinal });
    }
  }

  #findOwners({ settings, slots }: Job, one: RpcCall): string[] {
    const slot = settings.cache ? slots.get(one) : undefined;
    return slot === undefined ? [] : this.#cache.findOwners(slot);
  }

  #land({ answers }: Job, one: RpcCall, flight: Flight, failure: Error | undefined): void {
    const { key = '' } = flight;
    if (this.#flights.get(key) === flight) this.#flights.delete(key);
    const answer = flight.waiters.length > 0 ? answers.get(one) : undefined;
    const outcome = answer === undefined ? failure : { ...answer, text: withMembers(answer.text, { id: undefined }) };
    for (const resolve of flight.waiters) resolve(outcome);
  }

  #label(service: string, result: RelayResult, status: CacheStatus): RelayResult {
    this.#options.metrics.cacheRequests.inc({ service, status });
    return { cacheStatus: status, ...result };
  }
}

/** Returns undefined for a request that must be relayed as it is. */
function findSlots(
  call: RelayCall,
  { cache, chain_id, reads }: ServiceSettings,
  chainChanges = 0,
): Map<RpcCall, CacheSlot> | undefined {
  const { method, path, headers, rpc } = call.request;
  const wantsFresh = headers.some(({ name, value }) => name === 'cache-control' && /no-cache|no-store/i.test(value));
  if ((call.servicer ?? call.minBlock) !== undefined || method !== 'POST' || wantsFresh) return undefined;
  // Taking a batch apart pays off only with the cache.
  if (rpc.isBatch && !cache) return undefined;
  if (!rpc.calls.every(({ id }) => id !== undefined && id !== 'null') || !isRead(call.request, reads)) return undefined;
  const written = `${call.service} ${chain_id}${chainChanges > 0 ? `#${chainChanges}` : ''} ${path}\n${sharingKey(headers)}\n`;
  const scope = written.length > MAX_SCOPE_LENGTH ? `${createHash('sha256').update(written).digest('hex')}\n` : written;
  const slots = new Map<RpcCall, CacheSlot>();
  for (const one of rpc.calls) {
    if (one.paramsText === null || one.text.length > MAX_CACHED_CALL_LENGTH || mayReadPending(one)) continue;
    // The source text decides, so that no two calls that a backend tells apart have one key.
    const key = `${scope}${one.method} ${one.otherMembers} ${one.paramsText}`;
    slots.set(one, {
      key,
      flightKey: call.application + key,
      canBecomeFinal: () => cache && findSubject(one, path).isFixed === true,
    });
  }
  return slots;
}
