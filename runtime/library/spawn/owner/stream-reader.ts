/** The caller's side of one stream. It asks for items ahead of the reader, up to a window. */
import type { Clock } from '../../../clock.ts';
import type { CodedError } from '../../../errors.ts';
import { estimateSize } from '../../../messaging/wire.ts';
import { Queue } from '../../../util/queue.ts';
import { unpackValue } from '../../values/values.ts';
import { rejectForCaller } from '../caller-errors.ts';
import { type Pulled, STREAM_WINDOW } from '../protocol.ts';

/** `break` waits this long for the generator's `finally`. It may be far from its next `yield`. */
const CLOSE_WAIT_MS = 1_000;

/** The requests of one stream. They reject with an error that has not been given its caller's stack. */
export interface StreamRequests {
  open(signal: AbortSignal): Promise<Pulled>;
  pull(count: number, signal: AbortSignal): Promise<Pulled>;
  /** Never rejects. Called once, unless the generator has ended by itself. */
  close(): Promise<void>;
  /** Called once, when the thread is no longer needed. */
  ended(): void;
}

type Outcome = { readonly value: unknown } | { readonly error: CodedError };

export class StreamReader {
  /** When the reader last asked for an item. Infinite while it waits for one. */
  readMs = Infinity;
  readonly #requests: StreamRequests;
  readonly #clock: Clock;
  readonly #items = new Queue<unknown>();
  readonly #cancellation = new AbortController();
  #bytes = 0;
  #isPulling = false;
  #outcome: Outcome | undefined;
  #wake: (() => void) | undefined;

  constructor(requests: StreamRequests, clock: Clock) {
    this.#requests = requests;
    this.#clock = clock;
  }

  async *read(): AsyncGenerator {
    this.#follow(this.#requests.open(this.#cancellation.signal));
    try {
      for (;;) {
        if (this.#items.size > 0) {
          const item = this.#items.shift();
          this.#bytes -= estimateSize(item);
          this.#pull();
          this.readMs = this.#clock.monotonicMs();
          yield unpackValue(item);
        } else if (this.#outcome !== undefined) {
          return 'error' in this.#outcome ? await rejectForCaller(this.#outcome.error) : this.#outcome.value;
        } else {
          this.readMs = Infinity;
          await new Promise<void>((resolve) => (this.#wake = resolve));
        }
      }
    } finally {
      if (this.#outcome === undefined) await this.#waitBriefly(this.#close({ value: undefined }));
    }
  }

  receive(item: unknown): void {
    if (this.#outcome !== undefined) return;
    this.#items.push(item);
    this.#bytes += estimateSize(item);
    this.#wake?.();
  }

  /** Closes the generator. The reader gets the error after the items that have arrived. */
  interrupt(error: CodedError): void {
    if (this.#outcome === undefined) void this.#close({ error });
  }

  /** Like `interrupt`, but the reader gets the error next. */
  abort(error: CodedError): void {
    this.#items.takeAll();
    this.interrupt(error);
    this.#outcome = { error };
  }

  #pull(): void {
    const hasRoom = this.#items.size <= STREAM_WINDOW.items / 2 && this.#bytes < STREAM_WINDOW.bytes;
    if (hasRoom && !this.#isPulling && this.#outcome === undefined)
      this.#follow(this.#requests.pull(STREAM_WINDOW.items - this.#items.size, this.#cancellation.signal));
  }

  #follow(request: Promise<Pulled>): void {
    this.#isPulling = true;
    request.then(
      (pulled) => {
        this.#isPulling = false;
        if (pulled.isDone) this.#end({ value: pulled.value });
        else this.#pull();
      },
      // The request may have been refused, and left the generator open.
      (error: CodedError) => this.interrupt(error),
    );
  }

  #close(outcome: Outcome): Promise<void> {
    this.#cancellation.abort();
    const closed = this.#requests.close();
    this.#end(outcome);
    return closed;
  }

  #end(outcome: Outcome): void {
    if (this.#outcome !== undefined) return;
    this.#outcome = outcome;
    this.#requests.ended();
    this.#wake?.();
  }

  #waitBriefly(closed: Promise<void>): Promise<void> {
    return new Promise((resolve) => void closed.finally(this.#clock.after(CLOSE_WAIT_MS, resolve)).then(resolve));
  }
}
