/** Sends the calls of the handles that a thread has received to its owner, which makes them. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { afterIo } from '../../../clock.ts';
import { CodedError, fromErrorRecord } from '../../../errors.ts';
import { OP } from '../../../messaging/wire.ts';
import { onAbort } from '../../calls/abort.ts';
import { Call } from '../../calls/call.ts';
import type { Endpoint } from '../../calls/endpoint.ts';
import type { Outbox } from '../../calls/outbox.ts';
import { Tickets } from '../../calls/tickets.ts';
import type { Member } from '../../registry.ts';
import { packBody, unpackValue } from '../../values/values.ts';
import { describeArguments, type GivenArguments } from '../arguments.ts';
import { rejectForCaller } from '../caller-errors.ts';
import type { Address, Target } from '../handles.ts';
import { type Forwarded, type ForwardedReply, LANE, MAX_BODY } from '../protocol.ts';

/** A method that is running. The owner must know which ones wait for which calls, to find a deadlock. */
export interface RunningMethod {
  readonly key: string | undefined;
  /** The pool's ticket for the call that it serves. */
  readonly offer: number;
  /** 0 until its first call of a handle, and undefined once it has ended. */
  ticket: number | undefined;
}

type Step = Forwarded extends infer F ? (F extends unknown ? Omit<F, 'caller'> : never) : never;

export class Forwarder implements Target {
  /** The calls of a constructor wait in it until the owner is connected. */
  readonly #outbox: Outbox;
  readonly #tickets: Tickets;
  readonly #running = new AsyncLocalStorage<RunningMethod>();
  #lastId = 0;

  constructor(endpoint: Endpoint, pool: Member) {
    this.#outbox = endpoint.outboxTo(pool);
    this.#tickets = new Tickets(endpoint.own.tickets);
  }

  /** The calls that the work makes count as the method's, until `end`. */
  within<T>(method: RunningMethod, work: () => T): T {
    return this.#running.run(method, work);
  }

  end(method: RunningMethod): void {
    if (method.ticket) this.#tickets.release(method.ticket);
    method.ticket = undefined;
  }

  async call(address: Address, method: string, args: unknown[]): Promise<unknown> {
    const id = ++this.#lastId;
    const given = describeArguments(args);
    const reply = this.#send({ id, step: 'call', ...firstStep(address, method, given) });
    using _ = this.#followSignal(id, given.signal);
    return await reply;
  }

  async *stream(address: Address, method: string, args: unknown[]): AsyncGenerator {
    const id = ++this.#lastId;
    const given = describeArguments(args);
    const first = this.#send({ id, step: 'open', ...firstStep(address, method, given) });
    using _ = this.#followSignal(id, given.signal);
    let result = (await first) as IteratorResult<unknown>;
    try {
      for (; !result.done; result = (await this.#send({ id, step: 'next' })) as IteratorResult<unknown>)
        yield result.value;
      return result.value;
    } finally {
      if (!result.done) await this.#send({ id, step: 'return' });
    }
  }

  /** The owner decides what the signal does, because a keyed call that has begun must not be rejected. */
  #followSignal(id: number, signal: AbortSignal | undefined): Disposable | undefined {
    const abort = (): void => void this.#send({ id, step: 'abort' }).catch(() => undefined);
    return signal && { [Symbol.dispose]: onAbort(signal, abort) };
  }

  #send(step: Step): Promise<unknown> {
    const method = this.#running.getStore();
    if (method?.ticket === 0 && !this.#tickets.isExhausted) method.ticket = this.#tickets.issue();
    const caller = method?.ticket ? { ticket: method.ticket, offer: method.offer, key: method.key } : undefined;
    return new Promise<unknown>((resolve, reject) => {
      const outbox = this.#outbox;
      if (outbox.closure === undefined && outbox.hasRoom(LANE)) {
        const body = packBody({ ...step, caller }, 'method' in step ? step.method : 'a stream', MAX_BODY);
        if (outbox.send(new Call(OP.ask, 0, LANE, body, { resolve, reject }))) return;
      }
      afterIo(() => reject(this.#describeRefusal()));
    }).then((packed) => {
      const reply = unpackValue(packed) as ForwardedReply;
      return 'error' in reply ? rejectForCaller(fromErrorRecord(reply.error)) : reply.value;
    }, rejectForCaller);
  }

  #describeRefusal(): CodedError {
    const { closure, to } = this.#outbox;
    const problem = closure
      ? 'is stopping, and can call no handle.'
      : 'has too many calls of handles waiting. Await some.';
    return new CodedError(closure ?? 'MAILBOX_FULL', `${to.protocol.name} ${problem}`, { has_begun: false });
  }
}

function firstStep({ module, key }: Address, method: string, { values, places, signal }: GivenArguments) {
  return { module, key, method, args: { values, places }, isAborted: signal?.aborted };
}
