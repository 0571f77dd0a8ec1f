import { setMaxListeners } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { Logger } from 'pino';
import { CodedError } from '../../errors.ts';
import { BodyBuffer } from './body-buffer.ts';
import { BodyPacer } from './body-pacer.ts';
import { MemoryPool, POOL_FULL, Reservation } from './memory-pool.ts';
import { sendStream } from './streamed-response.ts';
import { UnsentResponses } from './unsent-responses.ts';
import { isWebSocketHandshake } from './upgrades.ts';

/**
 * The HTTP server of servicers and gateways. It uses node:http without a framework, because every relay pays for the
 * overhead. Request bodies are buffered completely, within a limit for each body and a limit for all of them.
 */

export interface ServerLimits {
  readonly max_connections: number;
  readonly max_body_bytes: number;
  /** Limits the memory of the requests in progress and, separately, the responses that clients have not read yet. */
  readonly max_buffered_bytes: number;
}

export interface ServerReply {
  readonly status: number;
  /** Alternating names and values. The server adds `content-length`, except for an empty reply to HEAD. */
  readonly headers: string[];
  readonly body: Uint8Array;
  /** Takes the place of the body, and is sent as it arrives. The server reads it to its end or destroys it. */
  readonly stream?: Readable;
}

/** What a handler may need beyond the request. */
export interface Exchange {
  /** Aborts when the client disconnects. It lives as long as the connection, so remove listeners after the request. */
  readonly signal: AbortSignal;
  /** Counts memory that the request holds besides its body, until it is answered. @throws SERVER_FULL */
  reserve(bytes: number): void;
}

export interface Handler {
  answer(request: IncomingMessage, body: Uint8Array, exchange: Exchange): Promise<ServerReply>;
  /** Builds the error response when the server rejects a request or `answer` throws. */
  refuse(error: unknown, request: IncomingMessage): ServerReply;
  /** Selects the requests that go to the listener of `onUpgrade` instead. By default, every WebSocket handshake does. */
  readonly isUpgrade?: (request: IncomingMessage) => boolean;
}

/** A connection that exceeds one of these is closed. */
export interface ServerTimeouts {
  readonly headersMs: number;
  /** For receiving the whole request. */
  readonly requestMs: number;
  /** For the client to read a response; large responses get more. */
  readonly sendMs: number;
  readonly keepAliveMs: number;
}

const TIMEOUTS: ServerTimeouts = { headersMs: 10_000, requestMs: 60_000, sendMs: 30_000, keepAliveMs: 65_000 };
const MAX_HEADER_BYTES = 32 * 1024;
/** Requests in progress on one connection. Node starts every pipelined request at once. */
const MAX_PIPELINED = 64;
/** Requests in progress beyond one per connection: pipelined ones, and those whose client has disconnected. */
const MAX_EXTRA_REQUESTS = 1_024;
/** A head is held as it has arrived, by name, and as it is forwarded. */
const HEAD_COPIES = 3;
/** The objects around a header's name or value. */
const HEADER_PART_BYTES = 128;
/** A browser's head costs less than this. Such heads are not counted, because `max_connections` bounds them. */
const USUAL_HEAD_BYTES = 12 * 1024;
const EMPTY = new Uint8Array();

/** The reason of `Exchange.signal`. It is shared, because an error is expensive to create. */
const DISCONNECTED = new CodedError('HTTP_BROKEN', 'The client has disconnected.');

export function createRelayServer(limits: ServerLimits, handler: Handler, log: Logger, timeouts = TIMEOUTS): Server {
  const unsent = new UnsentResponses(limits.max_buffered_bytes, timeouts.sendMs);
  /** The number of requests in progress on each connection. They share one signal, as signals are costly to create. */
  const pipelines = new WeakMap<Socket, { size: number; readonly signal: AbortSignal }>();
  const memory = new MemoryPool(limits.max_buffered_bytes);
  const pacer = new BodyPacer();
  let inProgress = 0;

  const serve = async (request: IncomingMessage, response: ServerResponse, expectsContinue: boolean): Promise<void> => {
    const { socket } = request;
    const pipeline = pipelines.get(socket)!;
    if (pipeline.size >= MAX_PIPELINED) return void socket.destroy();
    pipeline.size++;
    inProgress++;
    const reservation = new Reservation(memory);
    const { reserve } = reservation;
    let answer: ServerReply;
    let isUploadRefused = false;
    try {
      if (inProgress > limits.max_connections + MAX_EXTRA_REQUESTS) throw tooManyRequests();
      reserve(costOfUnusualHead(request));
      if (expectsContinue) {
        if (Number(request.headers['content-length']) > limits.max_body_bytes) throw bodyTooLarge(limits);
        response.writeContinue();
      }
      const body = await readBody(request, limits, reserve);
      const turn = pacer.wait(body.length);
      if (turn !== undefined) await turn;
      answer = await handler.answer(request, body, { signal: pipeline.signal, reserve });
    } catch (error) {
      // A client that disconnects during its upload is not a server error.
      if (socket.destroyed && !request.complete) return;
      isUploadRefused = canDiscardUpload(error, request);
      answer = handler.refuse(error, request);
    } finally {
      reservation.release();
      inProgress--;
      pipeline.size--;
    }
    if (answer.stream !== undefined) return sendStream(response, answer, answer.stream, timeouts.sendMs);
    if (socket.destroyed) return;
    if (isUploadRefused) return sendDuringUpload(response, answer, limits.max_body_bytes);
    // A server that has stopped listening is draining. The last pipelined response ends the connection.
    send(response, answer, !server.listening && pipeline.size === 0);
    unsent.track(response, answer.body.length);
  };
  const listener = (expectsContinue: boolean) => (request: IncomingMessage, response: ServerResponse) => {
    serve(request, response, expectsContinue).catch((error: unknown) => {
      log.error({ err: error }, 'failed to send a response');
      response.destroy();
    });
  };

  // There is no `clientError` listener: Node's default answers 400, 408 or 431 and then destroys the socket.
  const server = createServer(
    {
      maxHeaderSize: MAX_HEADER_BYTES,
      headersTimeout: timeouts.headersMs,
      requestTimeout: timeouts.requestMs,
      keepAliveTimeout: timeouts.keepAliveMs,
      connectionsCheckingInterval: timeouts.headersMs / 10,
      noDelay: true,
      shouldUpgradeCallback: handler.isUpgrade ?? isWebSocketHandshake,
    },
    listener(false),
  );
  server.on('checkContinue', listener(true));
  server.on('connection', (socket) => {
    const controller = new AbortController();
    setMaxListeners(0, controller.signal);
    pipelines.set(socket, { size: 0, signal: controller.signal });
    socket.once('close', () => controller.abort(DISCONNECTED));
  });
  server.maxConnections = limits.max_connections;
  return server;
}

function bodyTooLarge({ max_body_bytes }: ServerLimits): CodedError {
  return new CodedError('BODY_TOO_LARGE', `The request body exceeds ${max_body_bytes} bytes.`);
}

function tooManyRequests(): CodedError {
  const message = 'Too many requests are in progress. Retry in a second.';
  return new CodedError('SERVER_FULL', message, { key: 'max_connections' });
}

function costOfUnusualHead({ url, rawHeaders }: IncomingMessage): number {
  let bytes = HEAD_COPIES * url!.length;
  for (const part of rawHeaders) bytes += HEAD_COPIES * part.length + HEADER_PART_BYTES;
  return bytes > USUAL_HEAD_BYTES ? bytes : 0;
}

/** The request's head stays in memory meanwhile, so it must be a usual one. */
function canDiscardUpload(error: unknown, request: IncomingMessage): boolean {
  return error === POOL_FULL && !isReceived(request) && costOfUnusualHead(request) === 0;
}

/**
 * Sends a refusal at once, but discards the rest of the body before it closes the connection. A close with unread data
 * resets the connection, and most clients would then report that instead of the refusal.
 */
function sendDuringUpload(response: ServerResponse, { status, headers, body }: ServerReply, maxBytes: number): void {
  response.writeHead(status, [...headers, 'content-length', String(body.length), 'connection', 'close']);
  response.write(body);
  let bytes = 0;
  response.req.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes > maxBytes) response.destroy();
  });
  response.req.once('end', () => response.end()).resume();
}

function send(response: ServerResponse, { status, headers, body }: ServerReply, isLast: boolean): void {
  // Node sends no body with these statuses. A length would make a careless client read into the next response.
  const hasNoLength = status === 204 || status === 304 || (response.req.method === 'HEAD' && body.length === 0);
  const length = hasNoLength ? [] : ['content-length', String(body.length)];
  // Do not wait for the rest of a rejected request body.
  const closing = isReceived(response.req) && !isLast ? [] : ['connection', 'close'];
  response.writeHead(status, [...headers, ...length, ...closing]);
  response.end(body);
}

function hasBody({ headers }: IncomingMessage): boolean {
  return headers['content-length'] !== undefined || headers['transfer-encoding'] !== undefined;
}

function isReceived(request: IncomingMessage): boolean {
  return request.complete || !hasBody(request);
}

/** @throws BODY_TOO_LARGE, SERVER_FULL */
function readBody(request: IncomingMessage, limits: ServerLimits, reserve: Exchange['reserve']): Promise<Uint8Array> {
  if (!hasBody(request)) return Promise.resolve(EMPTY);
  return new Promise((resolve, reject) => {
    let body: BodyBuffer | undefined = new BodyBuffer();
    let bytes = 0;
    const fail = (error: unknown): void => {
      // The listeners live as long as the request, and its memory no longer counts.
      body = undefined;
      request.pause();
      request.removeAllListeners('data');
      reject(error);
    };
    request.on('data', (chunk: Buffer) => {
      try {
        bytes += chunk.length;
        if (bytes > limits.max_body_bytes) throw bodyTooLarge(limits);
        if (bytes > limits.max_buffered_bytes) throw POOL_FULL;
        reserve(chunk.length);
        body!.add(chunk);
      } catch (error) {
        fail(error);
      }
    });
    request.once('end', () => body && resolve(body.bytes()));
    request.once('error', fail);
  });
}
