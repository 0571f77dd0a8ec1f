import { defineProtocol } from '../../../runtime/messaging/protocol.ts';

/** The gateway relays plain HTTP requests to servicers. It receives no messages from other actors. */
export const gatewayProtocol = defineProtocol('gateway', {});
export type GatewayProtocol = typeof gatewayProtocol;
