import { CodedError, hasCode } from '../../../../runtime/errors.ts';
import type { RpcCall } from '../../relay/wire/json-rpc.ts';
import type { JsonObject } from '../../relay/wire/json-text.ts';
import { findMethod, type Tag } from '../core/rpc/methods.ts';
import { formatResult, joinResponses } from '../core/rpc/rpc-exchange.ts';
import { gatewayError } from '../errors.ts';
import type { CommonOptions } from '../options.ts';
import type { Answer, CallHandler, RelayCall, RelayResult } from '../relay-call.ts';
import type { RoutePicker } from '../route-picker.ts';
import { RpcClient, readAtOneBackend } from '../rpc-client.ts';
import { reaches } from '../tracker/core/height.ts';
import { findSubject, toRequirement } from '../tracker/core/requirement.ts';
import { type Block, ensureUnchanged, fetchBlock, fetchNeighbours } from './blocks.ts';
import { fetchLogPages, isRangeError, type LogRange } from './log-pages.ts';
import { MistakeCheck, mayFollow } from './mistake-check.ts';

/** Further refused calls of a batch keep their errors. */
const MAX_SPLITS_PER_BATCH = 4;
/** All splits together hold at most this many times `max_answer_bytes`. */
const MAX_HELD_ANSWERS = 2;
/** A narrower range would not help with these. */
const CLIENT_ERRORS = ['GATEWAY_CANCELLED', 'GATEWAY_BUDGET_SPENT', 'GATEWAY_KEY_UNKNOWN'];

export interface LogSplitterOptions extends CommonOptions {
  readonly handler: CallHandler;
  readonly picker: RoutePicker;
}

/** A layer that fetches a refused `eth_getLogs` in parts. If that fails, the client gets the refusal. */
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

  async #answer(given: RelayCall): Promise<RelayResult> {
    const { handler, settings, clock } = this.#options;
    const { request, service } = given;
    const call = { ...given, untilMs: given.untilMs ?? clock.monotonicMs() + settings.service(service).timeout_ms };
    const check = new MistakeCheck(handler, call);
    const result = await check.relay().catch((error: unknown) => {
      if (request.rpc.isBatch || !hasCode(error, 'GATEWAY_ANSWER_TOO_LARGE')) throw error;
      return undefined;
    });
    if (result === undefined || (result.response.status === 413 && !request.rpc.isBatch)) {
      const one = request.rpc.calls[0]!;
      const whole = await this.#split(call, one);
      if (whole !== undefined)
        return {
          servicer: whole.servicer,
          answers: new Map([[one, whole]]),
          response: joinResponses(request, [whole]),
        };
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
    const { handler, picker, settings, metrics } = this.#options;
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
    metrics.logSplits.inc({ result: answer === undefined ? 'abandoned' : 'complete' });
    return answer;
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
