import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP, type LookupFunction, type Socket } from 'node:net';
import { buildConnector } from 'undici';
import { CodedError } from '../../errors.ts';
import { hostOf } from '../../formats/ip-address.ts';
import { portOf, proxyFor } from './proxy/settings.ts';
import { openTunnel } from './proxy/tunnel.ts';

const CONNECT_TIMEOUT_MS = 3_000;

/** Decides whether a connection to an IP address may be opened. */
export type AddressGuard = (address: string, port: number) => Promise<boolean>;

export interface ConnectOptions {
  /** Checks the resolved address of every connection. Required if someone other than the operator chose the URL. */
  readonly guard?: AddressGuard | undefined;
  /** PEM certificates that replace the default certificate authorities. */
  readonly ca?: string | undefined;
}

/**
 * An undici connector for one server, which uses the environment's proxy. With a guard, the socket or the proxy
 * connects to exactly the addresses that were checked, so a DNS record that changes after the check (DNS rebinding)
 * gains nothing. Blocked connections fail with HTTP_ADDRESS_BLOCKED.
 */
export function createConnector(url: URL, { guard, ca }: ConnectOptions): buildConnector.connector {
  const allowed = guard && (() => allowedAddresses(url, guard));
  // Callers write HTTP/1.1 to the socket, such as a WebSocket's handshake, and their limits count connections.
  const connect = buildConnector({
    timeout: CONNECT_TIMEOUT_MS,
    allowH2: false,
    ca,
    ...(allowed && { lookup: lookupOf(allowed) }),
  });
  const open = async (options: buildConnector.Options): Promise<Socket> => {
    const proxy = proxyFor(url);
    if (proxy) return openTunnel(proxy, url, { ca, address: (await allowed?.())?.[0]?.address });
    // Node calls `lookup` for host names only.
    if (isIP(hostOf(url))) await allowed?.();
    return new Promise((resolve, reject) =>
      connect(options, (error, socket) => (error ? reject(error) : resolve(socket))),
    );
  };
  return (options, callback) => {
    open(options).then(
      (socket) => callback(null, socket),
      (error: Error) => callback(error, null),
    );
  };
}

/** Opens one connection, including its TLS handshake. */
export function openSocket(url: URL, options: ConnectOptions): Promise<Socket> {
  const target = { host: url.host, hostname: hostOf(url), protocol: url.protocol, port: url.port };
  return new Promise((resolve, reject) => {
    createConnector(url, options)(target, (error, socket) => (error ? reject(error) : resolve(socket)));
  });
}

async function allowedAddresses(url: URL, guard: AddressGuard): Promise<LookupAddress[]> {
  const candidates = await lookup(hostOf(url), { all: true });
  const verdicts = await Promise.all(candidates.map(({ address }) => guard(address, portOf(url))));
  const allowed = candidates.filter((_, i) => verdicts[i]);
  if (allowed.length > 0) return allowed;
  throw new CodedError('HTTP_ADDRESS_BLOCKED', `${url.host} is not a public address and is not on the allow-list.`);
}

function lookupOf(resolve: () => Promise<LookupAddress[]>): LookupFunction {
  return (_hostname, { all }, callback) => {
    resolve().then(
      (found) => (all ? callback(null, found) : callback(null, found[0]!.address, found[0]!.family)),
      (error: Error) => callback(error, []),
    );
  };
}
