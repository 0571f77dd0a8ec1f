import { sha256 } from '#wasm/hash/hash.ts';
import { toHex } from '../encoding/hex.ts';
import type { Params } from './protocol-state.ts';

/** The `params_hash` of a node's health. The relay roles compare it with that of their own copy. */
export function hashParams(params: Params): string {
  const lines = [...params].map(([name, value]) => `${name}=${value}`);
  return toHex(sha256(new TextEncoder().encode(lines.sort().join('\n'))));
}
