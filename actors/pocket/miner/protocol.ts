import type { RelayLogId } from '#actors/pocket/relay/wire/log-name.ts';
import { defineProtocol, request } from '#runtime/messaging/protocol.ts';

export type { RelayLogId };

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
    append: request<ServedRelays, object>('high', 5_000),
    /** The compute units in the log. */
    served: request<RelayLogId, { units: bigint }>('high', 5_000),
  },
});
export type MinerProtocol = typeof minerProtocol;
