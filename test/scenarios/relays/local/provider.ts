import { once } from 'node:events';
import { createServer, request as forward, type RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { closeHttp } from '#runtime/io/http/listen.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';

/** A proxy in front of an Ethereum node, without a WebSocket. */
export interface Provider {
  readonly origin: string;
  /** The node for a request with this body. */
  route: (body: string) => string;
  /** If set, it responds in place of the node. */
  fault: RequestListener | undefined;
  /** The bodies of the requests so far. */
  readonly requests: string[];
  listen(): Promise<unknown>;
  close(): Promise<void>;
}

export async function startProvider(fixture: Fixture, nodeUrl: string, path: string): Promise<Provider> {
  const [port] = await chooseAdditionalPorts([], 1);
  const server = createServer(async (request, response) => {
    const body = await text(request).catch(() => '');
    if (request.method !== 'POST' || request.url !== path) return void response.writeHead(405).end();
    provider.requests.push(body);
    if (provider.fault !== undefined) return provider.fault(request, response);
    const onward = forward(provider.route(body), { method: 'POST', headers: request.headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
    );
    onward.on('error', () => response.destroy()).end(body);
  });
  const provider: Provider = {
    origin: `http://127.0.0.1:${port}`,
    route: () => nodeUrl,
    fault: undefined,
    requests: [],
    listen: () => once(server.listen(port, '127.0.0.1'), 'listening'),
    close: () => closeHttp(server),
  };
  await provider.listen();
  fixture.defer(provider.close);
  return provider;
}
