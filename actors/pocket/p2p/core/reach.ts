import { isLoopback, isPrivate } from '@libp2p/utils';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { findAddressProblem } from './address.ts';

/** From where an address can be dialled: 0 this machine only, 1 the same private network, 2 anywhere. */
export type Reach = 0 | 1 | 2;

/** Maximum addresses kept per peer, enough for a machine on several networks. */
const MAX_ADDRESSES = 8;
const ANY_HOST = new Set(['0.0.0.0', '::', '0:0:0:0:0:0:0:0']);

/** The reach of a connection's address or of a dial target. */
export function reachOf(address: Multiaddr): Reach {
  const host = address.getComponents().find(({ name }) => name !== 'ip6zone')?.value;
  if (isLoopback(address) || host === 'localhost') return 0;
  return isPrivate(address) ? 1 : 2;
}

/**
 * The addresses that a node at the given `reach` can dial. Loopback addresses are used only if the peer has no others,
 * because on another machine they lead to the wrong node.
 */
export function dialableFrom(reach: Reach, addresses: readonly Multiaddr[]): Multiaddr[] {
  const dialable = addresses.filter((address) => isDialable(address) && reachOf(address) >= reach);
  const others = dialable.filter((address) => reachOf(address) > 0);
  return (others.length > 0 ? others : dialable).slice(0, MAX_ADDRESSES);
}

function isDialable(address: Multiaddr): boolean {
  const [host] = address.getComponents();
  return (
    host?.name !== 'dnsaddr' &&
    !ANY_HOST.has(host?.value ?? '') &&
    findAddressProblem(address.toString(), 'dial') === undefined
  );
}

/** Appends the expected peer id to `address`. */
export function pinned(address: Multiaddr, peerId: string): Multiaddr {
  return multiaddr(`${unpinned(address)}/p2p/${peerId}`);
}

/** `address` as text, without a peer id. */
export function unpinned(address: Multiaddr | string): string {
  return address.toString().replace(/\/p2p\/[^/]*$/, '');
}
