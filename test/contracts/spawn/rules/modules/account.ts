import { DatabaseSync, StatementSync } from 'node:sqlite';
import { threadId } from 'node:worker_threads';
import type { Keyed } from '#runtime/index.ts';
import { block, raise, raised } from './flags.ts';

let instances = 0;

class Money {
  cents = 0;
}

/** Runs the hook in place of this thread's next COMMIT. */
function atNextCommit(hook: (commit: () => unknown) => unknown): void {
  const run: (...values: never[]) => unknown = StatementSync.prototype.run;
  StatementSync.prototype.run = function (this: StatementSync, ...values: never[]) {
    if (this.sourceSQL !== 'COMMIT') return run.apply(this, values);
    StatementSync.prototype.run = run as never;
    return hook(() => run.apply(this, values));
  } as never;
}

export default class Account {
  static transient = ['cache', 'disposed', '#instance'];
  balance = 0;
  extra: unknown = null;
  cache: unknown = new DatabaseSync(':memory:', { open: false });
  readonly key: string;
  readonly disposed: number;
  readonly #instance = `${threadId} ${++instances}`;

  constructor(key: string, disposed = 0) {
    this.key = key;
    this.disposed = disposed;
  }

  deposit(amount: number) {
    this.balance += amount;
    return this.balance;
  }

  withdraw(amount: number) {
    if (this.deposit(-amount) < 0) throw new RangeError('insufficient funds');
  }

  async depositAfter(begun: number, release: number, _signal?: AbortSignal) {
    const before = this.balance;
    raise(begun);
    await raised(release);
    this.balance = before + 1;
    return this.balance;
  }

  async sleep(delayMs: number) {
    await new Promise((resolve) => setTimeout(resolve, delayMs));
  }

  async pay(accounts: Keyed<Account>, to: string, begun = 0, release = 0): Promise<number> {
    raise(begun);
    if (release > 0) await raised(release);
    this.balance--;
    return accounts.for(to).deposit(1);
  }

  read() {
    return { key: this.key, balance: this.balance, extra: this.extra, instance: this.#instance };
  }

  keep(value: unknown) {
    this.extra = value;
  }

  keepUnsupported(kind: 'function' | 'instance') {
    this.balance++;
    this.extra = { list: [kind === 'function' ? () => 1 : new Money()] };
  }

  depositAndReturnFunction() {
    this.balance++;
    return () => 1;
  }

  depositWithSlowCommit(begun: number, release: number) {
    atNextCommit((commit) => [raise(begun), block(release), commit()][2]);
    return this.deposit(1);
  }

  depositAndExit(when: 'at once' | 'before the commit' | 'after the commit') {
    atNextCommit((commit) => {
      if (when === 'after the commit') commit();
      process.exit(1);
    });
    this.deposit(1);
    return when === 'at once' ? process.exit(1) : this.balance;
  }

  [Symbol.dispose]() {
    raise(this.disposed);
  }
}
