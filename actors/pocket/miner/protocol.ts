import { defineProtocol, question } from '../../../runtime/messaging/protocol.ts';

/** Identifies a relay log and its claim: one servicer, application, service and session. */
export interface RelayLogId {
  /** Address, 20 bytes. */
  servicer: Uint8Array;
  /** Address, 20 bytes. */
  application: Uint8Array;
  service: string;
  /** First height of the session. */
  sessionHeight: bigint;
}

/** Served relays, in the form in which they are logged. */
export interface ServedRelays extends RelayLogId {
  /** Canonical CountedRelays. */
  records: Uint8Array[];
  /** Sum of their compute units. */
  units: bigint;
}

/** Records served relays and claims them. A failed append is not retried, and its relays get no response. */
export const minerProtocol = defineProtocol('miner', {
  ask: {
    /**
     * Replies once the operating system has the relays, so that they survive a crash of this process.
     * @throws RELAY_LOG_FAILED
     */
    append: question<ServedRelays, object>(
      'consensus',
      5_000,
      ['servicer', 'application', 'service', 'sessionHeight', 'records', 'units'],
      [],
    ),
    /** The compute units in the log. */
    served: question<RelayLogId, { units: bigint }>(
      'consensus',
      5_000,
      ['servicer', 'application', 'service', 'sessionHeight'],
      ['units'],
    ),
  },
});
export type MinerProtocol = typeof minerProtocol;
