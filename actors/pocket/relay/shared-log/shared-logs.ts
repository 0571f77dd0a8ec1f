import { toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Valkey } from '#runtime/io/valkey/valkey.ts';
import { toBuffer } from '#runtime/util/buffer.ts';
import { logName, parseLogName, type RelayLogId } from '../wire/log-name.ts';
import * as scripts from './scripts.ts';

/** Of a request hash, for duplicate detection. */
const HASH_PREFIX_BYTES = 12;
/** About 500 kB. The server does nothing else while it reads a page. */
const PAGE_RECORDS = 1_000;

export interface SharedLogStatus {
  readonly relays: number;
  readonly units: bigint;
  /** True if relays were admitted and have not finished, or their relayer has died. */
  readonly isBusy: boolean;
  readonly isClosed: boolean;
}

/** The relay logs that the relayers of a servicer share on Valkey. All methods throw VALKEY_UNAVAILABLE. */
export class SharedLogs {
  readonly #valkey: Valkey;

  constructor(valkey: Valkey) {
    this.#valkey = valkey;
  }

  /**
   * Refuses duplicates and spends allowance. Returns the ANSWER code of each relay, or null if the log is closed.
   * @param allowance the units that the whole session may spend
   * @throws VALKEY_FULL
   */
  admit(
    id: RelayLogId,
    allowance: bigint,
    relays: readonly { hash: Uint8Array; units: bigint }[],
  ): Promise<number[] | null> {
    const values = relays.flatMap(({ hash, units }) => [toBuffer(hash.subarray(0, HASH_PREFIX_BYTES)), String(units)]);
    return this.#valkey.run(scripts.ADMIT, this.#keysOf(id), [String(allowance), ...values]);
  }

  async refund(id: RelayLogId, units: bigint): Promise<void> {
    await this.#valkey.run(scripts.REFUND, this.#keysOf(id), [String(units)]);
  }

  /** Concludes served relays that do not count. Their units stay spent. */
  async skip(id: RelayLogId, units: bigint): Promise<void> {
    await this.#valkey.run(scripts.SKIP, this.#keysOf(id), [String(units)]);
  }

  /** Returns false if the log is closed. @param units of the records */
  async append(id: RelayLogId, records: readonly Uint8Array[], units: bigint): Promise<boolean> {
    const [isOpen] = await Promise.all([
      this.#valkey.run(scripts.APPEND, this.#keysOf(id), [String(units), ...records.map(toBuffer)]),
      // Every time, because in a cluster the index is on another node, which may have lost it.
      this.#valkey.run(scripts.LIST, [this.#indexOf(id.servicer)], [logName(id)]),
    ]);
    return isOpen === 1;
  }

  /** Takes or renews a servicer's lease, and returns its unsettled logs. Null while another miner's lease lasts. */
  async lease(servicer: Uint8Array, miner: string, height: bigint, blocks: bigint): Promise<RelayLogId[] | null> {
    const keys = [this.#valkey.key(toHex(servicer), 'lease'), this.#indexOf(servicer)];
    const names = await this.#valkey.run<Buffer[] | null>(scripts.LEASE, keys, [miner, String(height), String(blocks)]);
    return names === null ? null : names.flatMap((name) => parseLogName(name.toString()) ?? []);
  }

  /** Null if the log is settled or has expired. It is then removed from the index. */
  async status(id: RelayLogId): Promise<SharedLogStatus | null> {
    const found = await this.#valkey.run<[number, number, number, number] | null>(scripts.STATUS, this.#keysOf(id));
    if (found === null) {
      await this.#valkey.run(scripts.UNLIST, [this.#indexOf(id.servicer)], [logName(id)]);
      return null;
    }
    const [relays, served, spent, closed] = found;
    return { relays, units: BigInt(served), isBusy: spent > served, isClosed: closed === 1 };
  }

  /** Closes a log and yields all of its records. Every miner that does so gets the same ones. */
  async *closeAndRead(id: RelayLogId): AsyncGenerator<Uint8Array[]> {
    const keys = this.#keysOf(id);
    const count = await this.#valkey.run<number>(scripts.CLOSE, keys);
    for (let first = 0; first < count; first += PAGE_RECORDS) {
      const last = Math.min(count, first + PAGE_RECORDS) - 1;
      const records = await this.#valkey.run<Buffer[]>(scripts.READ, keys, [first, last]);
      if (records.length <= last - first)
        throw new CodedError('VALKEY_UNAVAILABLE', 'The log changed while it was copied.');
      yield records;
    }
  }

  /** Deletes a log's records. Returns false if another miner has settled it, and so has counted its earnings. */
  async settle(id: RelayLogId, miner: string): Promise<boolean> {
    return (await this.#valkey.run(scripts.SETTLE, this.#keysOf(id), [miner])) === 1;
  }

  #keysOf(id: RelayLogId): string[] {
    const name = logName(id);
    return ['state', 'seen', 'records'].map((part) => this.#valkey.key(name, part));
  }

  #indexOf(servicer: Uint8Array): string {
    return this.#valkey.key(toHex(servicer), 'logs');
  }
}
