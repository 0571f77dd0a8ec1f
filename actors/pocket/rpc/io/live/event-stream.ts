import type { IncomingMessage } from 'node:http';
import type { FastifyReply } from 'fastify';
import { encodeEvent, encodeEventId } from './frames.ts';
import { isWebSocketRequest } from './upgrades.ts';

/** Tells an EventSource to reconnect one second after a disconnect. */
const RETRY_LINE = 'retry: 1000\n';

const HEADERS = {
  'content-type': 'text/event-stream; charset=utf-8',
  'cache-control': 'no-store',
  // Otherwise nginx holds events back until it has several kilobytes.
  'x-accel-buffering': 'no',
};

/** True if the client asks for server-sent events by name, as every EventSource does. */
export function isEventSource(request: IncomingMessage): boolean {
  return /\btext\/event-stream\b/i.test(request.headers.accept ?? '') && !isWebSocketRequest(request);
}

/** The last complete height that a reconnecting EventSource received; null on its first connection. */
export function lastEventHeight({ headers }: IncomingMessage): bigint | null {
  const id = headers['last-event-id'];
  return typeof id === 'string' && /^\d{1,15}$/.test(id) ? BigInt(id) : null;
}

/**
 * Sends the headers of an event stream on a hijacked reply.
 * @param resumeAfter the height to resume after if the client is disconnected before its first block, or null if the
 * client already has one
 */
export function startEventStream(reply: FastifyReply, resumeAfter: bigint | null): void {
  for (const [name, value] of Object.entries(reply.getHeaders())) {
    if (value !== undefined) reply.raw.setHeader(name, value);
  }
  reply.raw.writeHead(200, HEADERS);
  reply.raw.write(`${RETRY_LINE}${resumeAfter === null ? '\n' : encodeEventId(resumeAfter)}`);
}

/**
 * Reports a transient error to an EventSource as a stream that ends at once. The client reconnects after such a stream,
 * whereas any status other than 200 closes it permanently (HTML standard, 9.2.3).
 */
export function sendRetryLater(reply: FastifyReply, error: { code: string; message: string }): FastifyReply {
  const last = lastEventHeight(reply.request.raw);
  const id = last === null ? '' : `id: ${last}\n`;
  const end = encodeEvent('sse', { event: 'end', ...error, from: last === null ? null : last + 1n });
  return reply
    .code(200)
    .headers(HEADERS)
    .send(Buffer.concat([Buffer.from(RETRY_LINE + id), end]));
}
