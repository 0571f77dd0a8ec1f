import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { afterIo } from '#runtime/clock.ts';
import { sendMalformedHttpError } from './error-responses.ts';

const LATEST = Symbol('latest request');
type ServedSocket = Socket & { [LATEST]?: IncomingMessage };

/**
 * Answers requests that are malformed or late. After a pause of this thread, Node.js runs its timers before it reads
 * the sockets, so it also reports requests as late that arrived in time. Those are served.
 */
export class RequestTimeouts {
  readonly onRequest = (request: IncomingMessage): void => {
    (request.socket as ServedSocket)[LATEST] = request;
  };

  readonly onClientError = (error: Error & { code?: string }, socket: Socket): void => {
    if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT') this.#refuseUnlessArrived(error, socket);
    else sendMalformedHttpError(error, socket);
  };

  #refuseUnlessArrived(error: Error, socket: Socket): void {
    const earlier = this.#completeRequest(socket);
    afterIo(() => {
      const request = this.#completeRequest(socket);
      if (request !== undefined && request !== earlier) return;
      sendMalformedHttpError(error, socket);
      // The rest of the request must not be read and executed after its refusal.
      socket.destroy();
    });
  }

  #completeRequest(socket: ServedSocket): IncomingMessage | undefined {
    const request = socket[LATEST];
    return request?.complete ? request : undefined;
  }
}
