import { defineProtocol } from '#runtime/messaging/protocol.ts';

/** The fisherman is an HTTP client of gateways and of a node. It receives no messages from other actors. */
export const fishermanProtocol = defineProtocol('fisherman', {});
export type FishermanProtocol = typeof fishermanProtocol;
