import { EventEmitter, once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { WebSocket, WebSocketServer } from 'ws';
import * as fc from '#runtime/testing/fast-check.ts';
import { type ScriptedBackend, summarize } from './scripted-backend.ts';

const burst = fc.record({
  from: fc.constantFrom('client', 'backend'),
  messages: fc.array(fc.record({ length: fc.constantFrom(0, 1, 80, 32_768, 400_000), isBinary: fc.boolean() }), {
    minLength: 1,
    maxLength: 3,
  }),
});
export const socketScripts = fc.record({
  path: fc.constantFrom('/', '/websocket', '/ws?topic=a%2Fb'),
  protocols: fc.subarray(['graphql-ws', 'mqtt']),
  /** Each burst is received before the next is sent. */
  bursts: fc.array(burst, { maxLength: 3 }),
  /** Its sender closes right after it. */
  last: burst,
  /** 1005 is a close frame without a code, and 1006 a connection that ends without a close frame. */
  code: fc.constantFrom(1000, 1001, 1005, 1006, 1008, 1011, 3000, 4999),
  reason: fc.constantFrom('', 'done', 'fermé ✓', '✓'.repeat(41)),
  /** If true, a message of the other side crosses the close. */
  isCrossed: fc.boolean(),
});
export const refusalScripts = fc.record({
  status: fc.constantFrom(400, 401, 403, 404, 410, 426, 429, 500, 503),
  body: fc.constantFrom('', '{"error":"refusé"}'),
});
type ValueOf<A> = A extends fc.Arbitrary<infer T> ? T : never;

/** One end of a WebSocket, and what it has received. */
class End {
  readonly socket: WebSocket;
  readonly received: string[] = [];
  readonly closed: Promise<[number, string]>;

  constructor(socket: WebSocket) {
    this.socket = socket;
    this.closed = new Promise((resolve) => socket.once('close', (code, reason) => resolve([code, String(reason)])));
    socket.on('message', (data: Buffer, isBinary) => this.received.push(`${isBinary} ${summarize(data)}`));
  }

  async receive(count: number): Promise<void> {
    const total = this.received.length + count;
    while (this.received.length < total) await once(this.socket, 'message');
  }
}

/** Plays both ends of one WebSocket, and returns what each has seen. */
export async function playSocket(
  { path, protocols, bursts, last, code, reason, isCrossed }: ValueOf<typeof socketScripts>,
  backend: ScriptedBackend,
  url: string,
): Promise<unknown[]> {
  const { ends, handshake } = await connect(backend, url, path, protocols);
  const send = ({ from, messages }: ValueOf<typeof burst>) =>
    messages.map(
      ({ length, isBinary: binary }) =>
        new Promise((resolve) => ends[from].socket.send(backend.content(length, binary), { binary }, resolve)),
    );
  const receivers = { client: ends.backend, backend: ends.client };
  for (const one of bursts) await Promise.all([...send(one), receivers[one.from].receive(one.messages.length)]);
  const [closer, other] = [ends[last.from], receivers[last.from]];
  const receivedByCloser = [...closer.received];
  const writes = send(last);
  if (code === 1006) {
    await Promise.all(writes);
    closer.socket.terminate();
  } else {
    closer.socket.close(code === 1005 ? undefined : code, reason);
    if (isCrossed) other.socket.send('too late');
  }
  const [close] = await Promise.all([other.closed, closer.closed]);
  // The documented close for a backend that broke off, which tells the client to connect again.
  const isBroken = close.join() === '1012,RELAY_BACKEND_BROKEN';
  return [handshake, receivedByCloser, other.received, isBroken ? [1006, ''] : close];
}

async function connect(backend: ScriptedBackend, url: string, path: string, protocols: string[]) {
  const arrivals = new EventEmitter();
  const server = new WebSocketServer({ noServer: true, handleProtocols: (offered) => [...offered].at(-1)! });
  server.on('headers', (lines) => lines.push('mcp-session-id: session 2'));
  const headers = backend.add({
    onUpgrade: (request, socket, head) =>
      server.handleUpgrade(request, socket, head, (opened) => arrivals.emit('socket', new End(opened), request)),
  });
  const socket = new WebSocket(url + path, protocols, { headers: { ...headers, 'mcp-session-id': 'session 1' } });
  const client = new End(socket);
  const [[end, request], [response]] = await Promise.all([
    once(arrivals, 'socket'),
    once(socket, 'upgrade'),
    once(socket, 'open'),
  ]);
  const handshake = [request.url, request.headers['mcp-session-id'], socket.protocol];
  // The gateway answers a plain handshake at the root itself, because it may carry Ethereum subscriptions.
  if (path !== '/' || protocols.length > 0) handshake.push(response.headers['mcp-session-id']);
  return { ends: { client, backend: end as End }, handshake };
}

/** Returns the response to a handshake that the backend refuses. */
export async function playRefusal(
  { status, body }: ValueOf<typeof refusalScripts>,
  backend: ScriptedBackend,
  url: string,
): Promise<unknown[]> {
  const head = `HTTP/1.1 ${status} No\r\nretry-after: 3\r\ncontent-length: ${Buffer.byteLength(body)}`;
  const headers = backend.add({ onUpgrade: (_request, socket) => socket.end(`${head}\r\n\r\n${body}`) });
  const socket = new WebSocket(`${url}/refused`, { headers });
  const response: IncomingMessage = (await once(socket, 'unexpected-response'))[1];
  return [response.statusCode, response.headers['retry-after'], await text(response)];
}
