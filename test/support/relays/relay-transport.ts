import { randomBytes } from 'node:crypto';
import { on, once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { join } from 'node:path';
import { type WebSocket, WebSocketServer } from 'ws';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { signBatch } from '../../../actors/pocket/chain/relays/batch-signature.ts';
import { encodeHttpRequest, encodeRelayBatch } from '../../../actors/pocket/chain/relays/relay.ts';
import { encodeMetas } from '../../../actors/pocket/chain/relays/relay-leaves.ts';
import { gatewayConfigSchema } from '../../../actors/pocket/gateway/config.ts';
import { BatchSender, type BatchSenderOptions, type Route } from '../../../actors/pocket/gateway/io/batch-sender.ts';
import { NodeApi } from '../../../actors/pocket/node-api/node-api.ts';
import { fetchSession } from '../../../actors/pocket/node-api/session-api.ts';
import { decodeFrame, type Frame } from '../../../actors/pocket/relay-wire/frames.ts';
import { parseLogName } from '../../../actors/pocket/relay-wire/log-name.ts';
import { closeHttp, listenHttp } from '../../../runtime/http/listen.ts';
import { systemRandom } from '../../../runtime/random.ts';
import type { TestKey } from './relay-node.ts';
import type { RelayWorld } from './relay-world.ts';

export function requestOf(path: string, method = 'GET', body: Uint8Array = new Uint8Array()): Uint8Array {
  return encodeHttpRequest({ method, path, headers: [], body });
}

/** The transport of a gateway, and its route to a servicer in the current session. */
export async function startSender(
  world: RelayWorld,
  servicer: TestKey,
  {
    config,
    ...options
  }: Partial<Omit<BatchSenderOptions, 'config'>> & { config?: Partial<BatchSenderOptions['config']> } = {},
): Promise<{ sender: BatchSender; route: Route }> {
  const api = new NodeApi({ url: world.node.url, address_file: '' });
  const sessions = { current: (application: string, service: string) => fetchSession(api, application, service, 0n) };
  const sender = new BatchSender({
    config: gatewayConfigSchema.parse(config ?? {}),
    random: systemRandom,
    guard: async () => true,
    sessions,
    ...options,
  });
  world.ending(() => Promise.all([sender.close(), api.close()]));
  const session = await sessions.current(toHex(world.node.application.address), '0021');
  const seated = session.servicers.find(({ address }) => toHex(address) === toHex(servicer.address))!;
  return { sender, route: { session, service: '0021', servicer: seated, signer: world.node.delegate } };
}

/** An encoded batch for the session of height 20. */
export function signedBatchOf(
  { node }: Pick<RelayWorld, 'node'>,
  servicer: TestKey,
  payloads: readonly Uint8Array[],
  service = '0021',
): Uint8Array {
  const relays = payloads.map((payload) => ({ computeUnits: 1n, nonce: randomBytes(16), payload }));
  const batch = { servicer: servicer.address, signer: node.delegate.publicKey, relays };
  const { signature } = signBatch('request', node.delegate.seed, encodeMetas(batch, node.sessionId(20, service)));
  const application = node.application.address;
  return encodeRelayBatch({ ...batch, id: 1n, application, service, sessionHeight: 20n, signature });
}

/** A server for HTTP requests and WebSockets. It stops with the world. */
export async function startSocketServer(
  world: RelayWorld,
  onSocket: (socket: WebSocket, path: string) => void,
  onRequest: RequestListener = (_request, response) => response.end(),
): Promise<string> {
  const server = createServer(onRequest);
  const sockets = new WebSocketServer({ server }).on('connection', (socket, { url }) =>
    onSocket(
      socket.on('error', () => undefined),
      url!,
    ),
  );
  world.ending(() => {
    for (const socket of sockets.clients) socket.terminate();
    return closeHttp(server);
  });
  return listenHttp(server, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
}

/** One end of a relay WebSocket that the test operates frame by frame. */
export class FramePeer {
  readonly socket: WebSocket;
  /** Resolves to the close code. */
  readonly closed: Promise<number>;
  readonly #messages: AsyncIterator<unknown[]>;

  constructor(socket: WebSocket) {
    this.socket = socket;
    this.closed = once(socket, 'close').then(
      ([code]) => code as number,
      () => 0,
    );
    this.#messages = on(socket, 'message');
  }

  /** Skips frames until one has one of these types. */
  async next(...types: number[]): Promise<Frame> {
    for (;;) {
      const frame = decodeFrame((await this.#messages.next()).value[0] as Buffer);
      if (types.includes(frame.type)) return frame;
    }
  }
}

/** The number of relays in all logs of a directory. */
export function countLoggedRelays(directory: string): number {
  let count = 0;
  for (const name of readdirSync(directory).filter(parseLogName)) {
    const log = readFileSync(join(directory, name));
    // A record follows its length and its checksum.
    for (let at = 0; at < log.length; at += 8 + log.readUInt32BE(at)) count++;
  }
  return count;
}
