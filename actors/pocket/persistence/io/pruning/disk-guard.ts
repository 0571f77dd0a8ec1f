import type { Logger } from 'pino';
import type { HealthCause } from '#api/health-reason.ts';
import type { Clock } from '#runtime/clock.ts';
import type { CodedError } from '#runtime/errors.ts';
import { reserveGrowth } from '../../core/disk-space.ts';
import { findDiskFault, growReserve, measureDisk, releaseReserve } from './disk-reserve.ts';

const INTERVAL_MS = 1_000;

interface GuardOptions {
  /** Undefined for an external server, whose disk the node cannot see. */
  readonly dataDirectory: string | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Stops the chain before the embedded server runs out of disk space, and keeps a reserve for pruning. */
export class DiskGuard {
  readonly #options: GuardOptions;
  #fault: CodedError | null = null;
  #isStopped = false;
  #checking: Promise<void> = Promise.resolve();
  #cancelTimer = (): void => undefined;

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /** Null unless the disk is full. */
  get fault(): HealthCause | null {
    return this.#fault && { code: this.#fault.code, detail: this.#fault.message };
  }

  /** @throws DISK_FULL */
  requireSpace(): void {
    if (this.#fault !== null) throw this.#fault;
  }

  /** Hands the reserve to a pruning run. */
  releaseReserve(): void {
    releaseReserve(this.#options.dataDirectory);
  }

  /** Measures now, and then periodically. */
  async start(): Promise<void> {
    const { dataDirectory, clock } = this.#options;
    if (dataDirectory === undefined) return;
    this.#checking = this.#check(dataDirectory);
    await this.#checking;
    if (!this.#isStopped) this.#cancelTimer = clock.after(INTERVAL_MS, () => void this.start());
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelTimer();
    return this.#checking;
  }

  async #check(dataDirectory: string): Promise<void> {
    const { log } = this.#options;
    const space = await measureDisk(dataDirectory);
    if (space === null) return;
    const fault = findDiskFault(space);
    if (fault !== null && this.#fault === null) {
      log.error({ code: fault.code, ...fault.data }, `${fault.message} No block is committed until then.`);
    }
    if (fault === null && this.#fault !== null) log.info('the disk of the database has room again: resuming');
    this.#fault = fault;
    const growth = reserveGrowth(space);
    if (growth === 0) return;
    await growReserve(dataDirectory, growth).catch((err: unknown) => log.debug({ err }, 'cannot reserve disk space'));
  }
}
