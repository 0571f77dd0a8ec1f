import type { JsonObject } from '../../../chain/json-rpc/json-text.ts';

/** The parts of Ethereum's JSON-RPC formats that subscriptions need. Every value comes from an untrusted peer. */

/** What a block has in addition to the header that `newHeads` reports. */
const BODY_FIELDS: ReadonlySet<string> = new Set(['transactions', 'uncles', 'withdrawals']);

/** `JSON.stringify` overflows the stack on deep values that `JSON.parse` accepts. */
const MAX_DEPTH = 32;

export function isShallow(value: unknown, depth = MAX_DEPTH): boolean {
  if (typeof value !== 'object' || value === null) return true;
  return depth > 0 && Object.values(value).every((member) => isShallow(member, depth - 1));
}

/** Returns the hash in lowercase, or null unless the value is a hex string of at most 32 bytes. */
export function parseHash(value: unknown): string | null {
  return typeof value === 'string' && /^0x[0-9a-f]{1,64}$/i.test(value) ? value.toLowerCase() : null;
}

export function headerOf(block: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(block).filter(([name]) => !BODY_FIELDS.has(name)));
}
