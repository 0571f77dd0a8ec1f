import { readyRequest } from '#actors/telemetry/protocol.ts';
import { defineProtocol } from '#runtime/messaging/protocol.ts';

/** The gateway relays plain HTTP requests to servicers. */
export const gatewayProtocol = defineProtocol('gateway', { ask: { ready: readyRequest } });
export type GatewayProtocol = typeof gatewayProtocol;
