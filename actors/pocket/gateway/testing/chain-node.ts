import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import type { WebSocket } from 'ws';
import { type ForkingChain, hex, type TestBlock } from './forking-chain.ts';
import type { TestCall } from './log-chain.ts';
import { SubscriptionBackend } from './subscription-backend.ts';

type Fields = { readonly result: unknown } | { readonly error: { readonly code: number; readonly message: string } };
type LogQuery = { readonly fromBlock?: string; readonly toBlock?: string; readonly blockHash?: string };

/** A node of a ForkingChain, with the faults of real ones. Its WebSocket serves only subscriptions. */
export class ChainNode extends SubscriptionBackend {
  calls: TestCall[] = [];
  chainId = 1;
  maxLogRange = Number.POSITIVE_INFINITY;
  /** Answers every HTTP request with status 502. */
  isDown = false;
  /** Answers a batch of one call with an object, as CometBFT does. */
  unwrapsBatches = false;
  /** Keeps its subscriptions, and sends no events. */
  isMute = false;
  /** The error with which `eth_subscribe` is answered. */
  subscribeError: { readonly code: number; readonly message: string } | undefined;
  /** May replace the response to an HTTP call, or delay it. */
  intercept: (call: TestCall) => Fields | undefined | Promise<Fields | undefined> = () => undefined;
  /** Changes the source text of each event. */
  editEvent: ((json: string) => string) | undefined;
  #blocks: readonly TestBlock[] = [];

  /** Removes all faults, and forgets the calls. */
  reset(): void {
    Object.assign(this, { calls: [], chainId: 1, maxLogRange: Number.POSITIVE_INFINITY, isDown: false, isMute: false });
    this.unwrapsBatches = false;
    this.subscribeError = undefined;
    this.editEvent = undefined;
    this.intercept = () => undefined;
  }

  /** Takes a state of the chain, and reports the difference to subscribers. */
  follow(chain: ForkingChain, lag = 0): void {
    const [before, after] = [this.#blocks, chain.blocks(lag)];
    this.#blocks = after;
    for (const { logs } of before.filter((block, i) => block !== after[i])) {
      for (const log of logs) this.emit('logs', JSON.stringify({ ...log, removed: true }));
    }
    for (const { header, logs } of after.filter((block, i) => block !== before[i] && !block.isSkipped)) {
      for (const log of logs) this.emit('logs', JSON.stringify(log));
      this.emit('newHeads', JSON.stringify(header));
    }
  }

  override emit(kind: string, json: string): void {
    if (!this.isMute) super.emit(kind, this.editEvent?.(json) ?? json);
  }

  protected async serveRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const json: TestCall | TestCall[] = JSON.parse((await text(request).catch(() => '')) || '{}');
    if (this.isDown) return void response.writeHead(502).end();
    const answers = await Promise.all([json].flat().map((call) => this.#answer(call)));
    response.setHeader('content-type', 'application/json');
    const isList = Array.isArray(json) && !(this.unwrapsBatches && json.length === 1);
    response.end(JSON.stringify(isList ? answers : answers[0]));
  }

  protected serveSocket(socket: WebSocket): void {
    socket.on('message', (data) => {
      const { id, method, params } = JSON.parse(String(data));
      const reply = (fields: Fields): void => socket.send(JSON.stringify({ jsonrpc: '2.0', id, ...fields }));
      if (method === 'eth_unsubscribe') return reply({ result: this.subscriptions.delete(params[0]) });
      if (method !== 'eth_subscribe') return reply({ error: { code: -32_601, message: 'method not found' } });
      if (this.subscribeError !== undefined) return reply({ error: this.subscribeError });
      reply({ result: this.subscribe(socket, params[0]) });
    });
  }

  async #answer(call: TestCall): Promise<object> {
    this.calls.push(call);
    return { jsonrpc: '2.0', id: call.id, ...((await this.intercept(call)) ?? this.#execute(call)) };
  }

  #execute({ method, params: [first, second] = [] }: TestCall): Fields {
    if (method === 'eth_chainId') return { result: hex(this.chainId) };
    if (method === 'eth_blockNumber') return { result: hex(this.#blocks.length - 1) };
    if (method === 'eth_getLogs') return this.#findLogs(first as LogQuery);
    if (method === 'eth_getBlockByNumber' || method === 'eth_getBlockByHash') {
      const block = this.#find(first);
      return { result: block === undefined ? null : { ...block.header, transactions: [] } };
    }
    // A block has one transaction, with the block's hash. A balance is the hash of its block.
    if (method === 'eth_getTransactionReceipt') {
      const header = this.#find(first)?.header;
      return { result: header === undefined ? null : { blockNumber: header.number, blockHash: header.hash } };
    }
    if (method !== 'eth_getBalance') return { result: method };
    const result = this.#find(second)?.header.hash;
    return result === undefined ? { error: { code: -32_000, message: 'header not found' } } : { result };
  }

  /** Like many nodes, it returns the logs that it has for a range that passes its head. */
  #findLogs({ fromBlock, toBlock, blockHash }: LogQuery): Fields {
    if (blockHash !== undefined) {
      const result = this.#find(blockHash)?.logs;
      return result === undefined ? { error: { code: -32_000, message: 'unknown block' } } : { result };
    }
    const [first, last] = [this.#numberOf(fromBlock), this.#numberOf(toBlock)];
    if (last - first >= this.maxLogRange) return { error: { code: -32_005, message: 'block range is too wide' } };
    return { result: this.#blocks.slice(first, last + 1).flatMap(({ logs }) => logs) };
  }

  #find(name: unknown): TestBlock | undefined {
    const isHash = String(name).length === 66;
    return isHash ? this.#blocks.find(({ header }) => header.hash === name) : this.#blocks[this.#numberOf(name)];
  }

  #numberOf(tag: unknown): number {
    return String(tag).startsWith('0x') ? Number(tag) : this.#blocks.length - 1;
  }
}
