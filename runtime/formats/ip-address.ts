import ipaddr from 'ipaddr.js';

/** Pure checks on IP addresses. They take addresses as a resolver or the URL parser returns them, and resolve no name. */

type Address = ipaddr.IPv4 | ipaddr.IPv6;

/** An allow-list entry: a range of addresses, on one port or on all of them. */
export interface AddressRule {
  readonly range: [Address, number];
  readonly port: number | null;
}

/** The only IPv6 block that is assigned for global unicast. */
const GLOBAL_IPV6 = ipaddr.parseCIDR('2000::/3');
/** The well-known NAT64 prefix. On an IPv6-only host, every IPv4 server resolves into it. */
const NAT64 = ipaddr.parseCIDR('64:ff9b::/96');
/** Azure serves its host agent on this address from public address space. */
const AZURE_HOST_AGENT = '168.63.129.16';
/** Names that do not exist in public DNS. */
const LOCAL_NAME = /^[^.]*$|\.(?:localhost|local|internal|lan|home\.arpa|svc|test)$/;
const WITH_PORT = /^(?:([0-9.]+)|\[([0-9A-Fa-f:.]+)\]):([0-9]{1,5})$/;

/**
 * True for a globally routable unicast address. False for loopback, private, link-local, carrier-grade NAT,
 * unspecified, multicast and reserved addresses, for 6to4 and Teredo tunnels, and for text that is not an address.
 */
export function isPublicAddress(text: string): boolean {
  const address = parseAddress(text);
  if (address === null || address.range() !== 'unicast') return false;
  return address.kind() === 'ipv6' ? address.match(GLOBAL_IPV6) : address.toString() !== AZURE_HOST_AGENT;
}

/** True for a public address, and for a name that can exist in public DNS. */
export function mayBePublicHost(host: string): boolean {
  return parseAddress(host) === null ? !LOCAL_NAME.test(host) : isPublicAddress(host);
}

/** Parses `10.0.0.5`, `10.0.0.0/8`, `127.0.0.1:8900` or `[::1]:8900`. Returns null for anything else. */
export function parseAddressRule(text: string): AddressRule | null {
  const [, ipv4, ipv6, portText] = WITH_PORT.exec(text) ?? [];
  const port = portText === undefined ? null : Number(portText);
  if (port !== null && (port < 1 || port > 65_535)) return null;
  const [, host = '', prefix] = /^([^/]+)(?:\/([0-9]{1,3}))?$/.exec(ipv4 ?? ipv6 ?? text) ?? [];
  // Short and octal IPv4 forms would not mean what an operator expects.
  if (!ipaddr.IPv4.isValidFourPartDecimal(host) && !ipaddr.IPv6.isValid(host)) return null;
  const address = ipaddr.parse(host);
  const maxBits = 8 * address.toByteArray().length;
  const bits = prefix === undefined ? maxBits : Number(prefix);
  return bits <= maxBits ? { range: [address, bits], port } : null;
}

export function isCoveredByRule(text: string, port: number, rule: AddressRule): boolean {
  const address = parseAddress(text);
  if (address === null || address.kind() !== rule.range[0].kind()) return false;
  return (rule.port === null || rule.port === port) && address.match(rule.range);
}

/** A URL's host name or address, without the brackets of IPv6. */
export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, '');
}

/** An IPv4-mapped or NAT64 address stands for the IPv4 address inside it. */
function parseAddress(text: string): Address | null {
  if (!ipaddr.isValid(text)) return null;
  const address = ipaddr.process(text);
  const isNat64 = address.kind() === 'ipv6' && address.match(NAT64);
  return isNat64 ? ipaddr.fromByteArray(address.toByteArray().slice(12)) : address;
}

/** Clouds serve a machine's credentials at such an address. */
export function isLinkLocalAddress(text: string): boolean {
  return parseAddress(text)?.range() === 'linkLocal';
}
