import * as http from 'node:http';
import { request as requestHttps } from 'node:https';
import type { ConnectionOptions } from '#api/client/connection.ts';
import { parseNodeUrl } from '#api/client/endpoint.ts';
import type { Transport } from '#api/client/transport.ts';
import { createAgent } from '#runtime/io/http/proxy/tunnel.ts';
import { QueryClient } from '../client/queries/query-client.ts';

/**
 * An idle connection is closed after this time, or one second before the server's keep-alive timeout, because a request
 * sent at that moment would fail. Node honours the server's timeout only if the agent has a timeout.
 */
export const IDLE_MS = 4_000;

/**
 * The client library's queries over Node's HTTP client, which loads faster than `fetch`, costs less for each request,
 * and accepts every port. It honours HTTP(S)_PROXY, and verifies HTTPS certificates.
 */
export class NodeClient extends QueryClient {
  protected override unreachableFix = 'Check that the node is running (potoroo start), and check --node or --home';
  readonly #agents: readonly http.Agent[];

  /** @param urls one URL, or several separated by commas */
  constructor(urls: string, options: ConnectionOptions = {}) {
    const list = splitUrls(urls);
    const { connections = 4 } = options;
    const agentOptions = { keepAlive: true, timeout: IDLE_MS, maxSockets: connections };
    const agents = new Map(list.map(parseNodeUrl).map((url) => [url.origin, createAgent(url, agentOptions)]));
    super(list, { ...options, connections, transport: transportOf((origin) => agents.get(origin)) });
    this.#agents = [...agents.values()];
  }

  /** Closes the keep-alive connections. */
  close(): void {
    for (const agent of this.#agents) agent.destroy();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** A comma inside a query or a password separates nothing. */
export function splitUrls(text: string): string[] {
  return text.split(/,\s*(?=[a-z]+:\/\/)/i);
}

/** Runs `use` with a client, and closes it. */
export async function withClient<T>(
  urls: string,
  use: (client: NodeClient) => Promise<T>,
  options?: ConnectionOptions,
): Promise<T> {
  using client = new NodeClient(urls, options);
  return await use(client);
}

export function transportOf(agentOf: (origin: string) => http.Agent | undefined): Transport {
  return ({ url, method, headers, body, signal }) =>
    new Promise((resolve, reject) => {
      const target = new URL(url);
      const request = target.protocol === 'https:' ? requestHttps : http.request;
      request(target, { method, headers, agent: agentOf(target.origin), signal })
        .on('response', (incoming) =>
          resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, body: incoming }),
        )
        .on('error', reject)
        .end(body ?? undefined);
    });
}
