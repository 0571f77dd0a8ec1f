import { setImmediate as endOfTurn } from 'node:timers/promises';

/** About 1 MB. A larger group would be a large message to the miner, or a long script on Valkey. */
const MAX_RECORDS = 1_024;

interface Group {
  readonly records: Uint8Array[];
  units: bigint;
  readonly written: Promise<void>;
}

/** Collects the records of one event-loop turn, and writes those of each log at once. */
export class TurnWriter<Log> {
  readonly #write: (log: Log, records: Uint8Array[], units: bigint) => Promise<void>;
  readonly #groups = new Map<Log, Group>();

  constructor(write: (log: Log, records: Uint8Array[], units: bigint) => Promise<void>) {
    this.#write = write;
  }

  /** Settles as the write does that contains these records. */
  add(log: Log, records: readonly Uint8Array[], units: bigint): Promise<void> {
    const group = this.#groups.get(log) ?? this.#open(log);
    group.records.push(...records);
    group.units += units;
    if (group.records.length >= MAX_RECORDS) this.#groups.delete(log);
    return group.written;
  }

  #open(log: Log): Group {
    const written = endOfTurn().then(() => {
      if (this.#groups.get(log) === group) this.#groups.delete(log);
      return this.#write(log, group.records, group.units);
    });
    const group: Group = { records: [], units: 0n, written };
    this.#groups.set(log, group);
    return group;
  }
}
