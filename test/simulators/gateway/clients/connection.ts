import type { EventStream, Topic } from '../oracle/event-stream.ts';
import type { ClientCall } from '../oracle/history.ts';
import type { Gateway } from '../world/gateway.ts';
import type { Client, RpcResponse } from './client.ts';

type Message = RpcResponse & { readonly params?: { readonly subscription: string; readonly result: unknown } };

/** A client's WebSocket. */
export class Connection {
  readonly gateway: Gateway;
  isOpen = true;
  readonly #client: Client;
  readonly #send: (text: string) => void;
  readonly #waiting = new Map<unknown, (response?: RpcResponse) => void>();
  readonly #streams = new Map<unknown, EventStream>();

  constructor(client: Client) {
    this.#client = client;
    this.gateway = client.pickGateway();
    this.#send = this.gateway.connect(client.key, client.name, {
      onMessage: (text) => this.#receive(JSON.parse(text)),
      onClose: (reason) => {
        this.isOpen = false;
        client.world.trace?.(`${client.name} < ${this.gateway.name} closed: ${reason}`);
        for (const stream of this.#streams.values()) stream.end(reason);
        for (const settle of this.#waiting.values()) settle();
      },
    });
  }

  /** Returns the result, or undefined after any failure. @param onResult runs before the next message is read */
  async call(call: ClientCall, onResult?: (result: unknown) => void): Promise<unknown> {
    if (!this.isOpen) return undefined;
    const request = this.#client.toRequest(call);
    const began = this.gateway.shown.now();
    return new Promise((resolve) => {
      this.#waiting.set(request.id, (response) => {
        this.#waiting.delete(request.id);
        if (response) this.#client.record(this.gateway, began, [call], { outcomes: [response], status: 200 });
        if (response?.result !== undefined) onResult?.(response.result);
        resolve(response?.result);
      });
      this.#send(JSON.stringify(request));
    });
  }

  async subscribe(topic: Topic): Promise<EventStream | undefined> {
    const { world, name } = this.#client;
    const params = topic === 'blocks' ? ['newHeads'] : ['logs', topic];
    const began = this.gateway.shown.now();
    const open = (id: unknown) => this.#streams.set(id, world.oracle.openStream(`${name} ${id}`, topic, began));
    return this.#streams.get(await this.call({ kind: 'stream', method: 'eth_subscribe', params }, open));
  }

  #receive(message: Message): void {
    const { world, name } = this.#client;
    const { id, params } = message;
    if (params === undefined) {
      this.#waiting.get(id)?.(message);
      return;
    }
    world.trace?.(`${name} < ${this.gateway.name} ${JSON.stringify(params)}`);
    const stream = this.#streams.get(params.subscription);
    if (stream === undefined) world.facts.report('events', `${name} got an event before its subscription's id`);
    else stream.receive(params.result);
  }
}
