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
  return peer.inboundId === undefined ? keyOf(peer) : `${keyOf(peer)}#${peer.inboundId}`;
}

export function keyOf({ host, port }: PeerAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** From where an address can be dialled: 0 its own machine, 1 the same private network, 2 anywhere. */
export type Reach = 0 | 1 | 2;

/** `undefined` if there is no peer behind it: a group of machines, or one that every machine has for itself. */
export function reachOf(host: string): Reach | undefined {
  return host.includes(':') ? reachOfGroups(groupsOf(host)) : reachOfOctets(host.split('.').map(Number));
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

/** The eight numbers of an IPv6 address, of which "::" leaves zeros out. */
export function groupsOf(host: string): number[] {
  const [left = '', right = ''] = host.split('::');
  const numbers = (part: string): number[] =>
    part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16));
  const before = numbers(left);
  const after = numbers(right);
  return [...before, ...new Array<number>(Math.max(0, 8 - before.length - after.length)).fill(0), ...after];
}

/** An IPv4 address as a socket names it that also takes IPv6. */
export function plainHost(host: string): string {
  return host.replace(/^::ffff:(?=\d+\.)/, '');
}
