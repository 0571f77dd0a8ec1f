import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import type { JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { findMethod, type Tag } from '../core/rpc/methods.ts';
import { formatResult, joinResponses } from '../core/rpc/rpc-exchange.ts';
import { gatewayError } from '../errors.ts';
import type { CommonOptions } from '../options.ts';
import type { Answer, CallHandler, RelayCall, RelayResult } from '../relay-call.ts';
import type { RoutePicker } from '../route-picker.ts';
import { measureLogRange } from '../routing/range-limits.ts';
import { RpcClient, readAtOneBackend } from '../rpc-client.ts';
import { reaches } from '../tracker/core/height.ts';
import { findSubject, toRequirement } from '../tracker/core/requirement.ts';
import { type Block, ensureUnchanged, fetchBlock, fetchNeighbours } from './blocks.ts';
import { chooseSpan, fetchLogPages, isRangeError, type LogRange } from './log-pages.ts';
import { MistakeCheck, mayFollow } from './mistake-check.ts';

/** Further refused calls of a batch keep their errors. */
const MAX_SPLITS_PER_BATCH = 4;
/** Each part repeats the call's filter, so a longer call is not split. This is room for 20,000 addresses. */
const MAX_SPLIT_CALL_LENGTH = 2 ** 20;
/** All splits together hold at most this many times `max_answer_bytes`. */
const MAX_HELD_ANSWERS = 2;
/** A split that begins without a refusal leaves the rest of the time to get one for the client. */
const EARLY_SPLIT_TIME_SHARE = 0.8;
/** A narrower range would not help with these. */
const CLIENT_ERRORS = ['GATEWAY_CANCELLED', 'GATEWAY_BUDGET_SPENT', 'GATEWAY_KEY_UNKNOWN'];

export interface LogSplitterOptions extends CommonOptions {
  readonly handler: CallHandler;
  readonly picker: RoutePicker;
}

/** A layer that fetches an `eth_getLogs` in parts if backends refuse it. If that fails, the client gets the refusal. */
export class LogSplitter {
  readonly #options: LogSplitterOptions;
  #heldBytes = 0;

  constructor(options: LogSplitterOptions) {
    this.#options = options;
  }

  relay(call: RelayCall): Promise<RelayResult> {
    const { handler, settings } = this.#options;
    const hasLogs = call.servicer === undefined && call.request.rpc.calls.some(isForLogs);
    return hasLogs && settings.service(call.service).track_chain ? this.#answer(call) : handler.relay(call);
  }

  #answer(given: RelayCall): Promise<RelayResult> {
    const { settings, clock } = this.#options;
    const { request, service } = given;
    const nowMs = clock.monotonicMs();
    const call = { ...given, untilMs: given.untilMs ?? nowMs + settings.service(service).timeout_ms };
    const one = request.rpc.calls[0]!;
    if (request.rpc.isBatch || this.#findSpan(call, one) === undefined) return this.#splitIfRefused(call);
    const untilMs = nowMs + EARLY_SPLIT_TIME_SHARE * (call.untilMs - nowMs);
    return this.#split({ ...call, untilMs }, one).then((whole) =>
      whole === undefined ? this.#options.handler.relay(call) : toResult(call, whole),
    );
  }

  /** The length of the parts, if backends are known to refuse the call's range. */
  #findSpan({ clientId, service, request }: RelayCall, one: RpcCall): bigint | undefined {
    const { picker, settings, clock } = this.#options;
    const tracker = picker.findTracker(service);
    if (clientId === undefined || tracker === undefined) return undefined;
    const refused = picker.rangeLimits.findRefusedLength(clientId, tracker.rules.hasOneOwner, clock.monotonicMs());
    if (refused === undefined) return undefined;
    const requirement = toRequirement(findSubject(one, request.path), tracker, settings.service(service));
    const length = measureLogRange(requirement, requirement.target);
    return length === undefined ? undefined : chooseSpan(length, refused);
  }

  async #splitIfRefused(call: RelayCall): Promise<RelayResult> {
    const { request } = call;
    const check = new MistakeCheck(this.#options.handler, call);
    const result = await check.relay().catch((error: unknown) => {
      if (request.rpc.isBatch || !hasCode(error, 'GATEWAY_ANSWER_TOO_LARGE')) throw error;
      return undefined;
    });
    if (result === undefined || (result.response.status === 413 && !request.rpc.isBatch)) {
      const whole = await this.#split(call, request.rpc.calls[0]!);
      if (whole !== undefined) return toResult(call, whole);
      if (result === undefined) throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
      return result;
    }
    const answers = new Map(result.answers);
    const refused = [...answers].filter(([one, { outcome }]) => isForLogs(one) && isRangeError(outcome));
    for (const [one, refusal] of refused.slice(0, MAX_SPLITS_PER_BATCH))
      answers.set(one, (await this.#split(call, one, () => check.isMistake(one, refusal))) ?? refusal);
    if (refused.every(([one, refusal]) => answers.get(one) === refusal)) return result;
    return { ...result, answers, response: joinResponses(request, answers.values(), result.response) };
  }

  /** Returns undefined if the range cannot be fetched within the limits. */
  async #split(call: RelayCall, one: RpcCall, isMistake?: () => Promise<boolean>): Promise<Answer | undefined> {
    const { handler, picker, settings } = this.#options;
    if (one.text.length > MAX_SPLIT_CALL_LENGTH) return undefined;
    const subject = findSubject(one, '/');
    const { tag, agreed, finalityDepth } = toRequirement(
      subject,
      picker.findTracker(call.service)!,
      settings.service(call.service),
    );
    const isTracked = call.request.path === '/';
    const [from, to] = [subject.first, (isTracked && tag) || subject.block];
    if (one.id === undefined || from === undefined || typeof from === 'object' || !mayFollow(from, to))
      return undefined;
    const filter = (one.params as JsonObject[])[0]!;
    if (await isMistake?.()) return undefined;
    // Final blocks are the same at every backend that is far enough.
    const isFinal = isTracked && subject.isFixed && typeof to === 'bigint' && reaches(agreed, to + finalityDepth);
    const connect = (avoided: readonly string[]) =>
      new RpcClient(handler, { ...call, avoided }, { ...call.request, isPinned: !isFinal });
    // The backend that has the newest blocks may have pruned the old ones.
    const anyBackend = new RpcClient(handler, call, { ...call.request, isPinned: false });
    const hasFinalParts = isTracked && !isFinal && agreed !== undefined;
    const final = hasFinalParts ? { rpc: anyBackend, last: agreed - finalityDepth, depth: finalityDepth } : undefined;
    const answer = await readAtOneBackend(connect, async (rpc): Promise<Answer | undefined> => {
      const end = isFinal ? undefined : await fetchEnd(rpc, to);
      const first = typeof from === 'bigint' ? from : (await fetchBlock(rpc, from)).number;
      const last = typeof to === 'bigint' ? to : end!.number;
      const range = {
        first,
        last,
        minBlock: end ?? { number: last + finalityDepth },
        isRefused: true,
        span: this.#findSpan(call, one),
        isAllOrNothing: true,
        final,
      };
      const logs = first < last ? await this.#join(rpc, filter, range) : undefined;
      if (logs === undefined) return undefined;
      if (end !== undefined) await ensureUnchanged(rpc, end);
      return {
        text: formatResult(one, logs),
        outcome: 'result',
        servicer: rpc.servicer!,
        owner: findSoleOwner([rpc, anyBackend]),
        height: last,
        isFinal: rpc.isFinal && anyBackend.isFinal,
      };
    }).catch((error: unknown) => {
      // A batch keeps its other results, which may be those of writes.
      if (!(error instanceof CodedError) || (CLIENT_ERRORS.includes(error.code) && !call.request.rpc.isBatch))
        throw error;
      return undefined;
    });
    this.#noteSplit(call, answer !== undefined);
    return answer;
  }

  #noteSplit({ clientId }: RelayCall, isComplete: boolean): void {
    const { picker, metrics } = this.#options;
    metrics.logSplits.inc({ result: isComplete ? 'complete' : 'abandoned' });
    // The refusals may have had another cause than the length.
    if (!isComplete && clientId !== undefined) picker.rangeLimits.forget(clientId);
  }

  async #join(rpc: RpcClient, filter: JsonObject, range: LogRange): Promise<string | undefined> {
    const { max_answer_bytes } = this.#options.settings.config;
    const pages: string[] = [];
    let bytes = 0;
    try {
      for await (const { text, last } of fetchLogPages(rpc, filter, range)) {
        bytes += text.length;
        this.#heldBytes += text.length;
        if (bytes > max_answer_bytes || this.#heldBytes > MAX_HELD_ANSWERS * max_answer_bytes) break;
        pages.push(text.slice(1, -1).trim());
        if (last === range.last) return `[${pages.filter((page) => page !== '').join(',')}]`;
      }
      return undefined;
    } finally {
      this.#heldBytes -= bytes;
    }
  }
}

function toResult({ request }: RelayCall, whole: Answer): RelayResult {
  const answers = new Map([[request.rpc.calls[0]!, whole]]);
  return { servicer: whole.servicer, answers, response: joinResponses(request, [whole]) };
}

function isForLogs({ method }: RpcCall): boolean {
  return findMethod(method)?.returns === 'logs';
}

/** The block whose hash covers the whole range. If the last height has no block, it is the next one. */
async function fetchEnd(rpc: RpcClient, to: bigint | Tag): Promise<Block> {
  return typeof to === 'bigint' ? (await fetchNeighbours(rpc, to)).above : fetchBlock(rpc, to);
}

function findSoleOwner(clients: readonly RpcClient[]): string | undefined {
  const [owner, ...others] = new Set(clients.flatMap(({ owners }) => [...owners]));
  return others.length === 0 ? owner : undefined;
}
