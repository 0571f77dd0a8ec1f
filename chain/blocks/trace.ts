import { sha256 } from '#wasm/hash/hash.ts';
import { toHex } from '../encoding/hex.ts';

/**
 * The trace id of one height. It is the same on every node, so their logs and spans can be correlated.
 * @returns a W3C trace id, 32 hex digits
 */
export function heightTraceId(networkId: string, height: bigint): string {
  return toHex(sha256(new TextEncoder().encode(`${networkId}/${height}`))).slice(0, 32);
}
