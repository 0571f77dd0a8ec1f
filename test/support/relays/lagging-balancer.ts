import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { listenLocally } from '../http.ts';

/** A load balancer over two nodes. Every new request goes to the one that is behind, and its repeats alternate. */
export class LaggingBalancer {
  url = '';
  /** False sends every request to the node that is behind. */
  hasSyncedNode = true;
  /** Responses then lack the headers that tell a client the node's height. */
  dropsHeaders = true;
  /** How many repeats in a row reach the synced node. With fewer than there are pollers, one of them may never. */
  syncedRepeats = 1;
  readonly #counts = new Map<string, number>();
  readonly #server = createServer();

  static async start(synced: string, lagging: string): Promise<LaggingBalancer> {
    const balancer = new LaggingBalancer();
    balancer.#server.on('request', async (request, response) => {
      const { method, url: path } = request;
      const body = method === 'POST' ? await text(request) : null;
      const count = balancer.#counts.get(`${path} ${body}`) ?? 0;
      balancer.#counts.set(`${path} ${body}`, count + 1);
      const isRepeat = count % (1 + balancer.syncedRepeats) > 0;
      const node = isRepeat && balancer.hasSyncedNode ? synced : lagging;
      const headers = { 'content-type': 'application/json' };
      const answer = await fetch(node + path, { method, body, headers }).catch(() =>
        Response.json({}, { status: 502 }),
      );
      const position = [...answer.headers].filter(([name]) => !balancer.dropsHeaders && name.startsWith('potoroo-'));
      response.writeHead(answer.status, position.flat()).end(await answer.text());
    });
    balancer.url = await listenLocally(balancer.#server);
    return balancer;
  }

  stop(): Promise<void> {
    return closeHttp(this.#server);
  }
}
