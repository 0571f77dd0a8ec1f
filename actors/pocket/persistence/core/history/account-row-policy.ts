/** The changes of balances per second that `account_row` follows. Each costs the server about 10 µs. */
const CHANGES_PER_SECOND = 1_000;
/** It follows a burst of as many changes as this time allows. */
const BURST_MS = 30_000;
/** Rebuilding takes at most this share of the time, however often the load comes and goes. */
const REBUILD_SHARE = 0.05;
/** A snapshot counts as long after one to two such periods. */
const SNAPSHOT_BLOCKS = 1_000n;

/**
 * Decides when `database.sql_rows` keeps a row for each account. Under heavy load, that would cost as much again as the
 * rows of the transactions. `v_accounts` then reads the pages, whose cost grows with the accounts but not with the
 * chain. It does so during a long transaction too, such as a backup: an update reads all versions of its row since then.
 */
export class AccountRowPolicy {
  /** When the changes so far would be written, at the allowed rate. */
  #drainedMs = Number.NEGATIVE_INFINITY;
  #nextRebuildMs = Number.NEGATIVE_INFINITY;
  #snapshot = { id: '', nextHeight: 0n, isLong: false };

  isSnapshotCheckDue(height: bigint): boolean {
    return this.#snapshot.isLong || height >= this.#snapshot.nextHeight;
  }

  onOldestSnapshot(id: string, height: bigint): void {
    this.#snapshot = { id, nextHeight: height + SNAPSHOT_BLOCKS, isLong: id === this.#snapshot.id };
  }

  onChanges(count: number, nowMs: number): void {
    const drainedMs = Math.max(this.#drainedMs, nowMs) + (count * 1_000) / CHANGES_PER_SECOND;
    this.#drainedMs = Math.min(drainedMs, nowMs + 1.5 * BURST_MS);
  }

  onRebuilt(beganMs: number, nowMs: number): void {
    this.#nextRebuildMs = beganMs + (nowMs - beganMs) / REBUILD_SHARE;
  }

  isOverloaded(nowMs: number): boolean {
    return this.#snapshot.isLong || this.#drainedMs - nowMs > BURST_MS;
  }

  canRebuild(nowMs: number): boolean {
    return !this.#snapshot.isLong && this.#drainedMs - nowMs < 0.75 * BURST_MS && nowMs >= this.#nextRebuildMs;
  }
}
