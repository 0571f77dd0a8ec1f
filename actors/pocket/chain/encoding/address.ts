import { CodedError } from '../../../../runtime/errors.ts';
import { sha256 } from '../../../../wasm/hash/hash.ts';
import { fromHex, toHex } from './hex.ts';

export const ADDRESS_BYTES = 20;

/** The first 20 bytes of SHA-256 of an ed25519 public key. */
export function addressOf(publicKey: Uint8Array): Uint8Array {
  return sha256(publicKey).slice(0, ADDRESS_BYTES);
}

/** The size of the cache: enough for the addresses in the largest proposal. */
const REMEMBERED = 4_096;
const remembered = /* @__PURE__ */ new Uint8Array(REMEMBERED * ADDRESS_BYTES);
const texts = /* @__PURE__ */ new Array<string | undefined>(REMEMBERED);

/**
 * A cached toHex for map keys. A transfer looks up its addresses a dozen times, and a Map is much slower with a new
 * string than with one that it has hashed before. If two addresses share a prefix, the later one is cached.
 */
export function addressHex(address: Uint8Array): string {
  if (address.length !== ADDRESS_BYTES) return toHex(address);
  const slot = ((address[0]! << 8) | address[1]!) % REMEMBERED;
  const start = slot * ADDRESS_BYTES;
  let text = texts[slot];
  for (let i = 0; i < ADDRESS_BYTES; i++) if (address[i] !== remembered[start + i]) text = undefined;
  if (text === undefined) {
    text = toHex(address);
    texts[slot] = text;
    remembered.set(address, start);
  }
  return text;
}

/** @throws ADDRESS_INVALID */
export function parseAddress(hex: string): Uint8Array {
  if (!/^[0-9a-f]{40}$/.test(hex)) {
    throw new CodedError('ADDRESS_INVALID', 'an address is 40 lower-case hex digits', {
      value: hex.slice(0, 80),
      length: hex.length,
    });
  }
  return fromHex(hex);
}
