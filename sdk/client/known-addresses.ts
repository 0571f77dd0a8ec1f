/**
 * The hex addresses that this library has derived itself. Hex has no checksum, so the review distrusts a new one, but
 * nobody can have mistyped these. They are strings, which a WeakMap cannot hold.
 */

import { BoundedMap } from '#runtime/util/bounded-map.ts';

/** About 10 MB. An address that is forgotten only makes the review stricter. */
const MAX_ADDRESSES = 100_000;

const isOwn = new BoundedMap<string, boolean>(MAX_ADDRESSES);

/** Records an address that came from a public key or from Bech32, and returns it. */
export function markDerived(address: string): string {
  if (!isOwn.has(address)) isOwn.set(address, false);
  return address;
}

/** Records the address of one of this program's signers, and returns it. */
export function markOwn(address: string): string {
  isOwn.setNewest(address, true);
  return address;
}

export function isDerivedAddress(text: string): boolean {
  return isOwn.has(text);
}

export function isOwnAddress(address: string): boolean {
  return isOwn.get(address) === true;
}
