/** The calls of the model. Any thread makes them in the same way, and records their outcomes. */
import type { CodedError, Keyed } from '../library.ts';
import type { Fault } from './faults.ts';
import { mark, record, type View } from './journal.ts';

export interface Command {
  readonly id: string;
  readonly key: string;
  /** All but `read` first append the ID. Only `append` and `watch` may keep it. */
  readonly action: 'append' | 'watch' | 'read' | 'throw' | 'keep a function' | 'return a function' | 'exit' | 'hang';
  /** Makes the method asynchronous. It waits between its change and its end. */
  readonly waitMs?: number | undefined;
  /** The calls that the method makes, through the handle that it was passed. */
  readonly calls?: readonly Command[] | undefined;
  /** Whether a module without keys makes the call. */
  readonly isRelayed?: boolean | undefined;
  /** Makes the reply too large for the shared memory between threads. */
  readonly isLarge?: boolean | undefined;
  /** 0 aborts its signal right after the call. */
  readonly abortMs?: number | undefined;
  /** For one of the next commits of its thread. */
  readonly fault?: Fault | undefined;
}

interface Ledger {
  run(command: Command, ledgers: Keyed<Ledger>, relay: Relay, signal?: AbortSignal): View | Promise<View>;
}

interface Relay {
  pass(command: Command, ...handles: Handles): Promise<void>;
}

export type Handles = [ledgers: Keyed<Ledger>, relay: Relay];

/** Never rejects. */
export async function perform(command: Command, caller: string, ...[ledgers, relay]: Handles): Promise<void> {
  const { id, key, action, abortMs } = command;
  if (command.isRelayed) return relay.pass({ ...command, isRelayed: false }, ledgers, relay).catch(() => undefined);
  const controller = abortMs === undefined ? undefined : new AbortController();
  record({ is: 'sent', id, key, caller, appends: action === 'append' || action === 'watch' });
  const reply = ledgers.for(key).run(command, ledgers, relay, controller?.signal);
  if (abortMs === 0) controller!.abort();
  else if (controller) setTimeout(() => controller.abort(), abortMs);
  try {
    const { length, last } = await reply;
    record({ is: 'resolved', id, view: { length, last } });
    if (controller?.signal.aborted) mark('resolved after an abort');
  } catch (error) {
    const { code, data, message } = error as CodedError;
    if (error instanceof RangeError) record({ is: 'threw', id, view: JSON.parse(message) });
    else record({ is: 'rejected', id, code, saved: data?.saved, message });
  }
}
