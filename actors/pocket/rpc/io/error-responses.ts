import type { Socket } from 'node:net';
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify';
import { renameToken } from '#chain/encoding/token-name.ts';
import { INTERNAL_ERROR, toErrorRecord } from '#runtime/errors.ts';
import type { RpcConfig } from '../config.ts';
import { toJson } from '../core/json.ts';
import { getHttpStatus, RPC_ERRORS } from '../errors.ts';
import type { ApiOptions } from './context.ts';
import { isEventSource, sendRetryLater } from './live/event-stream.ts';

/** Longest error text sent to a client. */
const MESSAGE_LENGTH = 500;
/** The Retry-After header, in seconds. */
const RETRY_AFTER_S = '1';
export const JSON_TYPE = 'application/json; charset=utf-8';

/** Maps Fastify's client errors to API codes. */
const FASTIFY_CODES: Readonly<Record<string, keyof typeof RPC_ERRORS>> = {
  FST_ERR_CTP_INVALID_MEDIA_TYPE: 'UNSUPPORTED_MEDIA_TYPE',
  FST_ERR_CTP_BODY_TOO_LARGE: 'BODY_TOO_LARGE',
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: 'BAD_HTTP',
  FST_ERR_CTP_EMPTY_JSON_BODY: 'BODY_NOT_JSON',
  FST_ERR_CTP_INVALID_JSON_BODY: 'BODY_NOT_JSON',
  FST_ERR_BAD_URL: 'BAD_HTTP',
  FST_ERR_MAX_PARAM_LENGTH: 'BAD_HTTP',
  FST_ERR_ASYNC_CONSTRAINT: 'BAD_HTTP',
};

/** Maps transient error codes of other actors to API codes. */
const TRANSIENT_CODES: Readonly<Record<string, keyof typeof RPC_ERRORS>> = {
  INTAKE_FULL: 'BACKPRESSURE',
  JOURNAL_FULL: 'BACKPRESSURE',
  JOURNAL_IO: 'STORAGE_UNAVAILABLE',
  DATABASE_UNREACHABLE: 'DATABASE_UNAVAILABLE',
  DATABASE_REFUSED: 'DATABASE_UNAVAILABLE',
  DATABASE_CERTIFICATE: 'DATABASE_UNAVAILABLE',
  DISK_FULL: 'DATABASE_UNAVAILABLE',
  DATABASE_POOL_MODE: 'DATABASE_UNAVAILABLE',
  DATABASE_DIVERGED: 'DATABASE_UNAVAILABLE',
  SNAPSHOT_RESTORING: 'DATABASE_UNAVAILABLE',
  CHAIN_MISSING: 'DATABASE_UNAVAILABLE',
};

/** Counts a failed request, logs it if the fault is ours, and returns the parts of its response. */
export function describeError(options: ApiOptions, route: string | undefined, error: unknown) {
  const { code, message, data } = clientError(error);
  const status = getHttpStatus(code);
  options.metrics.refused.inc({ code });
  if (status === 500) options.log.error({ err: error, route }, 'request failed');
  const retryAfter = status === 503 || status === 504 ? RETRY_AFTER_S : null;
  const details = code === 'TX_NOT_FOUND' && { searched: data?.searched };
  return {
    status,
    retryAfter,
    body: { code, message: renameToken(message.slice(0, MESSAGE_LENGTH), options.token), ...details },
  };
}

export function sendError(options: ApiOptions, reply: FastifyReply, error: unknown): FastifyReply {
  const { status, retryAfter, body } = describeError(options, reply.request.routeOptions.url, error);
  if (retryAfter !== null) reply.header('retry-after', retryAfter);
  if (retryAfter !== null && reply.request.routeOptions.config.isStreaming && isEventSource(reply.request.raw)) {
    return sendRetryLater(reply, body);
  }
  if (!reply.request.raw.complete) {
    // Closing a connection while the client is still writing resets it, and the response is lost.
    if (isWorthDraining(reply.request, options.config)) reply.removeHeader('connection');
    else reply.header('connection', 'close');
  }
  return reply.code(status).type(JSON_TYPE).serializer(toJson).send(body);
}

/** True if the rest of a rejected body has a known size and is cheap to read and discard. */
function isWorthDraining({ headers }: FastifyRequest, { max_buffered_bytes }: RpcConfig): boolean {
  const declared = Number(headers['content-length']);
  return declared <= max_buffered_bytes;
}

/** The part of an error that a client may see. Details of internal errors go only to the log. */
function clientError(error: unknown): { code: string; message: string; data?: Readonly<Record<string, unknown>> } {
  const record = toErrorRecord(error);
  if (Object.hasOwn(RPC_ERRORS, record.code) && record.code !== INTERNAL_ERROR) return record;
  const transient = TRANSIENT_CODES[record.code];
  if (transient !== undefined) return { code: transient, message: RPC_ERRORS[transient] };
  const mapped = FASTIFY_CODES[record.code];
  // Fastify's message is more specific than ours only for a bad URL.
  if (mapped !== undefined)
    return { code: mapped, message: mapped === 'BAD_HTTP' ? record.message : RPC_ERRORS[mapped] };
  // The JSON parser refuses `__proto__` keys with a plain error of status 400.
  if ((error as FastifyError).statusCode === 400) return { code: 'BODY_NOT_JSON', message: RPC_ERRORS.BODY_NOT_JSON };
  return { code: INTERNAL_ERROR, message: RPC_ERRORS.INTERNAL_ERROR };
}

/** Malformed HTTP never reaches a route, so the response is written directly to the socket. */
export function sendMalformedHttpError(error: Error & { code?: string }, socket: Socket): void {
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy();
    return;
  }
  const [status, code] =
    error.code === 'ERR_HTTP_REQUEST_TIMEOUT'
      ? (['408 Request Timeout', 'REQUEST_TIMEOUT'] as const)
      : error.code === 'HPE_HEADER_OVERFLOW'
        ? (['431 Request Header Fields Too Large', 'BAD_HTTP'] as const)
        : (['400 Bad Request', 'BAD_HTTP'] as const);
  const body = toJson({ code, message: RPC_ERRORS[code] });
  socket.end(
    `HTTP/1.1 ${status}\r\ncontent-type: ${JSON_TYPE}\r\ncontent-length: ${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
    () => socket.destroySoon(),
  );
}
