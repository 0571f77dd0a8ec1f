/** The open streams of a spawned module. */
import type { Clock } from '../../../clock.ts';
import type { CodedError } from '../../../errors.ts';
import { aborted, onAbort } from '../../calls/abort.ts';
import { interrupted } from '../../calls/failures.ts';
import { UNTIMED } from '../../monitoring/timings.ts';
import { describeArguments } from '../arguments.ts';
import { FIRST_STREAM, type Pulled, REQUEST } from '../protocol.ts';
import type { CallRequest } from './calls.ts';
import { StreamReader } from './stream-reader.ts';

export interface OpenStream {
  readonly reader: StreamReader;
  /** Undefined until its first request has ended. */
  thread: string | undefined;
}

interface Parts {
  readonly name: string;
  readonly clock: Clock;
  /** @param isContinuation true for a request that a stop must still accept */
  send(request: CallRequest, isContinuation: boolean): Promise<unknown>;
  changed(): void;
}

export class Streams {
  readonly open = new Map<number, OpenStream>();
  readonly #parts: Parts;
  #nextId = FIRST_STREAM;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Like any generator, it begins at its first `next()`. */
  async *read(request: CallRequest): AsyncGenerator {
    const { name, clock, send, changed } = this.#parts;
    const { signal } = request.args;
    const id = this.#nextId++;
    const proceed = (method: string, values: unknown[], cancellation?: AbortSignal): Promise<unknown> =>
      send(
        {
          method,
          stream: id,
          thread: stream.thread,
          sentUs: UNTIMED,
          args: { ...describeArguments(values), signal: cancellation },
        },
        true,
      );
    const onAnswer = (thread: string): void => {
      stream.thread = thread || undefined;
    };
    const reader = new StreamReader(
      {
        open: (cancellation) => {
          const args = { ...request.args, signal: signal?.aborted ? signal : cancellation };
          return send({ ...request, args, stream: id, onAnswer }, false) as Promise<Pulled>;
        },
        pull: (count, cancellation) => proceed(REQUEST.pull, [count], cancellation) as Promise<Pulled>,
        close: async () => void (stream.thread && (await proceed(REQUEST.close, []).catch(() => undefined))),
        ended: () => {
          this.open.delete(id);
          changed();
        },
      },
      clock,
    );
    const stream: OpenStream = { reader, thread: undefined };
    this.open.set(id, stream);
    using _ = signal && { [Symbol.dispose]: onAbort(signal, () => reader.abort(aborted(name, signal))) };
    return yield* reader.read();
  }

  /** The generators of a thread end with it. */
  lose(thread: string, crash: Error | undefined): void {
    for (const stream of this.open.values()) {
      if (stream.thread !== thread) continue;
      stream.thread = undefined;
      stream.reader.interrupt(interrupted(crash ? 'ACTOR_RESTARTED' : 'ACTOR_DOWN', this.#parts.name, true, crash));
    }
  }

  interrupt(isDue: (stream: OpenStream) => boolean, createError: () => CodedError): void {
    for (const stream of this.open.values()) if (isDue(stream)) stream.reader.interrupt(createError());
  }
}
