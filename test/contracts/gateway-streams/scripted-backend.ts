import { hash } from 'node:crypto';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import type { Duplex } from 'node:stream';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { listenLocally } from '#test/support/http.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';

interface Handlers {
  readonly onRequest?: RequestListener;
  readonly onUpgrade?: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
}

/** A backend that runs many scripts at once. A request header says which script a request belongs to. */
export class ScriptedBackend {
  url = '';
  readonly #scripts: Handlers[] = [];

  async start(fixture: Fixture): Promise<this> {
    const find = ({ headers }: IncomingMessage) => this.#scripts[Number(headers['x-script'])];
    const server = createServer((request, response) =>
      // The checks of `gateway local` belong to no script.
      'x-script' in request.headers ? find(request)?.onRequest?.(request, response) : response.writeHead(404).end(),
    );
    // A client could otherwise reuse a connection just as it expires.
    server.keepAliveTimeout = 0;
    server.on('upgrade', (request, socket, head) => {
      fixture.defer(() => socket.destroy());
      socket.on('error', () => undefined);
      find(request)?.onUpgrade?.(request, socket, head);
    });
    fixture.defer(() => closeHttp(server));
    this.url = await listenLocally(server);
    return this;
  }

  /** Returns the request headers that select these handlers. */
  add(handlers: Handlers): Record<string, string> {
    return { 'x-script': String(this.#scripts.push(handlers) - 1) };
  }

  /** Text mentions the backend's address, as a language model's answer may. Binary data is not valid UTF-8. */
  content(length: number, isBinary: boolean): Buffer {
    return Buffer.alloc(length, isBinary ? `\xff\0${length}\x80` : `1 ${this.url} ${length}\n`, 'latin1');
  }
}

/** A short form of some data, for a transcript. */
export function summarize(data: Uint8Array): string {
  return `${data.length} bytes, ${hash('sha256', data).slice(0, 12)}`;
}
