/** Makes the calls that a module's threads make through handles. They pass this thread like any call to a pool. */
import { CodedError, toErrorRecord } from '../../../errors.ts';
import type { Call } from '../../calls/call.ts';
import type { Connection } from '../../calls/connection.ts';
import { isIssued } from '../../calls/tickets.ts';
import { wrapError } from '../../values/errors.ts';
import type { Forwarded, ForwardedReply } from '../protocol.ts';
import type { CallRequest } from './calls.ts';
import { ModuleGraph } from './module-graph.ts';
import { type Resource, type Wait, WaitGraph } from './wait-graph.ts';

/** A spawned module, as the callers on other threads need it. */
export interface Callee {
  readonly name: string;
  resourceOf(key: string | undefined): Resource;
  /** Rejects with an error that may still be wrapped. */
  send(request: CallRequest): Promise<unknown>;
  read(request: CallRequest): AsyncGenerator;
  /** Called when some module has begun to wait for another. */
  admitAwaited(): void;
}

/** A handle can be passed between the modules of different supervisors, so these are for the whole thread. */
export const callees = new Map<number, Callee>();
export const modules = new ModuleGraph<object>();
const waits = new WaitGraph();

interface Exchange {
  readonly callee: Callee;
  readonly key: string | undefined;
  readonly controller: AbortController | undefined;
  generator?: AsyncGenerator;
  /** The request that makes the call, or opens the stream. */
  call?: Call;
}

export class ForwardedCalls {
  readonly #own: Callee;
  /** By the thread's name, and then by their ids. */
  readonly #exchanges = new Map<string, Map<number, Exchange>>();

  constructor(own: Callee) {
    this.#own = own;
  }

  async serve(message: Forwarded, from: Connection, sentUs: number): Promise<ForwardedReply> {
    try {
      return { value: await this.#step(message, from, sentUs) };
    } catch (error) {
      return { error: toErrorRecord(wrapError(error)) };
    }
  }

  /** Closes the streams that a thread was reading when it ended. */
  lose(thread: string): void {
    for (const { generator } of this.#exchanges.get(thread)?.values() ?? []) void generator?.return(undefined);
    this.#exchanges.delete(thread);
  }

  async #step(message: Forwarded, from: Connection, sentUs: number): Promise<unknown> {
    const { id, step } = message;
    const exchanges = this.#exchanges.getOrInsertComputed(from.member.protocol.name, () => new Map());
    const exchange = 'method' in message ? exchanges.getOrInsert(id, openExchange(message)) : exchanges.get(id);
    if (step === 'abort' || exchange === undefined) return exchange?.controller?.abort();
    let result: IteratorResult<unknown> | undefined;
    let wait: Wait | undefined;
    const endWait = (): void => wait && waits.remove(wait);
    if (modules.add(this.#own, exchange.callee)) for (const callee of callees.values()) callee.admitAwaited();
    try {
      if (step === 'return') return await exchange.generator!.return(undefined);
      wait = this.#addWait(message, from, exchange);
      if ('method' in message) {
        const { method, key } = message;
        const request = {
          method,
          key,
          args: { ...message.args, signal: exchange.controller?.signal },
          origin: this.#own,
          onAccept: (call: Call) => {
            exchange.call = call;
          },
          sentUs,
        };
        // The object's next call may begin while this one waits for its commit.
        if (step === 'call') return await exchange.callee.send({ ...request, onAnswer: endWait });
        exchange.generator = exchange.callee.read(request);
      }
      result = await exchange.generator!.next();
      return result;
    } finally {
      endWait();
      modules.remove(this.#own, exchange.callee);
      if (result?.done !== false) {
        exchanges.delete(id);
        void exchange.generator?.return(undefined);
      }
    }
  }

  /** @throws CALL_CYCLE */
  #addWait({ caller }: Forwarded, { link, member }: Connection, exchange: Exchange): Wait | undefined {
    if (caller === undefined) return undefined;
    const { callee, key } = exchange;
    const wait = {
      from: this.#own.resourceOf(caller.key),
      method: `${member.protocol.name} ${caller.offer}`,
      to: callee.resourceOf(key),
      servedBy: () => exchange.call && `${exchange.call.offeredTo} ${exchange.call.offerTicket}`,
      isLive: () => !link.isClosed && isIssued(member.tickets, caller.ticket),
    };
    if (waits.add(wait)) return wait;
    const [from, to] = [describe(this.#own.name, caller.key), describe(callee.name, key)];
    const advice = 'Within one object use `this`. Between objects, let a third party call each in turn.';
    const message = `This call from ${from} could never begin, because ${to} is waiting for ${from}. ${advice}`;
    throw new CodedError('CALL_CYCLE', message, { peer: callee.name, has_begun: false });
  }
}

/** @throws ACTOR_DOWN */
function openExchange({ module, key, isAborted }: Extract<Forwarded, { method: string }>): Exchange {
  const callee = callees.get(module);
  if (callee === undefined)
    throw new CodedError('ACTOR_DOWN', 'The handle has been disposed of. Dispose of it after those that use it.', {
      has_begun: false,
    });
  const controller = isAborted === undefined ? undefined : new AbortController();
  if (isAborted) controller!.abort();
  return { callee, key, controller };
}

function describe(name: string, key: string | undefined): string {
  return key === undefined ? name : `${name} ${JSON.stringify(key)}`;
}
