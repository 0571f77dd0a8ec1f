import { isIPv6 } from 'node:net';
import { InvalidArgumentError } from 'commander';

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** Parses a listen address, whose port may be 0. */
export function parseListenAddress(text: string): HostAndPort {
  return parseHostAndPort(text, 0);
}

/** Parses one value of a repeatable peer option. A repeated address counts once. */
export function collectPeer(text: string, before: readonly HostAndPort[] = []): readonly HostAndPort[] {
  const peer = parseHostAndPort(text, 1);
  return before.some(({ host, port }) => host === peer.host && port === peer.port) ? before : [...before, peer];
}

function parseHostAndPort(text: string, minPort: number): HostAndPort {
  const [, bracketed, name, digits] = /^(?:\[([^\]]+)\]|([a-z0-9._-]+)):(\d{1,5})$/.exec(text.toLowerCase()) ?? [];
  const host = bracketed !== undefined && isIPv6(bracketed) ? bracketed : name;
  const port = Number(digits);
  if (host !== undefined && port >= minPort && port <= 65_535) return { host, port };
  throw new InvalidArgumentError(
    `Expected HOST:PORT with a port from ${minPort} to 65535, for example 203.0.113.7:3000 or [2001:db8::7]:3000.`,
  );
}
