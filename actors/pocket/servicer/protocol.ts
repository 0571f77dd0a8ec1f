import type { RelayLogId } from '#actors/pocket/miner/protocol.ts';
import { readyRequest } from '#actors/telemetry/protocol.ts';
import { defineProtocol, request } from '#runtime/messaging/protocol.ts';

/** The codes with which a servicer rejects a whole batch. Gateways need them too. */
export { SERVICER_ERRORS } from './errors.ts';

/** The servicer receives relays over HTTP and answers them from its backends. */
export const servicerProtocol = defineProtocol('servicer', {
  ask: {
    ready: readyRequest,
    /** Counts a session's batches in progress. The miner delays its claim until they finish. */
    underWay: request<RelayLogId, { batches: number }>('high', 1_000),
  },
});
export type ServicerProtocol = typeof servicerProtocol;
