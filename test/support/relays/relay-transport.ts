import { randomBytes } from 'node:crypto';
import { on, once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { join } from 'node:path';
import { type WebSocket, WebSocketServer } from 'ws';
import { gatewayConfigSchema } from '#actors/pocket/gateway/config.ts';
import { BatchSender, type BatchSenderOptions } from '#actors/pocket/gateway/io/batch-sender.ts';
import type { Route } from '#actors/pocket/gateway/transport/types.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { fetchSession } from '#actors/pocket/relay/chain/session-api.ts';
import { decodeFrame, type Frame, RELAYS_PATH } from '#actors/pocket/relay/wire/frames.ts';
import { parseLogName } from '#actors/pocket/relay/wire/log-name.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signBatch } from '#chain/relays/batch-signature.ts';
import { decodeRelayAnswers, encodeHttpRequest, encodeRelayBatch, type HttpRequest } from '#chain/relays/relay.ts';
import { encodeMetas } from '#chain/relays/relay-leaves.ts';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { systemRandom } from '#runtime/random.ts';
import { listenLocally } from '../http.ts';
import type { Fixture } from './fixture.ts';
import type { TestKey } from './relay-node.ts';
import type { GatewayInput, RelayWorld, TestServicer } from './relay-world.ts';

export type SenderOptions = Partial<Omit<BatchSenderOptions, 'config'>> & { config?: GatewayInput };

export function requestOf(path: string, method = 'GET', body: Uint8Array = new Uint8Array()): HttpRequest {
  return { method, path, headers: [], body };
}

/** The transport of a gateway, and its route to a servicer in the current session. */
export async function startSender(
  world: RelayWorld,
  servicer: TestKey,
  { config = {}, ...options }: SenderOptions = {},
): Promise<{ sender: BatchSender; route: Route }> {
  const api = new NodeApi({ url: world.node.url, address_file: '' });
  const sessions = {
    current: (application: string, service: string) => fetchSession(api, application, service, undefined),
  };
  const parsed = gatewayConfigSchema.parse(config);
  const defaults = { maxUnits: () => parsed.max_compute_units, random: systemRandom, guard: async () => true };
  const sender = new BatchSender({ ...defaults, config: parsed, sessions, ...options });
  world.defer(() => Promise.all([sender.close(), api.close()]));
  const session = await sessions.current(world.application, '0021');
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

/** Like `signedBatchOf`, with a GET request for each path. */
export function batchOfPaths(world: RelayWorld, servicer: TestKey, paths: readonly string[]): Uint8Array {
  const payloads = paths.map((path) => encodeHttpRequest(requestOf(path)));
  return signedBatchOf(world, servicer, payloads);
}

/** Sends an encoded batch with POST. `refusal` is the code that rejected all of it, or empty. */
export async function postBatch({ url }: TestServicer, batch: Uint8Array, headers: Record<string, string> = {}) {
  const response = await fetch(url + RELAYS_PATH, { method: 'POST', body: Buffer.from(batch), headers });
  const { answers, error } = decodeRelayAnswers(new Uint8Array(await response.arrayBuffer()));
  return { status: response.status, answers, codes: answers.map(({ code }) => code), refusal: error.split(':')[0] };
}

/** A server for HTTP requests and WebSockets. It selects the last subprotocol that a client offers. */
export async function startSocketServer(
  fixture: Fixture,
  onSocket: (socket: WebSocket, path: string) => void,
  onRequest: RequestListener = (_request, response) => response.end(),
): Promise<string> {
  const server = createServer(onRequest);
  const sockets = new WebSocketServer({ server, handleProtocols: (offered) => [...offered].at(-1)! });
  sockets.on('connection', (socket, { url }) => {
    socket.on('error', () => undefined);
    onSocket(socket, url!);
  });
  fixture.defer(() => {
    for (const socket of sockets.clients) socket.terminate();
    return closeHttp(server);
  });
  return listenLocally(server);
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
