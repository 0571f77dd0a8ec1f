import { type CodedError, type ErrorRecord, fromErrorRecord } from '../../errors.ts';
import { unwrapError } from '../values/errors.ts';
import { unpackValue } from '../values/values.ts';
import type { Caller } from './call.ts';
import { isInHandler } from './handlers.ts';
import type { ReplyOrder } from './reply-order.ts';

/** The promise of an `ask`. */
export class Request implements Caller {
  readonly promise: Promise<unknown>;
  /** Called when the outcome has arrived. */
  onEnd: (() => void) | undefined = undefined;
  readonly #order: ReplyOrder;
  readonly #isFromPool: boolean;
  readonly #isFromHandler = isInHandler();
  readonly #resolve: (reply: unknown) => void;
  readonly #reject: (error: unknown) => void;

  /** @param isFromPool true if a pool's router sends the reply */
  constructor(order: ReplyOrder, isFromPool: boolean) {
    const { promise, resolve, reject } = Promise.withResolvers();
    this.promise = promise;
    this.#order = order;
    this.#isFromPool = isFromPool;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  resolve(reply: unknown): void {
    // A router returns an error as data, because a WebAssembly trap that it threw would crash it too.
    const error = this.#isFromPool ? (reply as { error?: ErrorRecord }).error : undefined;
    if (error !== undefined) {
      this.reject(fromErrorRecord(error));
      return;
    }
    this.onEnd?.();
    if (this.#order.isClear()) this.#deliver(reply);
    else this.#order.hold(() => this.#deliver(reply), this.#isFromHandler);
  }

  reject(caught: CodedError): void {
    const error = unwrapError(caught);
    this.onEnd?.();
    const hasGivenUp = error.code === 'ABORT_ERR' || error.code === 'DEADLINE_EXCEEDED';
    if (hasGivenUp || this.#order.isClear()) this.#reject(error);
    else this.#order.hold(() => this.#reject(error), this.#isFromHandler);
  }

  #deliver(reply: unknown): void {
    try {
      this.#resolve(unpackValue(reply));
    } catch (error) {
      this.#reject(error);
    }
  }
}
