import { defineProtocol } from '#runtime/messaging/protocol.ts';

/** The relayer is an HTTP client of the chains that it links. It receives no messages from other actors. */
export const ibcRelayerProtocol = defineProtocol('ibc-relayer', {});
export type IbcRelayerProtocol = typeof ibcRelayerProtocol;
