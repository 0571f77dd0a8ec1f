import type { IncomingMessage } from 'node:http';
import type { WebSocket } from 'ws';
import type { HttpCallResult } from '#runtime/io/http/client.ts';

/** With its headers, a refusal must fit into one part of a frame. */
const MAX_REFUSAL_BYTES = 8 * 1024;
const NOTHING = new Uint8Array();

export interface Handshake {
  /** If the backend has accepted, the status is 200, because a relay's response cannot have 101. */
  readonly response: HttpCallResult;
  /** Undefined if the backend has refused. It is paused, so that no message is lost before the caller listens. */
  readonly socket?: WebSocket;
}

/** Waits for the backend's response to a WebSocket handshake. Rejects if there is none. */
export function awaitHandshake(socket: WebSocket): Promise<Handshake> {
  return new Promise((resolve, reject) => {
    socket.on('error', reject);
    socket.once('upgrade', ({ headers }) => {
      socket.once('open', () => {
        socket.pause();
        resolve({ socket, response: { status: 200, headers, body: NOTHING } });
      });
    });
    socket.once('unexpected-response', (_request, refusal) => {
      void readRefusal(refusal)
        .catch(() => NOTHING)
        .then((body) => {
          resolve({ response: { status: refusal.statusCode!, headers: refusal.headers, body } });
          socket.terminate();
        });
    });
  });
}

/** A body that is cut or compressed could not be masked, so it is left out. */
async function readRefusal(refusal: IncomingMessage): Promise<Uint8Array> {
  if (refusal.statusCode! < 300 || refusal.headers['content-encoding'] !== undefined) return NOTHING;
  let body = Buffer.alloc(0);
  for await (const chunk of refusal) {
    body = Buffer.concat([body, chunk]);
    if (body.length > MAX_REFUSAL_BYTES) return NOTHING;
  }
  return body;
}
