import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { sha256 } from '#wasm/hash/hash.ts';

/** What a peer proved in its hello. Addresses are hex. */
export interface Credentials {
  /** The address of its own key. Empty without a certificate. */
  readonly address: string;
  /** The keys that have certified it as their sentry. */
  readonly carried: readonly string[];
}

/** How a peer takes part in consensus. */
export interface PeerRole {
  /** The name by which consensus and the trees know the peer. Whatever it delivers is attributed to this name. */
  readonly address: string;
  /** The validators that this node reaches through the peer. */
  readonly validators: readonly string[];
  /** True for a validator, and for a sentry of one. Only their messages reach consensus. */
  readonly isValidator: boolean;
  /** True if the peer delivers other keys' messages. */
  readonly isSentry: boolean;
}

export interface RoleContext {
  isValidator(address: string): boolean;
  /** The keys that any connected sentry carries. */
  readonly carriedByPeers: ReadonlySet<string>;
  /** The keys that this node carries. Their messages take the sentry link. */
  readonly carriedHere: ReadonlySet<string>;
}

/**
 * A sentry holds a certificate that would also let it pose as its validator. Consensus trusts a directly connected
 * author over any forwarder, so an impostor could silence the honest sentries. Therefore, once any sentry carries a
 * key, a peer that presents that key as its own is treated as one more sentry.
 */
export function assignRole(peerId: string, { address, carried }: Credentials, context: RoleContext): PeerRole {
  const isContested = context.carriedByPeers.has(address) && !context.carriedHere.has(address);
  const validators = [...new Set([address, ...carried])].filter((one) => context.isValidator(one));
  return {
    address: isContested ? deriveName(peerId) : address,
    validators: validators.filter((one) => !context.carriedHere.has(one)),
    isValidator: validators.length > 0,
    isSentry: isContested || carried.length > 0,
  };
}

/** A name in the form of an address, to which nobody has the key. */
export function deriveName(text: string): string {
  return toHex(sha256(new TextEncoder().encode(`potoroo/peer-name/1 ${text}`)).subarray(0, ADDRESS_BYTES));
}
