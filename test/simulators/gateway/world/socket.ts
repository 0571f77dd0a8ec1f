import type { SocketEnd, SocketMessage } from '#actors/pocket/gateway/transport/types.ts';
import { decodeText } from '#actors/pocket/relay/wire/json-text.ts';
import type { Clock } from '#runtime/clock.ts';
import { type Block, forkOf, hex } from '../oracle/block-tree.ts';
import { headerOf, type LogQuery, logsOf } from '../oracle/reference-node.ts';
import type { Backend, RpcRequest } from './backend.ts';
import type { Environment } from './environment.ts';

/** Stands in for `BackendSocket`: a WebSocket to a backend, which sends events as geth does. */
export class ModelSocket {
  readonly headers = [];
  readonly #closure = Promise.withResolvers<SocketEnd>();
  readonly closed = this.#closure.promise;
  readonly #world: Environment;
  readonly #clock: Clock;
  readonly #name: string | undefined;
  readonly #backend: Backend;
  /** The params of `eth_subscribe`, by id. */
  readonly #subscriptions = new Map<unknown, readonly unknown[]>();
  /** Events may be much faster than responses, and then overtake them. */
  readonly #speed: number;
  #listener: ((message: SocketMessage) => void) | undefined;
  /** The last head whose events were sent. */
  #head: Block;
  /** When the last message arrives. Messages keep their order. */
  #arrivalMs = 0;
  #lastId = 0;

  /** @param gateway undefined for a client's direct connection, which is not traced */
  constructor(world: Environment, clock: Clock, gateway: string | undefined, backend: Backend) {
    this.#world = world;
    this.#clock = clock;
    this.#name = gateway && `${gateway} < b${backend.index}`;
    this.#backend = backend;
    this.#speed = world.random('sockets').pick([10, 1]);
    this.#head = backend.sync();
    world.chain.listeners.add(this.#onBlock);
    backend.listeners.add(this.#onFault);
  }

  async send({ data }: SocketMessage): Promise<null> {
    const request: RpcRequest = JSON.parse(decodeText(data));
    this.#clock.after(this.#backend.drawDelayMs(), () => {
      this.#sendEvents();
      this.#deliver([this.#answer(request)], [request]);
    });
    return null;
  }

  onMessage(listener: (message: SocketMessage) => void): void {
    this.#listener = listener;
  }

  /** The model's clients read at once, so nothing is ever held back. */
  pause(): void {}

  resume(): void {}

  forwardClose(): void {
    this.close();
  }

  close(reason = 'RELAY_CANCELLED'): void {
    this.#listener = undefined;
    this.#world.chain.listeners.delete(this.#onBlock);
    this.#backend.listeners.delete(this.#onFault);
    this.#closure.resolve({ reason });
  }

  readonly #onBlock = (): void => {
    this.#clock.after(this.#backend.lagMs, () => this.#sendEvents());
  };

  readonly #onFault = (): void => {
    if (this.#backend.has('down') || this.#backend.has('outage'))
      this.#clock.after(0, () => this.close('RELAY_BACKEND_CLOSED'));
    else this.#onBlock();
  };

  #answer(request: RpcRequest): object {
    const { id, method, params } = request;
    if (method === 'eth_unsubscribe') return { jsonrpc: '2.0', id, result: this.#subscriptions.delete(params[0]) };
    if (method !== 'eth_subscribe') return this.#backend.run(request);
    const result = hex(++this.#lastId);
    this.#subscriptions.set(result, params);
    return { jsonrpc: '2.0', id, result };
  }

  #sendEvents(): void {
    const [old, head] = [this.#head, this.#backend.sync()];
    if (old === head) return;
    this.#head = head;
    if (this.#backend.has('silent')) this.#subscriptions.clear();
    const first = forkOf(old, head) + 1;
    const [removed, added] = [old.branch.slice(first, old.number + 1), head.branch.slice(first, head.number + 1)];
    if (this.#backend.has('balanced')) for (const block of added) this.#world.records.balancedEvents.add(block);
    const hash = this.#backend.software?.hasOtherHeadHash ? `${head.hash.slice(0, -2)}ee` : head.hash;
    for (const [subscription, [kind, query]] of this.#subscriptions) {
      const logs = (block: Block) => logsOf(block, (query as LogQuery | undefined)?.address);
      // A node that imports several blocks at once announces only the last.
      const events =
        kind === 'newHeads'
          ? [{ ...headerOf(head), hash }]
          : [...removed.flatMap(logs).map((log) => ({ ...log, removed: true })), ...added.flatMap(logs)];
      this.#deliver(
        events.map((result) => ({ jsonrpc: '2.0', method: 'eth_subscription', params: { subscription, result } })),
      );
    }
  }

  #deliver(messages: readonly object[], answered: readonly RpcRequest[] = []): void {
    if (messages.length === 0) return;
    const nowMs = this.#clock.monotonicMs();
    this.#arrivalMs = Math.max(this.#arrivalMs, nowMs + Math.ceil(this.#backend.drawDelayMs() / this.#speed));
    this.#clock.after(this.#arrivalMs - nowMs, () => {
      for (const message of messages) {
        if (this.#listener === undefined) return;
        const text = JSON.stringify(message);
        if (this.#name) this.#world.trace?.(`  ${this.#name} ${text}`);
        this.#world.markReported(answered);
        this.#listener({ data: Buffer.from(text), isBinary: false });
      }
    });
  }
}
