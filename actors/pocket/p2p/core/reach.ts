import '../../../../runtime/libp2p/promise-with-resolvers.ts';
import { isLoopback, isPrivate } from '@libp2p/utils';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { findAddressProblem } from './address.ts';

/** From where an address can be dialled: 0 this machine only, 1 the same private network, 2 anywhere. */
export type Reach = 0 | 1 | 2;

/** Addresses of one peer that are kept: a machine with a few networks has as many. */
const MAX_ADDRESSES = 8;
const ANY_HOST = new Set(['0.0.0.0', '::', '0:0:0:0:0:0:0:0']);

/** Of the address of a connection, or of one that is to be dialled. */
export function reachOf(address: Multiaddr): Reach {
  const host = address.getComponents().find(({ name }) => name !== 'ip6zone')?.value;
  if (isLoopback(address) || host === 'localhost') return 0;
  return isPrivate(address) ? 1 : 2;
}

/**
 * The addresses at which a peer can be dialled by whoever is as far away as `reach` says. Those of its own machine are of
 * use only where it has no other: on the machine of somebody else they lead to somebody else.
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

/** `address` with the peer that must answer there. */
export function pinned(address: Multiaddr, peerId: string): Multiaddr {
  return multiaddr(`${unpinned(address)}/p2p/${peerId}`);
}

/** The text of `address` without a peer. */
export function unpinned(address: Multiaddr): string {
  return address.toString().replace(/\/p2p\/[^/]*$/, '');
}
