import type { IbcMessage } from '#chain/ibc/messages.ts';
import { hasCode } from '#runtime/errors.ts';
import type { Chain, CreatedIds, Head } from './core/chain.ts';
import { type Task, wouldArriveLate } from './core/plan.ts';
import { mayBeTooLarge, TransactionSizer } from './core/transactions.ts';

export interface Item {
  readonly message: IbcMessage;
  /** Absent for a client update. */
  readonly task?: Task;
}

export interface BatchListener {
  finish(tasks: readonly Task[]): void;
  fail(tasks: readonly Task[], error: unknown): void;
}

/**
 * Sends client updates and the packets that were proven at the last one. Proofs cost a request each, so they are used
 * again after a refusal: in a transaction of half the size, or without the packets that have timed out.
 */
export async function sendBatch(host: Chain, items: readonly Item[], listener: BatchListener): Promise<void> {
  const batch = new Batch(host, items, listener);
  while (batch.hasTasks) await batch.sendNext();
}

/** The items of a batch that are still to be sent. */
class Batch {
  readonly #host: Chain;
  readonly #listener: BatchListener;
  #rest: readonly Item[];
  #sizer: TransactionSizer;

  constructor(host: Chain, items: readonly Item[], listener: BatchListener) {
    this.#host = host;
    this.#listener = listener;
    this.#rest = items;
    this.#sizer = new TransactionSizer(host.limits);
  }

  get hasTasks(): boolean {
    return tasksOf(this.#rest).length > 0;
  }

  /** Sends one transaction. @throws the error of a failure that ends the batch */
  async sendNext(): Promise<void> {
    const head = tasksOf(this.#rest).some(({ action }) => action === 'receive') ? await this.#host.head() : undefined;
    if (head !== undefined) this.#dropLate(head);
    if (!this.hasTasks) return;
    const messages = this.#rest.map(({ message }) => message);
    const count = this.#sizer.count(messages);
    try {
      await this.#host.submit(messages.slice(0, count));
    } catch (error) {
      const willShrink = this.#sizer.recordFailure(error, count);
      if (!willShrink) await this.#handleFailure(error, count, head);
      return;
    }
    this.#sizer.recordSuccess();
    const tasks = tasksOf(this.#rest.slice(0, count));
    this.#rest = this.#rest.slice(count);
    if (tasks.length > 0) this.#listener.finish(tasks);
  }

  /** Handles the failure of the first `count` items. @param head the host's block before they were sent */
  async #handleFailure(error: unknown, count: number, head: Head | undefined): Promise<void> {
    const tasks = tasksOf(this.#rest.slice(0, count));
    if (tasks.length === 0) throw error;
    if (!hasCode(error, 'IBC_TX_FAILED')) {
      // Either this packet or the node is at fault. The next round begins with the other packets.
      if (mayBeTooLarge(error)) this.#listener.fail(tasks, error);
      throw error;
    }
    const now = head && (await this.#host.head());
    if (now !== undefined && tasks.some((task) => wouldArriveLate(task, now))) {
      for (const task of this.#dropLate(now, head)) this.#listener.fail([task], error);
      return;
    }
    this.#listener.fail(tasks, error);
    // The remaining transactions may depend on a client update in this one, and are then given up.
    const hadUpdate = tasks.length < count;
    this.#rest = hadUpdate ? [] : this.#rest.slice(count);
    this.#sizer = new TransactionSizer(this.#host.limits);
  }

  /** Removes the packets that would arrive after their timeout, and returns their tasks. */
  #dropLate(now: Head, before?: Head): Task[] {
    const late = this.#rest.filter(({ task }) => task !== undefined && wouldArriveLate(task, now, before));
    this.#rest = this.#rest.filter((item) => !late.includes(item));
    return tasksOf(late);
  }
}

/** Sends messages in as few transactions as possible. `onSent` and the result concern the last one. */
export async function sendMessages(
  host: Chain,
  messages: readonly IbcMessage[],
  onSent?: (hash: string) => void,
): Promise<CreatedIds> {
  const sizer = new TransactionSizer(host.limits);
  let created: CreatedIds = {};
  for (let rest = messages; rest.length > 0;) {
    const count = sizer.count(rest);
    try {
      created = await host.submit(rest.slice(0, count), count === rest.length ? onSent : undefined);
      sizer.recordSuccess();
      rest = rest.slice(count);
    } catch (error) {
      if (!sizer.recordFailure(error, count)) throw error;
    }
  }
  return created;
}

function tasksOf(items: readonly Item[]): Task[] {
  return items.flatMap(({ task }) => task ?? []);
}
