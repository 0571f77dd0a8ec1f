import { createServer, type Server } from 'node:http';
import { text } from 'node:stream/consumers';
import { type WebSocket, WebSocketServer } from 'ws';
import { closeHttp, listenHttp } from '../../../../../runtime/http/listen.ts';

const hex = (number: number): string => `0x${number.toString(16)}`;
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
 * An Ethereum node whose head the test sets, with two logs in each block. On the WebSocket paths /echo and /greet it serves
 * another protocol, and it also echoes whatever is not a call.
 */
export class EthereumBackend {
  url = '';
  head = 100;
  /** Answers `eth_subscribe` with an error. */
  refusesSubscriptions = false;
  readonly #server: Server;
  readonly #sockets: WebSocketServer;
  readonly #subscriptions = new Map<string, { socket: WebSocket; kind: unknown }>();
  #lastId = 0;

  constructor() {
    this.#server = createServer(async (request, response) => {
      const json = JSON.parse((await text(request)) || '{}');
      if (json.method === 'eth_tooLarge') return void response.writeHead(413).end('too large');
      response.end(JSON.stringify(Array.isArray(json) ? json.map((call) => this.#answer(call)) : this.#answer(json)));
    });
    this.#sockets = new WebSocketServer({ server: this.#server, handleProtocols: (offered) => [...offered].at(-1)! });
    this.#sockets.on('connection', (socket, request) => this.#serve(socket, request.url));
  }

  get subscriptionCount(): number {
    return this.#subscriptions.size;
  }

  async start(): Promise<this> {
    this.url = await listenHttp(this.#server, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
    return this;
  }

  advanceTo(head: number): void {
    while (this.head < head) {
      this.head++;
      this.emit('newHeads', JSON.stringify(headerAt(this.head)));
      for (const log of logsAt(this.head)) this.emit('logs', JSON.stringify(log));
    }
  }

  /** @param json sent as it is, so that it can be malformed */
  emit(kind: string, json: string): void {
    for (const [id, one] of this.#subscriptions) {
      if (one.kind === kind)
        one.socket.send(`{"method":"eth_subscription","params":{"subscription":"${id}","result":${json}}}`);
    }
  }

  dropSockets(): void {
    for (const socket of this.#sockets.clients) socket.terminate();
    this.#subscriptions.clear();
  }

  stop(): Promise<void> {
    this.dropSockets();
    return closeHttp(this.#server);
  }

  #serve(socket: WebSocket, path: string | undefined): void {
    if (path === '/greet') socket.send('hello');
    socket.on('close', () => {
      for (const [id, one] of this.#subscriptions) if (one.socket === socket) this.#subscriptions.delete(id);
    });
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
    if (method === 'eth_unsubscribe') return this.#subscriptions.delete(first!);
    if (method === 'eth_getLogs') {
      const { fromBlock, toBlock } = first! as { fromBlock: string; toBlock: string };
      const length = Number(toBlock) - Number(fromBlock) + 1;
      return length > MAX_LOG_RANGE
        ? undefined
        : Array.from({ length }, (_, i) => logsAt(Number(fromBlock) + i)).flat();
    }
    if (method !== 'eth_subscribe' || this.refusesSubscriptions || first === 'unknown') return undefined;
    const id = hex(++this.#lastId);
    this.#subscriptions.set(id, { socket: socket!, kind: first });
    return id;
  }
}
