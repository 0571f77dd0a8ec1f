import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP, type LookupFunction } from 'node:net';
import { buildConnector } from 'undici';
import { CodedError } from '../errors.ts';

/** Decides whether a connection to an IP address may be opened. */
export type AddressGuard = (address: string, port: number) => Promise<boolean>;

/**
 * An undici connector that asks `guard` before every connection. The socket connects to exactly the addresses that were checked,
 * so a DNS record that changes after the check (DNS rebinding) gains nothing. Blocked connections fail with HTTP_ADDRESS_BLOCKED.
 */
export function createGuardedConnector(url: URL, guard: AddressGuard, timeoutMs: number): buildConnector.connector {
  const port = portOf(url);
  const keepAllowed = async (candidates: readonly LookupAddress[]): Promise<LookupAddress[]> => {
    const verdicts = await Promise.all(candidates.map(({ address }) => guard(address, port)));
    const allowed = candidates.filter((_, i) => verdicts[i]);
    if (allowed.length > 0) return allowed;
    throw new CodedError('HTTP_ADDRESS_BLOCKED', `${url.host} is not a public address and is not on the allow-list.`);
  };
  const guardedLookup: LookupFunction = (hostname, options, callback) => {
    lookup(hostname, { ...options, all: true })
      .then(keepAllowed)
      .then(
        (allowed) => (options.all ? callback(null, allowed) : callback(null, allowed[0]!.address, allowed[0]!.family)),
        (error: Error) => callback(error, []),
      );
  };
  const connect = buildConnector({ timeout: timeoutMs, lookup: guardedLookup });
  return (options, callback) => {
    const family = isIP(options.hostname);
    // Node calls `lookup` for host names only.
    if (family === 0) return connect(options, callback);
    keepAllowed([{ address: options.hostname, family }])
      .then(() => connect(options, callback))
      .catch((error: Error) => callback(error, null));
  };
}

function portOf({ port, protocol }: URL): number {
  if (port !== '') return Number(port);
  return protocol === 'https:' ? 443 : 80;
}
