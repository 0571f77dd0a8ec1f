import { CODE_P2P, type Component, type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { base58btc } from 'multiformats/bases/base58';
import * as Digest from 'multiformats/hashes/digest';
import { attempt } from '#runtime/util/attempt.ts';

/** Minimum digest length of a peer id. */
const HASH_BYTES = 32;
/** Fits the longest DNS name, a port and a peer id. */
const MAX_LENGTH = 512;
const HOSTS = new Set(['ip4', 'ip6', 'dns', 'dns4', 'dns6']);

/**
 * Returns why the address cannot be listened on or dialled, or undefined if it can. Only TCP is supported.
 * @param use port 0 picks a free port, so it is valid only for listening
 */
export function findAddressProblem(text: string, use: 'listen' | 'dial'): string | undefined {
  // Peers choose their own addresses, which end up in logs, API responses and terminals.
  if (text.length > MAX_LENGTH) return `it is longer than ${MAX_LENGTH} characters`;
  if (/\p{C}/u.test(text)) return 'it contains a control character';
  let components: Component[];
  let peerId: string | undefined;
  try {
    const address = multiaddr(text);
    components = address.getComponents().filter(({ name }) => name !== 'ip6zone');
    peerId = peerIdOf(multiaddr(address.bytes));
  } catch (error) {
    return `it is not a multiaddr (${(error as Error).message})`;
  }
  const [host, transport, ...rest] = components;
  // The DNS record supplies the transport and the port.
  const isIndirect = host?.name === 'dnsaddr' && use === 'dial';
  if (!isIndirect) {
    if (host === undefined || !HOSTS.has(host.name)) return 'it does not begin with an IP address or a host name';
    if (transport === undefined || transport.name === 'p2p') return 'it has no port';
    if (transport.name !== 'tcp')
      return `the transport must be TCP, not ${[transport, ...rest].map(({ name }) => name).join('/')}`;
    if (use === 'dial' && transport.value === '0') return 'port 0 cannot be dialled';
    const foreign = rest.find(({ name }) => name !== 'p2p');
    if (foreign !== undefined) return `the transport must be plain TCP, without ${foreign.name}`;
  }
  return peerId !== undefined && !isPeerId(peerId)
    ? `${peerId} is not a peer id: it is truncated or mistyped`
    : undefined;
}

/** The peer id that the address pins, if any. */
export function peerIdOf(address: Multiaddr): string | undefined {
  return address.getComponents().findLast(({ code }) => code === CODE_P2P)?.value;
}

/** True for a complete base58 multihash: a public key or the hash of one. */
export function isPeerId(text: string): boolean {
  return attempt(() => Digest.decode(base58btc.decode(`z${text}`)).size >= HASH_BYTES) ?? false;
}
