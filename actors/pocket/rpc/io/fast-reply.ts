import type { ServerResponse } from 'node:http';
import type { PositionHeaders } from '../core/node-position.ts';
import type { ApiOptions } from './context.ts';
import { addCorsHeaders } from './cors.ts';
import { describeError, JSON_TYPE } from './error-responses.ts';
import type { JsonReply } from './register.ts';
import type { RequestGate } from './request-gate.ts';

export interface ReplyOptions extends ApiOptions {
  readonly gate: RequestGate;
}

/** The position's headers, also as names and values in turn. They change only with the height. */
let latest: { named: PositionHeaders; list: string[] } = { named: {}, list: [] };

/** Writes the response that Fastify would. Create it before anything is read, because it notes the node's height. */
export class FastReply implements JsonReply {
  readonly raw: ServerResponse;
  readonly path: string;
  readonly #options: ReplyOptions;
  readonly #arrival: PositionHeaders;

  constructor(options: ReplyOptions, path: string, response: ServerResponse) {
    this.raw = response;
    this.path = path;
    this.#options = options;
    this.#arrival = options.position.headers();
  }

  send(json: string, position = this.#arrival): void {
    this.#write(200, position, json);
  }

  fail(error: unknown): void {
    const { status, body, retryAfter } = describeError(this.#options, this.path, error);
    this.#write(status, { ...this.#arrival, ...(retryAfter && { 'retry-after': retryAfter }) }, JSON.stringify(body));
  }

  #write(status: number, named: Readonly<Record<string, string>>, json: string): void {
    const { config, gate } = this.#options;
    const bytes = Buffer.byteLength(json);
    if (named !== latest.named) latest = { named, list: Object.entries(named).flat() };
    const headers = ['content-type', JSON_TYPE, 'content-length', `${bytes}`, ...latest.list];
    addCorsHeaders(headers, config.cors_origins, this.raw.req);
    if (gate.isStopping) headers.push('connection', 'close');
    // ASCII needs no encoding.
    this.raw.writeHead(status, headers).end(json, bytes === json.length ? 'latin1' : 'utf8');
  }
}
