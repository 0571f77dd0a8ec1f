import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { Account } from './account.ts';
import { UsageLedger } from './core/ledger.ts';
import type { Meter } from './core/meter.ts';
import { dayOf, type UsageDay } from './core/usage.ts';
import type { SharedBudgets } from './io/shared-budgets.ts';
import type { UsageFiles } from './io/usage-files.ts';

/** A crash loses about this much usage, and gateways learn of each other's spending this late. */
const SAVE_MS = 1_000;
const KEPT_DAYS = 400;

export interface UsageRecorderOptions {
  readonly files: UsageFiles;
  readonly shared: SharedBudgets | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Keeps the ledger on disk and on Valkey, and moves it to each new day. Relays never wait for it. */
export class UsageRecorder {
  readonly ledger: UsageLedger;
  readonly #options: UsageRecorderOptions;
  /** By day. A day stays here until its write succeeds. */
  readonly #unsaved = new Map<string, UsageDay>();
  /** Meters whose latest exchange with Valkey failed. */
  #unshared = new Set<Meter>();
  #accounts = (): readonly Account[] => [];
  #saving: Promise<void> = Promise.resolve();
  #cancelTimer = (): void => undefined;
  #isFailing = false;
  #isStopped = false;

  constructor(options: UsageRecorderOptions) {
    this.#options = options;
    this.ledger = new UsageLedger(dayOf(options.clock.now()), (period) => this.#read(period));
  }

  start(accounts: () => readonly Account[]): void {
    this.#accounts = accounts;
    this.#schedule();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelTimer();
    await this.#saving;
    await this.#save();
  }

  #schedule(): void {
    if (this.#isStopped) return;
    this.#cancelTimer = this.#options.clock.after(SAVE_MS, () => {
      this.#saving = this.#save().then(() => this.#schedule());
    });
  }

  /** Never rejects. */
  async #save(): Promise<void> {
    const changed = this.ledger.takeChanged();
    if (changed.size > 0) this.#unsaved.set(this.ledger.day, this.ledger.today());
    const sharing = this.#share(changed);
    await Promise.all([sharing, this.#write()]);
  }

  /** The days of a month, or one day. Those that still wait for their write are newer than their files. */
  #read(period: string): UsageDay[] {
    const { files, log } = this.#options;
    const stored = files.read(period, `${period}-31`, (file) =>
      log.error({ file }, 'cannot read a usage file: its day does not count towards budgets'),
    );
    const unsaved = [...this.#unsaved.values()].filter(({ day }) => day.startsWith(period));
    return [...stored.filter(({ day }) => !this.#unsaved.has(day)), ...unsaved];
  }

  /** Moves the ledger to the clock's day, and writes the days that have changed. */
  async #write(): Promise<void> {
    const { files, clock, log } = this.#options;
    try {
      this.ledger.moveTo(dayOf(clock.now()), (period) => this.#read(period));
      for (const [day, usage] of this.#unsaved) {
        await files.write(usage);
        this.#unsaved.delete(day);
        await files.keepLatest(KEPT_DAYS);
      }
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) log.error({ error: toErrorRecord(error) }, 'cannot write the usage file: retrying');
      this.#isFailing = true;
    }
  }

  /** While Valkey is down, each gateway spends what was left of a budget by itself. */
  async #share(changed: ReadonlySet<Meter>): Promise<void> {
    const { shared } = this.#options;
    if (shared === undefined) return;
    const failed = new Set<Meter>();
    const exchanges = this.#accounts().map(async ({ meter, client: { budget } }) => {
      if (budget === null || !(changed.has(meter) || this.#unshared.has(meter))) return;
      await shared.exchange(meter, budget.period, this.ledger.day).catch(() => failed.add(meter));
    });
    await Promise.all(exchanges);
    this.#unshared = failed;
  }
}
