import { defineProtocol } from '#runtime/messaging/protocol.ts';

/**
 * Forges a block when this node is the slot leader. It accepts no messages: it requests a template from storage and
 * submits the block.
 */
export const forgeProtocol = defineProtocol('forge', {});
export type ForgeProtocol = typeof forgeProtocol;
