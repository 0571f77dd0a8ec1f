import type { Logger } from 'pino';
import { SharedLogs } from '#actors/pocket/relay/shared-log/shared-logs.ts';
import { hasCode } from '#runtime/errors.ts';
import type { Valkey } from '#runtime/io/valkey/valkey.ts';
import type { ServedSession } from '../core/served-session.ts';
import { createServicerError } from '../errors.ts';
import { type PricedRelay, type RelayStore, throwNotRecorded } from '../relay-store.ts';
import { TurnWriter } from './turn-writer.ts';

/** The store that several relayers of one servicer share. */
export class SharedRelayStore implements RelayStore {
  readonly #valkey: Valkey;
  readonly #logs: SharedLogs;
  readonly #writer: TurnWriter<ServedSession>;
  readonly #skipper: TurnWriter<ServedSession>;

  constructor(valkey: Valkey, log: Logger) {
    this.#valkey = valkey;
    this.#logs = new SharedLogs(valkey);
    this.#writer = new TurnWriter(async ({ logId }, records, units) => {
      const isOpen = await this.#logs.append(logId, records, units).catch(throwNotRecorded);
      if (!isOpen) log.warn({ relays: records.length }, 'relays served after their claim will not be paid');
    });
    // If this is lost, the miner only waits longer for relays in progress.
    this.#skipper = new TurnWriter(({ logId }, _records, units) =>
      this.#logs.skip(logId, units).catch(() => undefined),
    );
  }

  get problem(): string | null {
    return this.#valkey.problem;
  }

  async admit(session: ServedSession, relays: readonly PricedRelay[]): Promise<number[]> {
    const codes = await this.#logs.admit(session.logId, session.allowance, relays).catch((error: unknown) => {
      throw createServicerError(hasCode(error, 'VALKEY_FULL') ? 'RELAY_STORE_FULL' : 'RELAY_STORE_DOWN');
    });
    if (codes === null) throw createServicerError('RELAY_SESSION_OVER');
    return codes;
  }

  refund(session: ServedSession, units: bigint): void {
    // A lost refund only lowers the allowance, and the connection logs the outage.
    this.#logs.refund(session.logId, units).catch(() => undefined);
  }

  skip(session: ServedSession, units: bigint): void {
    void this.#skipper.add(session, [], units);
  }

  record(session: ServedSession, records: readonly Uint8Array[], units: bigint): Promise<void> {
    return this.#writer.add(session, records, units);
  }
}
