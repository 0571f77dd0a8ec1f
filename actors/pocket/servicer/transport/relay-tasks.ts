import type { CallOptions } from '#actors/pocket/relay/backend/backend.ts';
import { encodeFrame, FORM, FRAME, PART_BYTES, STREAM_METHOD } from '#actors/pocket/relay/wire/frames.ts';
import type { SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import { ANSWER } from '#chain/relays/relay.ts';
import { Cancellation } from '#runtime/io/http/cancellation.ts';
import type { FrameChannel } from '#runtime/io/http/frame-channel.ts';
import type { AcceptedRelay } from '../batch-handler.ts';
import { AnswerQueue } from './answer-queue.ts';
import { type Result, toResult } from './backend-result.ts';
import { pipeBody, RelayedSocket } from './backend-streams.ts';
import { LargeAnswer } from './large-answer.ts';
import type { TransportOptions } from './options.ts';
import { OutboundStream } from './outbound-stream.ts';

const NOTHING = new Uint8Array();

/** A relay from its arrival until the last frame of its answer. */
class Task implements CallOptions {
  readonly canStream = true;
  /** The frames that follow the answer. */
  body: LargeAnswer | OutboundStream | undefined;
  socket: RelayedSocket | undefined;
  readonly signal = new Cancellation();

  cancel(): void {
    this.signal.abort();
    this.body?.cancel();
  }
}

/** Runs the relays of one connection independently of each other. */
export class RelayTasks {
  readonly #options: TransportOptions;
  readonly #channel: FrameChannel;
  readonly #answers: AnswerQueue;
  readonly #maxAnswerBytes: number;
  readonly #onIdle: () => void;
  readonly #tasks = new Map<number, Task>();
  #isDraining = false;

  constructor(
    options: TransportOptions,
    channel: FrameChannel,
    { maxAnswerBytes, onIdle }: { maxAnswerBytes: number; onIdle(): void },
  ) {
    this.#options = options;
    this.#channel = channel;
    this.#answers = new AnswerQueue(options.signer, channel);
    this.#maxAnswerBytes = maxAnswerBytes;
    this.#onIdle = onIdle;
  }

  get size(): number {
    return this.#tasks.size;
  }

  /** Makes relays cancellable while their batch is checked. Returns false if one of the IDs is in use. */
  register(firstId: number, count: number): boolean {
    for (let i = 0; i < count; i++) if (this.#tasks.has(firstId + i)) return false;
    for (let i = 0; i < count; i++) this.#tasks.set(firstId + i, new Task());
    return true;
  }

  /** Executes and answers a registered relay. Never rejects. */
  async run(id: number, relay: AcceptedRelay): Promise<void> {
    const task = this.#tasks.get(id)!;
    const { code, payload } = this.#reserve(task, await this.#execute(id, task, relay));
    try {
      if (task.signal.aborted && code !== ANSWER.SERVED) {
        this.#options.signer.discard(relay);
      } else {
        if (payload.length > PART_BYTES) task.body = new LargeAnswer(id, payload, this.#channel);
        await this.#answers.send({ id, relay, code, payload, form: formOf(task) });
        if (task.body !== undefined && !task.signal.aborted) await task.body.send();
      }
    } catch (error) {
      this.refuse(id, 1, error);
    } finally {
      task.body?.cancel();
      this.#options.budget.release(payload.length);
      this.remove(id);
    }
  }

  /** Tells the gateway that consecutive relays get no answer. */
  refuse(firstId: number, count: number, error: unknown): void {
    const { text } = this.#options.handler.refuse(error);
    this.#channel.send(encodeFrame(FRAME.REFUSAL, firstId, count, Buffer.from(text)));
  }

  remove(id: number): void {
    this.#tasks.delete(id);
    if (this.#tasks.size === 0) this.#onIdle();
  }

  credit(id: number, bytes: number): void {
    this.#tasks.get(id)?.body?.credit(bytes);
  }

  cancel(id: number, close: SocketClose): void {
    const task = this.#tasks.get(id);
    task?.socket?.forwardClose(close);
    task?.cancel();
  }

  cancelAll(): void {
    for (const task of this.#tasks.values()) task.cancel();
  }

  /** Backend WebSockets never finish by themselves, so a servicer that shuts down ends them at once. */
  endSockets(): void {
    this.#isDraining = true;
    for (const { socket } of this.#tasks.values()) socket?.stream.end({ reason: 'RELAY_SERVICER_STOPPING' });
  }

  tick(): void {
    for (const { body } of this.#tasks.values()) body?.tick();
  }

  async #execute(id: number, task: Task, relay: AcceptedRelay): Promise<Result> {
    const { request, admission, batch } = relay;
    if (request.method === STREAM_METHOD.TEXT || request.method === STREAM_METHOD.BINARY)
      return withoutPayload(await (this.#target(relay)?.socket?.forward(relay) ?? forbidden(admission)));
    if (admission !== ANSWER.SERVED) return withoutPayload(admission);
    if (task.signal.aborted) return withoutPayload(ANSWER.BACKEND_DOWN);
    if (request.method === STREAM_METHOD.SOCKET) return this.#openSocket(id, task, relay);
    if (request.method === STREAM_METHOD.PAY) {
      // The payment for a stream's last interval can arrive after its end.
      const body = this.#target(relay)?.body;
      if (body instanceof OutboundStream) body.pay(batch.session);
      return { code: ANSWER.SERVED, payload: NOTHING };
    }
    const outcome = await batch.backend.call(request, task);
    if (outcome.stream !== undefined) {
      const { stream: body } = outcome;
      task.body = new OutboundStream(id, relay, this.#channel, this.#options, (stream) => pipeBody(body, stream));
    }
    return toResult(outcome);
  }

  async #openSocket(id: number, task: Task, relay: AcceptedRelay): Promise<Result> {
    const { socket: webSocket, ...outcome } = await relay.batch.backend.dial(relay.request, task);
    if (webSocket === undefined) return toResult(outcome);
    const stream = new OutboundStream(id, relay, this.#channel, this.#options, (opened) => {
      task.socket = new RelayedSocket(webSocket, relay.batch.backend, opened);
      return task.socket;
    });
    task.body = stream;
    if (this.#isDraining) stream.end({ reason: 'RELAY_SERVICER_STOPPING' });
    return toResult(outcome);
  }

  /** The stream that a relay with the path `/<id>` refers to. Only the application that opened it can use it. */
  #target({ request, batch }: AcceptedRelay): Task | undefined {
    const task = this.#tasks.get(Number(request.path.slice(1)));
    return task?.body instanceof OutboundStream && task.body.belongsTo(batch.session) ? task : undefined;
  }

  /** Reserves the answer's bytes in the budget, or replaces the answer with a rejection. */
  #reserve(task: Task, result: Result): Result {
    const { length } = result.payload;
    const isTooLarge = length > (task.body === undefined ? this.#maxAnswerBytes : PART_BYTES);
    if (!isTooLarge && (length === 0 || this.#options.budget.take(length))) return result;
    task.body?.cancel();
    task.body = undefined;
    return withoutPayload(isTooLarge ? ANSWER.ANSWER_TOO_LARGE : ANSWER.NO_ROOM);
  }
}

function withoutPayload(code: number): Result {
  return { code, payload: NOTHING };
}

function forbidden(admission: number): number {
  return admission === ANSWER.SERVED ? ANSWER.REQUEST_FORBIDDEN : admission;
}

function formOf({ body }: Task): number {
  if (body === undefined) return FORM.INLINE;
  return body instanceof LargeAnswer ? FORM.PARTS : FORM.STREAM;
}
