/**
 * The running generators of one thread. Each request advances one for a while, so a generator whose reader is slow
 * holds up no other call.
 */
import type { Clock } from '../../../clock.ts';
import { CodedError } from '../../../errors.ts';
import { estimateSize } from '../../../messaging/wire.ts';
import type { Body } from '../../calls/call.ts';
import type { Claim } from '../../calls/claim.ts';
import { type Pulled, STREAM_WINDOW } from '../protocol.ts';

/** A request ends at the first item after this time, so that other calls get their turn. */
const PULL_MS = 20;

export interface Stream {
  readonly method: string;
  readonly generator: Generator | AsyncGenerator;
  /** It has the generator's signal, and claims the ticket of each request. */
  readonly claim: Claim;
}

interface Parts {
  readonly clock: Clock;
  /** @throws VALUE_UNSUPPORTED */
  pack(value: unknown, subject: string): Body;
  note(id: number, body: unknown): void;
  /** For an error in a `finally` block, which no reader waits for. */
  report(error: unknown): void;
}

export class Generators {
  readonly #parts: Parts;
  readonly #streams = new Map<number, Stream>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  find(id: number): Stream | undefined {
    return this.#streams.get(id);
  }

  open(id: number, stream: Stream): Promise<Pulled> {
    this.#streams.set(id, stream);
    return this.pull(id, STREAM_WINDOW.items);
  }

  /** Sends up to this many items, each as soon as it is yielded. */
  async pull(id: number, count: number): Promise<Pulled> {
    const { clock, pack, note } = this.#parts;
    const stream = this.#streams.get(id);
    if (stream === undefined) throw new CodedError('ACTOR_RESTARTED', 'The thread of this stream has ended.');
    const endMs = clock.monotonicMs() + PULL_MS;
    try {
      for (let left = count, bytes = 0; ;) {
        const { done, value } = await stream.generator.next();
        if (done) this.#streams.delete(id);
        if (done || stream.claim.isCancelled) return { isDone: true, value: done ? value : await this.close(id) };
        const item = pack(value, `an item of ${stream.method}`);
        bytes += estimateSize(item);
        note(id, item);
        if (--left === 0 || bytes >= STREAM_WINDOW.bytes || clock.monotonicMs() >= endMs) return { isDone: false };
      }
    } catch (error) {
      await this.close(id);
      throw error;
    }
  }

  /** Aborts the generator's signal, and runs its `finally` blocks. */
  async close(id: number): Promise<void> {
    const stream = this.#streams.get(id);
    try {
      stream?.claim.cancel();
      await stream?.generator.return(undefined);
    } catch (error) {
      this.#parts.report(error);
    }
    this.#streams.delete(id);
  }

  async closeAll(): Promise<void> {
    await Promise.all(this.#streams.keys().map((id) => this.close(id)));
  }
}
