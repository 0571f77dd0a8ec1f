import { defineProtocol } from '#runtime/messaging/protocol.ts';

/** Connects storage to nodes that use cardano-sl's protocol. It accepts no messages, and retries its own requests. */
export const legacyProtocol = defineProtocol('legacy', {});
