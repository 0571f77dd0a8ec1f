import { finished, type Readable } from 'node:stream';
import type { WebSocket } from 'ws';
import type { Backend } from '#actors/pocket/relay/backend/backend.ts';
import { BackendSocket } from '#actors/pocket/relay/backend/backend-socket.ts';
import { PART_FLAG, STREAM_METHOD } from '#actors/pocket/relay/wire/frames.ts';
import { ANSWER } from '#chain/relays/relay.ts';
import type { AcceptedRelay } from '../batch-handler.ts';
import type { OutboundStream, StreamInput } from './outbound-stream.ts';

/** Feeds a stream with the body of a backend's response. */
export function pipeBody(body: Readable, stream: OutboundStream): StreamInput {
  body.pause().on('data', (chunk: Buffer) => stream.push(chunk, 0));
  finished(body, (error) => stream.end({ reason: error ? 'RELAY_BACKEND_BROKEN' : 'RELAY_BACKEND_CLOSED' }));
  return body;
}

/** Feeds a stream with the messages of a backend's WebSocket, and forwards the messages of the gateway. */
export class RelayedSocket extends BackendSocket implements StreamInput {
  readonly stream: OutboundStream;
  readonly #backend: Backend;

  constructor(webSocket: WebSocket, backend: Backend, stream: OutboundStream) {
    super(webSocket, backend, {
      onMessage: (data, isBinary) => stream.push(data, PART_FLAG.ENDS_MESSAGE | (isBinary ? PART_FLAG.BINARY : 0)),
      onEnd: (end) => stream.end(end),
    });
    this.stream = stream;
    this.#backend = backend;
  }

  /** Returns the relay's answer code. A message that is rejected ends the socket, so that no later one overtakes it. */
  async forward({ request, admission }: AcceptedRelay): Promise<number> {
    const code = admission === ANSWER.SERVED ? this.#check(request.body) : admission;
    if (code !== ANSWER.SERVED) {
      this.stream.end({ reason: 'RELAY_REFUSED' });
      return code;
    }
    this.stream.keepAlive();
    const isWritten = await this.send(request.body, request.method === STREAM_METHOD.BINARY);
    return isWritten ? ANSWER.SERVED : ANSWER.BACKEND_TIMEOUT;
  }

  #check(message: Uint8Array): number {
    if (this.stream.isEnding) return ANSWER.BACKEND_DOWN;
    return this.#backend.canSend(message) ? ANSWER.SERVED : ANSWER.REQUEST_FORBIDDEN;
  }
}
