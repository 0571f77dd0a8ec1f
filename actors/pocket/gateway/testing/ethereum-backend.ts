import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import type { WebSocket } from 'ws';
import { hex } from './forking-chain.ts';
import { SubscriptionBackend } from './subscription-backend.ts';

/** Wider ranges of `eth_getLogs` are refused. */
const MAX_LOG_RANGE = 4;

export function headerAt(number: number): object {
  return { number: hex(number), hash: hex(0xb000_0000 + number) };
}

export function logsAt(number: number): object[] {
  return [0, 1].map((index) => ({
    blockNumber: hex(number),
    blockHash: hex(0xb000_0000 + number),
    logIndex: hex(index),
  }));
}

/**
 * An Ethereum node whose head the test sets, with two logs in each block. On the WebSocket paths /echo and /greet it
 * serves another protocol, and it also echoes whatever is not a call.
 */
export class EthereumBackend extends SubscriptionBackend {
  head = 100;
  /** Answers `eth_subscribe` with an error. */
  refusesSubscriptions = false;

  advanceTo(head: number): void {
    while (this.head < head) {
      this.head++;
      this.emit('newHeads', JSON.stringify(headerAt(this.head)));
      for (const log of logsAt(this.head)) this.emit('logs', JSON.stringify(log));
    }
  }

  protected async serveRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const json = JSON.parse((await text(request)) || '{}');
    if (json.method === 'eth_sendPrivateTransaction') return void response.writeHead(413).end('too large');
    response.end(JSON.stringify(Array.isArray(json) ? json.map((call) => this.#answer(call)) : this.#answer(json)));
  }

  protected serveSocket(socket: WebSocket, path: string): void {
    if (path === '/greet') socket.send('hello');
    socket.on('message', (data, binary) => {
      const message = String(data);
      if (message === 'close') socket.close(4321);
      else if (path !== '/' || !message.includes('"eth_')) socket.send(data, { binary });
      else socket.send(JSON.stringify(this.#answer(JSON.parse(message), socket)));
    });
  }

  #answer({ id, method, params }: { id: unknown; method: string; params: never[] }, socket?: WebSocket): object {
    const result = this.#result(method, params, socket);
    const fields = result === undefined ? { error: { code: -32_602, message: 'refused' } } : { result };
    return { jsonrpc: '2.0', id, ...fields };
  }

  #result(method: string, [first]: never[] = [], socket?: WebSocket): unknown {
    if (method === 'eth_blockNumber') return hex(this.head);
    if (method === 'eth_chainId') return '0x1';
    if (method === 'eth_getBlockByNumber')
      return { ...headerAt(first === 'latest' ? this.head : Number(first)), transactions: [] };
    if (method === 'eth_unsubscribe') return this.subscriptions.delete(first!);
    if (method === 'eth_getLogs') {
      const { fromBlock, toBlock } = first! as { fromBlock: string; toBlock: string };
      const length = Number(toBlock) - Number(fromBlock) + 1;
      return length > MAX_LOG_RANGE
        ? undefined
        : Array.from({ length }, (_, i) => logsAt(Number(fromBlock) + i)).flat();
    }
    if (method !== 'eth_subscribe' || this.refusesSubscriptions || first === 'unknown') return undefined;
    return this.subscribe(socket!, first);
  }
}
