import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { toHex } from '../chain/encoding/hex.ts';
import { type Earning, isSettled } from './core/earnings.ts';
import { logName, parseLogName } from './core/log-name.ts';
import { RelayLog } from './io/relay-log.ts';
import type { RelayLogId, ServedRelays } from './protocol.ts';

/** The relays of one claim, and its progress. */
export interface PendingClaim {
  readonly place: RelayLogId;
  readonly log: RelayLog;
  /** True once the claim is built. Later relays are not part of it. */
  isClosed: boolean;
  /** The number of relays served after that. */
  late: number;
  earning: Earning;
  /** The claimed uPOKT, once the claim is in the state. */
  claimed: bigint;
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
      const place = parseLogName(name);
      if (place === null) continue;
      const log = await RelayLog.reopen(join(directory, name));
      const work = newWork(place, log);
      const before = known.find((one) => isOf(one, work.earning));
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

  units(place: RelayLogId): bigint {
    return this.#works.get(logName(place))?.log.units ?? 0n;
  }

  /** Returns false if the claim is already built. @throws RELAY_LOG_FAILED */
  append({ records, units, ...place }: ServedRelays): boolean {
    const name = logName(place);
    let work = this.#works.get(name);
    if (work === undefined) {
      work = newWork(place, RelayLog.create(join(this.#directory, name)));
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

  async remove({ place, log }: PendingClaim): Promise<void> {
    this.#works.delete(logName(place));
    await log.remove();
  }

  close(): void {
    for (const { log } of this.works) log.close();
  }
}

function isOf(one: Earning, other: Earning): boolean {
  const names = ['servicer', 'application', 'service', 'session_height'] as const;
  return names.every((name) => one[name] === other[name]);
}

function newWork(place: RelayLogId, log: RelayLog): PendingClaim {
  const { servicer, application, service, sessionHeight } = place;
  const about = { servicer: toHex(servicer), application: toHex(application), service };
  const earning: Earning = {
    ...{ ...about, session_height: String(sessionHeight), relays: log.relays, units: String(log.units) },
    ...{ state: 'served', upokt: '0', settle_height: null, proof_needed: false, reason: '' },
  };
  return { place, log, isClosed: false, late: 0, earning, claimed: 0n };
}
