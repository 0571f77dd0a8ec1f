/** A keyed object whose state is the list of the calls that have changed it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, type Handles, perform } from './commands.ts';
import { arm, failure } from './faults.ts';
import { mark, type View } from './journal.ts';

export default class Ledger {
  static readonly transient = ['isWatched'];
  ids: string[] = [];
  /** A bigint makes the saved fields binary. */
  extra: unknown;
  isWatched = false;

  constructor(key: string) {
    this.extra = key.endsWith('0') ? 0n : 0;
  }

  run(command: Command, ledgers: Handles[0], relay: Handles[1], _signal?: AbortSignal): View | Promise<View> {
    const { id, action, waitMs, calls = [], fault } = command;
    const view = { length: this.ids.length, last: this.ids.at(-1) ?? null };
    if (command.isLarge && action !== 'throw') Object.assign(view, { padding: 'x'.repeat(100_000) });
    if (action !== 'read') this.ids.push(id);
    if (fault) arm(fault);
    if (waitMs === undefined && calls.length === 0) return this.#end(action, view);
    const work = calls.map((call) => perform(call, id, ledgers, relay));
    return Promise.all([Promise.race([sleep(waitMs), failure.promise]), ...work]).then(() => this.#end(action, view));
  }

  list(): string[] {
    return this.ids;
  }

  [Symbol.dispose](): void {
    if (this.isWatched) mark('eviction');
  }

  #end(action: Command['action'], view: View): View {
    this.isWatched = action === 'watch';
    if (action === 'throw') throw new RangeError(JSON.stringify(view));
    if (action === 'keep a function') this.extra = () => 0;
    if (action === 'return a function') return Object.assign(view, { extra: () => 0 });
    if (action === 'exit' || action === 'hang') mark(`${action} in a method`);
    if (action === 'exit') process.exit(1);
    while (action === 'hang') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    return view;
  }
}
