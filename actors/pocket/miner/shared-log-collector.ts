import type { Logger } from 'pino';
import { type Earning, isSameSession, isSettled, newEarning } from '#actors/pocket/relay/earnings/earnings.ts';
import type { SharedLogs } from '#actors/pocket/relay/shared-log/shared-logs.ts';
import { logName, type RelayLogId } from '#actors/pocket/relay/wire/log-name.ts';
import { max } from '#chain/encoding/bigint.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { canDelayClaim, type SessionWindows } from '#chain/relays/windows.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { RelayLogStore } from './relay-log-store.ts';

/** Miners see a block at slightly different times, so a shorter lease would keep changing hands. */
const MIN_LEASE_BLOCKS = 2n;
/** A lease lasts this fraction of the claim window, which leaves the next miner time to claim. */
const LEASES_PER_WINDOW = 4n;

export interface CollectorOptions {
  readonly shared: SharedLogs;
  readonly logs: RelayLogStore;
  /** Names this miner. It stays the same across restarts. */
  readonly miner: string;
  /** Hex addresses of the keys. */
  readonly servicers: readonly string[];
  readonly log: Logger;
  /** The sessions in this miner's earnings. */
  sessions(): readonly Earning[];
}

/**
 * Holds the leases of the servicers for which no other miner is alive, and copies their shared logs to disk when they
 * are due. From there the claimer treats them like any other log, even if Valkey or the lease is lost.
 */
export class SharedLogCollector {
  readonly #options: CollectorOptions;
  readonly #leases = new Set<string>();
  #open = new Map<string, Earning>();

  constructor(options: CollectorOptions) {
    this.#options = options;
  }

  /** The number of servicers whose lease this miner holds. */
  get leases(): number {
    return this.#leases.size;
  }

  /** The sessions under this miner's leases that have no file yet. */
  get earnings(): Earning[] {
    return [...this.#open].flatMap(([name, earning]) => (this.#options.logs.find(name) ? [] : earning));
  }

  /** True if a shared log has yet to be copied. */
  isOpen(id: RelayLogId): boolean {
    return this.#open.has(logName(id));
  }

  /** Does the work that is due at a height. Failures are retried at the next height. */
  async follow(height: bigint, findTerms: (sessionHeight: bigint) => { windows: SessionWindows }): Promise<void> {
    const { claimOpen, claimClose } = findTerms(height).windows;
    const blocks = max((claimClose - claimOpen) / LEASES_PER_WINDOW, MIN_LEASE_BLOCKS);
    const listed = await Promise.all(this.#options.servicers.map((one) => this.#lease(one, height, blocks)));
    const open = new Map<string, Earning>();
    for (const id of listed.flat()) {
      const earning = await this.#collect(id, height, findTerms(id.sessionHeight).windows).catch((error) =>
        this.#warn(error),
      );
      if (earning !== undefined) open.set(logName(id), earning);
    }
    this.#open = open;
  }

  /** Deletes a settled log. Returns false if another miner has already counted it in its earnings. */
  settle(id: RelayLogId): Promise<boolean> {
    // If this fails, `follow` repeats it.
    return this.#options.shared.settle(id, this.#options.miner).catch(() => true);
  }

  async #lease(servicer: string, height: bigint, blocks: bigint): Promise<RelayLogId[]> {
    const { shared, miner, log } = this.#options;
    const ids = await shared.lease(fromHex(servicer), miner, height, blocks).catch((error) => this.#warn(error));
    if (ids && !this.#leases.has(servicer)) log.info({ servicer }, 'this miner now claims for the servicer');
    if (ids === null && this.#leases.has(servicer)) log.info({ servicer }, 'another miner now claims for the servicer');
    if (ids) this.#leases.add(servicer);
    else this.#leases.delete(servicer);
    return ids ?? [];
  }

  /** Returns the session's earnings so far if its log stays open. */
  async #collect(id: RelayLogId, height: bigint, windows: SessionWindows): Promise<Earning | undefined> {
    const { shared, logs, sessions } = this.#options;
    const status = await shared.status(id);
    if (status === null || logs.find(logName(id))?.isClosed) return undefined;
    const earning = newEarning(id, status);
    const isWaiting = status.isBusy && canDelayClaim(height, windows);
    if (!status.isClosed && (height < windows.claimOpen || isWaiting)) return earning;
    if (sessions().some((one) => isSettled(one) && isSameSession(one, earning))) await this.settle(id);
    else await logs.adopt(id, shared.closeAndRead(id));
    return undefined;
  }

  #warn(error: unknown): undefined {
    // The connection logs its outages.
    if (hasCode(error, 'VALKEY_UNAVAILABLE')) return;
    this.#options.log.warn({ error: toErrorRecord(error) }, 'failed to copy a shared log: retrying at the next block');
  }
}
