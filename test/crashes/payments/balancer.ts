import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { closeHttp } from '#runtime/io/http/listen.ts';
import type { Random } from '#runtime/random.ts';
import { listenLocally } from '#test/support/http.ts';

/** The share of requests with each fault: closed before a node has it, after its response, or within the response. */
const FAULT_RATE = 0.04;
const MAX_STREAM_MS = 4_000;

/** A load balancer without health checks. It picks a random node for each request, and closes connections. */
export class Balancer {
  readonly counts = { requests: 0, closed: 0, unreachable: 0, behind: 0 };
  readonly #server = createServer((incoming, outgoing) => this.#forward(incoming, outgoing));
  readonly #nodes: readonly string[];
  readonly #random: Random;
  #highest = 0;

  constructor(nodes: readonly string[], random: Random) {
    this.#nodes = nodes;
    this.#random = random;
  }

  /** Returns its URL. */
  listen(): Promise<string> {
    return listenLocally(this.#server);
  }

  close(): Promise<void> {
    return closeHttp(this.#server);
  }

  #forward(incoming: IncomingMessage, outgoing: ServerResponse): void {
    const { method, url: path = '', headers } = incoming;
    const node = this.#nodes[Math.floor(this.#random.fraction() * this.#nodes.length)]!;
    const fault = ['before', 'after', 'within'][Math.floor(this.#random.fraction() / FAULT_RATE)];
    const cut = (): void => {
      this.counts.closed++;
      outgoing.destroy();
    };
    this.counts.requests++;
    if (fault === 'before') {
      cut();
      return;
    }
    const forwarded = request(node + path, { method, headers }, (response) => {
      this.#countLag(Number(response.headers['potoroo-height'] ?? this.#highest));
      response.on('error', () => outgoing.destroy());
      if (fault === 'after') return cut();
      outgoing.writeHead(response.statusCode!, response.headers);
      if (fault === 'within') response.once('data', (chunk: Buffer) => outgoing.write(chunk.subarray(0, -1), cut));
      else response.pipe(outgoing);
      if (path.startsWith('/v1/subscribe')) setTimeout(cut, MAX_STREAM_MS * this.#random.fraction()).unref();
    });
    forwarded.on('error', () => {
      this.counts.unreachable++;
      if (outgoing.headersSent) outgoing.destroy();
      else outgoing.writeHead(502).end('Bad Gateway');
    });
    outgoing.on('close', () => outgoing.writableFinished || forwarded.destroy());
    incoming.pipe(forwarded);
  }

  /** Counts the responses of nodes that are more than a few blocks behind. */
  #countLag(height: number): void {
    this.#highest = Math.max(this.#highest, height);
    if (height < this.#highest - 5) this.counts.behind++;
  }
}
