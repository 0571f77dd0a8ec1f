import type { ParsedRequest, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { toErrorResponse } from '../core/error-response.ts';
import { isRead } from '../core/read-calls.ts';
import { joinResponses, withCalls, withOneCall } from '../core/rpc/rpc-exchange.ts';
import { gatewayError } from '../errors.ts';
import type { CommonOptions } from '../options.ts';
import type { Answer, CallHandler, RelayCall, RelayResult } from '../relay-call.ts';

const TOO_LARGE = 'GATEWAY_ANSWER_TOO_LARGE';
/** The most parts of one batch, including those that are still too large. */
const MAX_PARTS = 32;
/** All split batches together hold at most this many times `max_answer_bytes`. */
const MAX_HELD_ANSWERS = 2;

interface BatchSplitterOptions extends CommonOptions {
  readonly handler: CallHandler;
}

type Answers = ReadonlyMap<RpcCall, Answer>;

/** A layer that halves a batch of reads until the response to each part is within a servicer's size limit. */
export class BatchSplitter {
  readonly #options: BatchSplitterOptions;
  #heldBytes = 0;

  constructor(options: BatchSplitterOptions) {
    this.#options = options;
  }

  relay(call: RelayCall): Promise<RelayResult> {
    const { handler, settings, clock } = this.#options;
    const { request, service, servicer } = call;
    if (!request.rpc.isBatch || servicer !== undefined) return handler.relay(call);
    const { timeout_ms, reads } = settings.service(service);
    const untilMs = call.untilMs ?? clock.monotonicMs() + timeout_ms;
    return handler.relay(call).catch((error: unknown) => {
      if (!hasCode(error, TOO_LARGE) || !isRead(request, reads)) throw error;
      return this.#split({ ...call, untilMs });
    });
  }

  async #split(call: RelayCall): Promise<RelayResult> {
    // A read without an id has neither an effect nor a response.
    const calls = call.request.rpc.calls.filter(({ id }) => id !== undefined);
    const fetched = await this.#fetchParts(call, calls);
    const [first] = fetched.values();
    if (first === undefined) throw gatewayError(TOO_LARGE);
    const answers = new Map([...failAll(calls, gatewayError(TOO_LARGE)), ...fetched]);
    return { servicer: first.servicer, answers, response: joinResponses(call.request, answers.values()) };
  }

  /** Leaves out the calls that cannot be answered within the limits. */
  async #fetchParts(call: RelayCall, calls: readonly RpcCall[]): Promise<Answers> {
    const { max_answer_bytes } = this.#options.settings.config;
    const fetched: [RpcCall, Answer][] = [];
    const parts = halve(calls);
    let bytes = 0;
    try {
      for (let sent = 0; sent < MAX_PARTS && parts.length > 0; sent++) {
        const part = parts.shift()!;
        const answers = [...(await this.#fetchPart(call, part))];
        if (answers.length === 0 && part.length > 1) parts.unshift(...halve(part));
        const size = answers.reduce((sum, [, { text }]) => sum + text.length, 0);
        bytes += size;
        this.#heldBytes += size;
        if (bytes > max_answer_bytes || this.#heldBytes > MAX_HELD_ANSWERS * max_answer_bytes) break;
        fetched.push(...answers);
      }
      return new Map(fetched);
    } finally {
      this.#heldBytes -= bytes;
    }
  }

  /** Empty if the response is too large, or cannot be taken apart. */
  async #fetchPart(call: RelayCall, part: readonly RpcCall[]): Promise<Answers> {
    try {
      const { answers, stream } = await this.#options.handler.relay({ ...call, request: toPart(call.request, part) });
      stream?.destroy();
      return answers ?? new Map();
    } catch (error) {
      if (!(error instanceof CodedError) || error.code === 'GATEWAY_CANCELLED') throw error;
      return error.code === TOO_LARGE ? new Map() : failAll(part, error);
    }
  }
}

function halve(calls: readonly RpcCall[]): RpcCall[][] {
  const middle = Math.ceil(calls.length / 2);
  return [calls.slice(0, middle), calls.slice(middle)].filter(({ length }) => length > 0);
}

/** One call is sent without a batch, so that the next layer can split its range. */
function toPart(request: ParsedRequest, calls: readonly RpcCall[]): ParsedRequest {
  return calls.length > 1 ? withCalls(request, calls) : withOneCall(request, calls[0]!);
}

function failAll(calls: readonly RpcCall[], error: CodedError): Answers {
  return new Map(
    calls.map((one) => {
      const { text } = toErrorResponse(error, { form: 'json-rpc', isBatch: false, calls: [one], callCount: 1 });
      return [one, { text, outcome: 'unknown', servicer: '' }];
    }),
  );
}
