import { Agent } from 'node:http';
import { EXTENSION_HEADER } from '#api/routes/route.ts';
import type { ExtensionStart } from '#nodes/extensions/extensions.ts';
import { httpUrl, publishedPort } from '#runtime/io/http/listen.ts';
import { Client } from '../client/client.ts';
import { IDLE_MS, transportOf } from '../node/node-client.ts';

/** Further requests wait, so that a loop of requests cannot take all of the API's connections. */
const MAX_CONNECTIONS = 8;

const LOOPBACK_OF: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** A client for the API of this process. It uses no proxy, and follows a port that changes when rpc restarts. */
export function createOwnClient({ rpc, token }: ExtensionStart): Client {
  const agent = new Agent({ keepAlive: true, timeout: IDLE_MS, maxSockets: MAX_CONNECTIONS });
  const url = (): string => httpUrl(LOOPBACK_OF[rpc.host] ?? rpc.host, rpc.port || publishedPort(rpc.address_file));
  return new Client(url, {
    transport: transportOf(() => agent),
    connections: MAX_CONNECTIONS,
    headers: { [EXTENSION_HEADER]: token },
  });
}
