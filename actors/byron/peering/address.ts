import ipaddr from 'ipaddr.js';

const GLOBAL_IPV6 = ipaddr.parseCIDR('2000::/3');
const MULTICAST_AND_ABOVE = ipaddr.parseCIDR('224.0.0.0/3');

/** Where a node listens; `host` is an IP address. */
export interface PeerAddress {
  readonly host: string;
  readonly port: number;
  /** Set for the source address of an inbound connection: a number that is unique to that connection. */
  readonly inboundId?: number;
}

/**
 * Identifies a peer in tables. Cardano nodes dial from the port they listen on, so an inbound and an outbound
 * connection can have the same remote address.
 */
export function idOf(peer: PeerAddress): string {
  return peer.inboundId === undefined ? formatAddress(peer) : `${formatAddress(peer)}#${peer.inboundId}`;
}

export function formatAddress({ host, port }: PeerAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** The scope of an address: 0 loopback, 1 private, 2 public. */
export type Reach = 0 | 1 | 2;

/** `undefined` for an address that cannot be a peer, such as a multicast or link-local one. */
export function reachOf(host: string): Reach | undefined {
  if (!ipaddr.isValid(host)) return undefined;
  const address = ipaddr.process(host);
  const range = address.range();
  if (range === 'loopback') return 0;
  if (range === 'private' || range === 'carrierGradeNat' || range === 'uniqueLocal') return 1;
  // Documentation ranges count as public.
  if (address.kind() === 'ipv6') return address.match(GLOBAL_IPV6) ? 2 : undefined;
  return range === 'unspecified' || range === 'linkLocal' || address.match(MULTICAST_AND_ABOVE) ? undefined : 2;
}

/** Strips the prefix of an IPv4-mapped address. */
export function unmapIpv4(host: string): string {
  return host.replace(/^::ffff:(?=\d+\.)/, '');
}
