import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Earning, isSameSession, isSettled, newEarning } from '#actors/pocket/relay/earnings/earnings.ts';
import { logName, parseLogName } from '#actors/pocket/relay/wire/log-name.ts';
import { RelayLog } from './io/relay-log.ts';
import type { RelayLogId, ServedRelays } from './protocol.ts';

/** The relays of one claim, and its progress. */
export interface PendingClaim {
  readonly id: RelayLogId;
  readonly log: RelayLog;
  /** True once the claim is built. Later relays are not part of it. */
  isClosed: boolean;
  /** The number of relays served after that. */
  late: number;
  earning: Earning;
  /** The claimed uPOKT, once the claim is in the state. */
  claimed: bigint;
  /** The session's cap on a claim in uPOKT, once it is looked up. */
  cap?: bigint | null;
  /** The claim's root, once it is built or seen on the chain. */
  root?: Uint8Array;
}

/** The relay logs in one directory. */
export class RelayLogStore {
  readonly #directory: string;
  readonly #works = new Map<string, PendingClaim>();

  private constructor(directory: string) {
    this.#directory = directory;
  }

  /** @param known the saved earnings */
  static async open(directory: string, known: readonly Earning[]): Promise<RelayLogStore> {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const logs = new RelayLogStore(directory);
    for (const name of readdirSync(directory)) {
      const id = parseLogName(name);
      if (id === null) continue;
      const log = await RelayLog.reopen(join(directory, name));
      const work = newWork(id, log);
      const before = known.find((one) => isSameSession(one, work.earning));
      // The previous run ended before it could delete this log.
      if (before !== undefined && isSettled(before)) {
        await log.remove();
        continue;
      }
      if (before !== undefined) work.earning = { ...before, relays: log.relays, units: String(log.units) };
      work.isClosed = before !== undefined && before.state !== 'served';
      work.claimed = work.isClosed ? BigInt(work.earning.upokt) : 0n;
      logs.#works.set(name, work);
    }
    return logs;
  }

  get works(): PendingClaim[] {
    return [...this.#works.values()];
  }

  /** @param name see `logName` */
  find(name: string): PendingClaim | undefined {
    return this.#works.get(name);
  }

  /** Adds the records of a closed shared log, all or none. A file from before Valkey was used keeps its records too. */
  async adopt(id: RelayLogId, pages: AsyncIterable<Uint8Array[]>): Promise<void> {
    const name = logName(id);
    const before = this.#works.get(name);
    const log = await RelayLog.merge(join(this.#directory, name), before?.log, pages);
    before?.log.close();
    this.#works.set(name, { ...newWork(id, log), isClosed: true });
  }

  units(id: RelayLogId): bigint {
    return this.#works.get(logName(id))?.log.units ?? 0n;
  }

  /** Returns false if the claim is already built. @throws RELAY_LOG_FAILED */
  append({ records, units, ...id }: ServedRelays): boolean {
    const name = logName(id);
    let work = this.#works.get(name);
    if (work === undefined) {
      work = newWork(id, RelayLog.create(join(this.#directory, name)));
      this.#works.set(name, work);
    }
    if (work.isClosed) {
      work.late += records.length;
      return false;
    }
    work.log.append(records, units);
    const { log } = work;
    work.earning = { ...work.earning, relays: log.relays, units: String(log.units) };
    return true;
  }

  async sync(): Promise<void> {
    for (const { log } of this.works) await log.sync();
  }

  async remove({ id, log }: PendingClaim): Promise<void> {
    this.#works.delete(logName(id));
    await log.remove();
  }

  close(): void {
    for (const { log } of this.works) log.close();
  }
}

function newWork(id: RelayLogId, log: RelayLog): PendingClaim {
  return { id, log, isClosed: false, late: 0, earning: newEarning(id, log), claimed: 0n };
}
