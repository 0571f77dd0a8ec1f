import { hasCode } from '../../../runtime/errors.ts';
import type { IbcMessage } from '../chain/ibc/messages.ts';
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
  let rest = items;
  let sizer = new TransactionSizer(host.limits);
  /** Returns the tasks that it removed. */
  const dropLate = (now: Head, before?: Head): Task[] => {
    const late = rest.filter(({ task }) => task !== undefined && wouldArriveLate(task, now, before));
    rest = rest.filter((item) => !late.includes(item));
    return tasksOf(late);
  };

  while (tasksOf(rest).length > 0) {
    const head = tasksOf(rest).some(({ action }) => action === 'receive') ? await host.head() : undefined;
    if (head !== undefined) dropLate(head);
    if (tasksOf(rest).length === 0) return;
    const messages = rest.map(({ message }) => message);
    const count = sizer.count(messages);
    const tasks = tasksOf(rest.slice(0, count));
    try {
      await host.submit(messages.slice(0, count));
    } catch (error) {
      if (sizer.recordFailure(error, count)) continue;
      if (tasks.length === 0) throw error;
      if (!hasCode(error, 'IBC_TX_FAILED')) {
        // Either this packet or the node is at fault. The next round begins with the other packets.
        if (mayBeTooLarge(error)) listener.fail(tasks, error);
        throw error;
      }
      const now = head && (await host.head());
      if (now !== undefined && tasks.some((task) => wouldArriveLate(task, now))) {
        for (const task of dropLate(now, head)) listener.fail([task], error);
        continue;
      }
      listener.fail(tasks, error);
      // The remaining transactions may depend on an update in this one.
      if (tasks.length < count) return;
      rest = rest.slice(count);
      sizer = new TransactionSizer(host.limits);
      continue;
    }
    sizer.recordSuccess();
    rest = rest.slice(count);
    if (tasks.length > 0) listener.finish(tasks);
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
  for (let rest = messages; rest.length > 0; ) {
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
