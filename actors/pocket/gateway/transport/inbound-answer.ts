import { createHash } from 'node:crypto';
import { FRAME, type Frame, type FramedAnswer, PART_BYTES, partCost } from '#actors/pocket/relay/wire/frames.ts';
import { LARGE_SHARE } from '#runtime/io/http/byte-budget.ts';
import { INVALID_ANSWER } from './failures.ts';
import type { BodyPort } from './options.ts';
import type { PendingRelay } from './pending-relay.ts';

/** Credit is returned for this many parts at a time, a quarter of the window. */
const PARTS_PER_CREDIT = 8;

/** Collects the parts of a large answer. Its relay succeeds once they match the hash and its signature is valid. */
export class InboundAnswer {
  readonly #relay: PendingRelay;
  readonly #answer: FramedAnswer;
  readonly #port: BodyPort;
  readonly #hash = createHash('sha256');
  #parts: Uint8Array[] = [];
  #bytes = 0;
  #confirmed: { record: Uint8Array | undefined } | undefined;

  constructor(relay: PendingRelay, answer: FramedAnswer, port: BodyPort) {
    this.#relay = relay;
    this.#answer = answer;
    this.#port = port;
    void relay.outcome.then(() => {
      port.options.budget.release(this.#bytes);
      this.#parts = [];
    });
  }

  onFrame({ type, data }: Frame): void {
    if (type !== FRAME.PART || data.length !== Math.min(PART_BYTES, this.#answer.length - this.#bytes)) {
      this.abort(INVALID_ANSWER.reason);
    } else if (this.#port.options.budget.take(data.length, LARGE_SHARE)) {
      this.#add(data);
    } else {
      this.abort('GATEWAY_FULL');
    }
  }

  /** The answer's signature is valid. */
  confirm(record: Uint8Array | undefined): void {
    this.#confirmed = { record };
    this.#deliverIfDone();
  }

  abort(reason: string): void {
    this.#relay.abandon(reason);
  }

  close(): void {
    this.#port.cancel();
  }

  #add(part: Uint8Array): void {
    this.#bytes += part.length;
    this.#hash.update(part);
    if (this.#parts.push(part) % PARTS_PER_CREDIT === 0) this.#port.credit(PARTS_PER_CREDIT * partCost(PART_BYTES));
    if (this.#bytes === this.#answer.length) this.#port.finish();
    this.#deliverIfDone();
  }

  #deliverIfDone(): void {
    if (this.#confirmed === undefined || this.#bytes < this.#answer.length) return;
    const isIntact = this.#hash.digest().equals(this.#answer.data);
    this.#relay.settle(
      isIntact ? { payload: Buffer.concat(this.#parts), record: this.#confirmed.record } : INVALID_ANSWER,
    );
  }
}
