import { defineProtocol } from '../../../runtime/messaging/protocol.ts';

/** Connects storage to nodes that use cardano-sl's protocol. It accepts no messages, and retries its requests to storage. */
export const legacyProtocol = defineProtocol('legacy', {});
