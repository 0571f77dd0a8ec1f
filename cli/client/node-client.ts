import * as http from 'node:http';
import * as https from 'node:https';
import { parseNodeUrl } from '../../actors/pocket/api/client/endpoint.ts';
import type { Transport } from '../../actors/pocket/api/client/transport.ts';
import { createAgent } from '../../runtime/http/proxy/tunnel.ts';
import { QueryClient } from '../../sdk/client/queries/query-client.ts';

/**
 * An idle connection is closed after this time, or one second before the server's keep-alive timeout, because a request
 * sent at that moment would fail. Node honours the server's timeout only if the agent has a timeout.
 */
const IDLE_MS = 4_000;

/**
 * The client library's queries over Node's HTTP client, which loads faster than `fetch`, costs less for each request, and accepts
 * every port. It honours HTTP(S)_PROXY, and verifies HTTPS certificates.
 */
export class NodeClient extends QueryClient {
  protected override unreachableFix = 'Check that the node is running (potoroo start), and check --node or --home';
  readonly #agent: http.Agent;

  constructor(
    url: string,
    options: { timeoutMs?: number; retries?: number; connections?: number; maxBytes?: number } = {},
  ) {
    const target = parseNodeUrl(url);
    const agent = createAgent(target, { keepAlive: true, timeout: IDLE_MS, maxSockets: options.connections ?? 4 });
    super(url, { ...options, transport: transportOf(target.protocol === 'https:' ? https : http, agent) });
    this.#agent = agent;
  }

  /** Closes the keep-alive connections. */
  close(): void {
    this.#agent.destroy();
  }
}

function transportOf(scheme: typeof http | typeof https, agent: http.Agent): Transport {
  return ({ url, method, headers, body, signal }) =>
    new Promise((resolve, reject) => {
      scheme
        .request(url, { method, headers, agent, signal })
        .on('response', (incoming) =>
          resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, body: incoming }),
        )
        .on('error', reject)
        .end(body ?? undefined);
    });
}
