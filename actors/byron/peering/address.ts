/** Where a node listens; `host` is an IP address. */
export interface PeerAddress {
  readonly host: string;
  readonly port: number;
  /** Set for the source address of an inbound connection: a number that is unique to that connection. */
  readonly inboundId?: number;
}

/**
 * Identifies a peer in tables. Cardano nodes dial from the port they listen on, so an inbound and an outbound connection can
 * have the same remote address.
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
  return host.includes(':') ? reachOfGroups(parseIpv6Groups(host)) : reachOfOctets(host.split('.').map(Number));
}

function reachOfOctets([a = 0, b = 0]: readonly number[]): Reach | undefined {
  if (a === 127) return 0;
  if (a === 10 || (a === 172 && b >> 4 === 1) || (a === 192 && b === 168) || (a === 100 && b >> 6 === 1)) return 1;
  return a === 0 || a >= 224 || (a === 169 && b === 254) ? undefined : 2;
}

function reachOfGroups(groups: readonly number[]): Reach | undefined {
  const [first = 0] = groups;
  const [high = 0, low = 0] = groups.slice(6);
  const isShort = groups.slice(0, 5).every((group) => group === 0);
  if (isShort && groups[5] === 0xffff) return reachOfOctets([high >> 8, high & 0xff, low >> 8, low & 0xff]);
  if (isShort && groups[5] === 0 && high === 0 && low === 1) return 0;
  if (first >> 9 === 0x7e) return 1;
  return first >> 13 === 1 ? 2 : undefined;
}

/** The eight groups of an IPv6 address, with "::" expanded. */
export function parseIpv6Groups(host: string): number[] {
  const [left = '', right = ''] = host.split('::');
  const numbers = (part: string): number[] =>
    part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16));
  const before = numbers(left);
  const after = numbers(right);
  return [...before, ...new Array<number>(Math.max(0, 8 - before.length - after.length)).fill(0), ...after];
}

/** Strips the prefix of an IPv4-mapped address. */
export function unmapIpv4(host: string): string {
  return host.replace(/^::ffff:(?=\d+\.)/, '');
}
