import { isIP } from 'node:net';
import { listPeers } from '#api/routes/node.ts';
import { hostOf } from '#runtime/formats/ip-address.ts';
import { type NodeClient, splitUrls } from '#sdk/node/node-client.ts';
import { usageError } from '../../terminal/terminal.ts';

/** The limit of `p2p.peers`. */
export const MAX_PEERS = 1_000;
/** A TCP multiaddr. The peer ID is dropped, because it would lock out a peer that replaces its node key. */
const DIALABLE = /^\/(?:ip4|ip6|dns|dns4|dns6)\/([^/]+)\/tcp\/(\d{1,5})(?=\/p2p\/|$)/;
/** Loopback, unspecified and link-local hosts. */
const OWN = /^(?:127\.|0\.0\.0\.0$|::1?$|fe80:|localhost$)/i;

/** The announced addresses of a node and its peers that this machine can dial. @throws the node's errors */
export async function fetchPeerAddresses(client: NodeClient): Promise<string[]> {
  const { self, peers } = await client.call(listPeers);
  const announced = [self, ...peers].filter(({ connected }) => connected).flatMap(({ addresses }) => addresses);
  return filterDialable(announced, client.url);
}

/**
 * Keeps the addresses that this machine can dial.
 * @param urls of the nodes that may have reported them; loopback counts only if all are local
 */
export function filterDialable(announced: readonly string[], urls: string): string[] {
  const isLocal = splitUrls(urls).every((url) => OWN.test(hostOf(new URL(url))));
  const plain = announced.flatMap((address) => DIALABLE.exec(address)?.[0] ?? []);
  return [...new Set(plain)].filter((address) => isLocal || !isLocalAddress(address)).slice(0, MAX_PEERS);
}

/** True for an address that points to the machine that dials it. */
export function isLocalAddress(address: string): boolean {
  return OWN.test(hostAndPort(address)?.host ?? '');
}

/** The host and port of a TCP multiaddr. */
export function hostAndPort(address: string): { host: string; port: string } | null {
  const [, host, port] = DIALABLE.exec(address) ?? [];
  return host === undefined || port === undefined ? null : { host, port };
}

/** A warning if other validators would dial a port on which the node does not listen. */
export function explainPortMismatch(serviceUrl: string, listen: string): string | null {
  const dialled = hostAndPort(serviceUrl)?.port ?? /:(\d+)\/?$/.exec(serviceUrl)?.[1];
  const port = hostAndPort(listen)?.port;
  if (dialled === undefined || dialled === port) return null;
  return `The genesis file gives this validator port ${dialled}, but it will listen on ${port}. Change p2p.listen, or forward that port.`;
}

/** Converts `host:port` to a multiaddr. A multiaddr is returned unchanged. @throws USAGE */
export function parsePeerAddress(text: string): string {
  if (text.startsWith('/')) return text;
  const [, six, name, port] = /^(?:\[([0-9a-f:]+)\]|([a-z0-9._-]+)):(\d{1,5})$/i.exec(text) ?? [];
  const host = six ?? name;
  if (host === undefined || !(Number(port) >= 1 && Number(port) <= 65_535)) {
    throw usageError(`"${text}" is not a peer address. Use host:port, for example 203.0.113.7:42069`);
  }
  return tcpMultiaddr(host, Number(port));
}

export function tcpMultiaddr(host: string, port: number): string {
  return `/${{ 0: 'dns', 4: 'ip4', 6: 'ip6' }[isIP(host)]}/${host}/tcp/${port}`;
}

/** `host:port`, with this port unless the host has one. */
export function withPort(host: string, port: number): string {
  if (/^[^:]+:\d+$|\]:\d+$/.test(host)) return host;
  return host.includes(':') && !host.startsWith('[') ? `[${host}]:${port}` : `${host}:${port}`;
}
