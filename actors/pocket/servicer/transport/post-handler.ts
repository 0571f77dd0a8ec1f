import { setMaxListeners } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { RELAYS_PATH } from '#actors/pocket/relay/wire/frames.ts';
import { ANSWER, decodeRelayBatch, encodeRelayAnswers, MAX_RELAYS } from '#chain/relays/relay.ts';
import type { Exchange, Handler, ServerReply } from '#runtime/io/http/server.ts';
import type { RelayAnswer } from '../answer-signer.ts';
import type { AcceptedRelay } from '../batch-handler.ts';
import { createServicerError } from '../errors.ts';
import { readAnswerLimit } from './answer-limit.ts';
import { toResult } from './backend-result.ts';
import type { TransportOptions } from './options.ts';

/**
 * A batch that has an answer ready waits no longer than this for its other relays. Gateways give up on the whole batch
 * after 12 s by default.
 */
const MAX_BATCH_MS = 10_000;
/** Any web page may read a response: a relay is authorized by its signature, never by cookies or by its origin. */
const HEADERS = ['content-type', 'application/x-protobuf', 'access-control-allow-origin', '*'];
const NOTHING = new Uint8Array();

/** Serves `POST /v1/relays`, which returns all answers of a batch in one response. */
export class PostHandler implements Handler {
  readonly #options: TransportOptions;

  constructor(options: TransportOptions) {
    this.#options = options;
  }

  async answer(request: IncomingMessage, body: Uint8Array, exchange: Exchange): Promise<ServerReply> {
    const { handler, signer, budget } = this.#options;
    if (request.method !== 'POST' || request.url !== RELAYS_PATH) throw createServicerError('RELAY_ROUTE_UNKNOWN');
    const batch = decodeRelayBatch(body);
    const ready = await this.#callAll(await handler.accept(batch), exchange.signal);
    try {
      const answers = fitAnswers(ready, readAnswerLimit(request));
      const { signature } = await signer.sign(answers);
      const encoded = encodeRelayAnswers({
        id: batch.id,
        signature,
        error: '',
        answers: answers.map(({ code, payload }, index) => ({ index, code, payload })),
      });
      return { status: 200, headers: HEADERS, body: encoded };
    } finally {
      budget.release(totalBytes(ready));
    }
  }

  refuse(error: unknown): ServerReply {
    const { status, text } = this.#options.handler.refuse(error);
    return {
      status,
      headers: HEADERS,
      body: encodeRelayAnswers({ id: 0n, signature: NOTHING, answers: [], error: text }),
    };
  }

  /** Aborts the calls if the gateway leaves, or if they hold up the answers of the others for too long. */
  async #callAll(relays: readonly AcceptedRelay[], signal: AbortSignal): Promise<RelayAnswer[]> {
    if (relays.length === 1) return [await this.#call(relays[0]!, signal)];
    const controller = new AbortController();
    setMaxListeners(MAX_RELAYS, controller.signal);
    const abort = (): void => controller.abort();
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    let timer: NodeJS.Timeout | undefined;
    const answers = await Promise.all(
      relays.map(async (relay) => {
        const answer = await this.#call(relay, controller.signal);
        if (answer.code === ANSWER.SERVED)
          timer ??= setTimeout(
            abort,
            Math.max(0, Math.round(relay.batch.acceptedMs + MAX_BATCH_MS - performance.now())),
          );
        return answer;
      }),
    );
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
    return answers;
  }

  /** Reserves the answer's bytes in the budget. */
  async #call(relay: AcceptedRelay, signal: AbortSignal): Promise<RelayAnswer> {
    if (relay.admission !== ANSWER.SERVED) return { relay, code: relay.admission, payload: NOTHING };
    const { code, payload } = toResult(await relay.batch.backend.call(relay.request, { signal }));
    if (!this.#options.budget.take(payload.length)) return { relay, code: ANSWER.NO_ROOM, payload: NOTHING };
    return { relay, code, payload };
  }
}

/** Rejects the largest answers until the rest fit into the limit. */
function fitAnswers(answers: readonly RelayAnswer[], maxBytes: number): readonly RelayAnswer[] {
  let bytes = totalBytes(answers);
  if (bytes <= maxBytes) return answers;
  const fitted = [...answers];
  for (const { relay, payload } of answers.toSorted((a, b) => b.payload.length - a.payload.length)) {
    if (bytes <= maxBytes) break;
    bytes -= payload.length;
    const code = payload.length > maxBytes ? ANSWER.ANSWER_TOO_LARGE : ANSWER.NO_ROOM;
    fitted[relay.index] = { relay, code, payload: NOTHING };
  }
  return fitted;
}

function totalBytes(answers: readonly RelayAnswer[]): number {
  return answers.reduce((sum, { payload }) => sum + payload.length, 0);
}
