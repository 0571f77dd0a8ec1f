import type { IncomingMessage, ServerResponse } from 'node:http';
import type { WebSocket } from 'ws';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { startSocketServer } from '#test/support/relays/relay-transport.ts';
import { hex } from './forking-chain.ts';

/** A backend that keeps Ethereum subscriptions on its WebSockets. */
export abstract class SubscriptionBackend {
  url = '';
  readonly subscriptions = new Map<string, { readonly socket: WebSocket; readonly kind: unknown }>();
  readonly #sockets = new Set<WebSocket>();
  #lastId = 0;

  protected abstract serveRequest(request: IncomingMessage, response: ServerResponse): Promise<void>;
  protected abstract serveSocket(socket: WebSocket, path: string): void;

  async start(fixture: Fixture): Promise<this> {
    const accept = (socket: WebSocket, path: string): void => {
      this.#sockets.add(socket);
      socket.on('close', () => {
        for (const [id, one] of this.subscriptions) if (one.socket === socket) this.subscriptions.delete(id);
      });
      this.serveSocket(socket, path);
    };
    this.url = await startSocketServer(fixture, accept, (request, response) => this.serveRequest(request, response));
    return this;
  }

  /** @param json sent as it is, so that it can be malformed */
  emit(kind: string, json: string): void {
    for (const [id, one] of this.subscriptions) {
      if (one.kind === kind)
        one.socket.send(`{"method":"eth_subscription","params":{"subscription":"${id}","result":${json}}}`);
    }
  }

  dropSockets(): void {
    for (const socket of this.#sockets) socket.terminate();
    this.subscriptions.clear();
  }

  /** Returns the id of the new subscription. */
  protected subscribe(socket: WebSocket, kind: unknown): string {
    const id = hex(++this.#lastId);
    this.subscriptions.set(id, { socket, kind });
    return id;
  }
}
