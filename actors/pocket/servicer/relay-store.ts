import type { MinerProtocol } from '#actors/pocket/miner/protocol.ts';
import { ANSWER } from '#chain/relays/relay.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { RecentRequests } from './core/recent-requests.ts';
import type { ServedSession } from './core/served-session.ts';
import { createServicerError } from './errors.ts';
import { TurnWriter } from './io/turn-writer.ts';

export interface PricedRelay {
  /** The request hash. */
  readonly hash: Uint8Array;
  readonly units: bigint;
}

/** What a servicer remembers about relays: which it has seen, how much allowance they spent, and their records. */
export interface RelayStore {
  /** The error code with which relays are currently refused; null if they are accepted. */
  readonly problem: string | null;
  /**
   * Returns SERVED, REPEATED or ALLOWANCE_SPENT for each relay. The units of a relay with SERVED are spent, and must
   * later be passed to `record`, `skip` or `refund`.
   * @throws RELAY_STORE_DOWN, RELAY_STORE_FULL, RELAY_SESSION_OVER
   */
  admit(session: ServedSession, relays: readonly PricedRelay[]): Promise<number[]>;
  /** Returns the units of admitted relays that were not served. */
  refund(session: ServedSession, units: bigint): void;
  /** Concludes served relays that do not count. They keep their part of the allowance, and have no records. */
  skip(session: ServedSession, units: bigint): void;
  /** Resolves once the records would survive a crash of this process. @throws RELAY_NOT_RECORDED */
  record(session: ServedSession, records: readonly Uint8Array[], units: bigint): Promise<void>;
}

/** The store of a single relayer: memory, and the miner's log files. */
export class LocalRelayStore implements RelayStore {
  readonly problem = null;
  readonly #recent = new RecentRequests();
  readonly #writer: TurnWriter<ServedSession>;

  constructor(miner: Peer<MinerProtocol>) {
    this.#writer = new TurnWriter(async (session, records, units) => {
      await miner.ask('append', { ...session.logId, records, units }).catch(throwNotRecorded);
    });
  }

  async admit(session: ServedSession, relays: readonly PricedRelay[]): Promise<number[]> {
    return relays.map(({ hash, units }) => {
      if (!this.#recent.add(hash)) return ANSWER.REPEATED;
      return session.spend(units) ? ANSWER.SERVED : ANSWER.ALLOWANCE_SPENT;
    });
  }

  refund(session: ServedSession, units: bigint): void {
    session.refund(units);
  }

  skip(): void {
    // The session already has these units as spent, and the miner does not wait for them.
  }

  record(session: ServedSession, records: readonly Uint8Array[], units: bigint): Promise<void> {
    return this.#writer.add(session, records, units);
  }
}

/** The cause's message may contain a local path or address, so only its code reaches the gateway. */
export function throwNotRecorded(error: unknown): never {
  throw createServicerError('RELAY_NOT_RECORDED', `(${toErrorRecord(error).code})`);
}
