import type { Readable } from 'node:stream';
import type { HttpHeader, HttpRequest, HttpResponse } from '#chain/relays/relay.ts';
import { mapBody } from '#runtime/io/http/body-stream.ts';
import type { HttpCallResult } from '#runtime/io/http/client.ts';
import { findSecrets } from '#runtime/io/http/upstream/backend-secrets.ts';
import type { BackendUrl } from '#runtime/io/http/upstream/backend-url.ts';
import { Redactor } from '#runtime/io/http/upstream/redactor.ts';
import { ResponseMasks } from '#runtime/io/http/upstream/response-masks.ts';
import { BYTE_HEADER, filterResponseHeaders, LINK_HEADER, rewriteLinks } from '../wire/http-policy.ts';
import { splitBatch } from '../wire/json-rpc.ts';
import type { BackendConfig } from './config.ts';

const EMPTY = new Uint8Array();

/** Turns a backend's response into one for the client, without the backend's address and credentials. */
export class ResponseFilter {
  readonly #url: BackendUrl;
  readonly #masks: ResponseMasks;
  readonly #credentials: Redactor;
  /** The calls of a joined request have the same path, and their results share one object of headers. */
  #last: { readonly received: HttpCallResult['headers']; readonly headers: HttpHeader[] } | undefined;

  constructor({ url, ws_url, headers, mask_results }: BackendConfig, backendUrl: BackendUrl) {
    const secrets = findSecrets([url, ws_url || url], headers);
    this.#url = backendUrl;
    this.#masks = new ResponseMasks(secrets, splitBatch, mask_results);
    this.#credentials = new Redactor([...secrets.credentials, ...secrets.shortCredentials]);
  }

  response(request: Omit<HttpRequest, 'headers'>, result: HttpCallResult): HttpResponse {
    const { method, path } = request;
    const { status } = result;
    const hasNoBody = method === 'HEAD' || status === 204 || status === 304;
    const body = hasNoBody ? EMPTY : this.#masks.body(status, result.body, request.body);
    const isDecoded = result.headers['content-encoding'] !== undefined;
    const isChanged = isDecoded || (!hasNoBody && body !== result.body);
    const isPlain = !isChanged && !hasNoBody;
    if (isPlain && this.#last?.received === result.headers) return { status, headers: this.#last.headers, body };
    const headers: HttpHeader[] = [];
    for (const { name, value } of filterResponseHeaders(toHeaderList(result.headers))) {
      if ((isChanged && BYTE_HEADER.test(name)) || this.#masks.hidesHeader(name)) continue;
      const rewritten =
        isChanged && name === 'etag' ? value.replace(/^"/, 'W/"') : this.#rewriteLinks(name, value, path);
      if (rewritten !== null) headers.push({ name, value: this.#masks.strict.text(rewritten) });
    }
    // Here the length is that of the resource, so the gateway cannot derive it from the body.
    const length = result.headers['content-length'];
    if (hasNoBody && status !== 204 && !isDecoded && typeof length === 'string')
      headers.push({ name: 'content-length', value: length });
    if (isPlain) this.#last = { received: result.headers, headers };
    return { status, headers, body };
  }

  /** The response to a WebSocket handshake. The subprotocol is one that the client has offered, and is not masked. */
  handshake(path: string, result: HttpCallResult, protocol = ''): HttpResponse {
    const response = this.response({ method: 'GET', path, body: EMPTY }, result);
    const headers = response.headers.filter(({ name }) => !name.startsWith('sec-websocket-'));
    if (protocol !== '') headers.push({ name: 'sec-websocket-protocol', value: protocol });
    return { ...response, headers };
  }

  /** Destroying the result destroys the source. */
  stream(source: Readable): Readable {
    return mapBody(source, this.#masks.stream());
  }

  message(message: Uint8Array, isError: boolean): Uint8Array {
    return isError ? this.#masks.strict.bytes(message) : this.#masks.body(200, message);
  }

  /** The operator's log may contain the backend's address, but not its credentials. */
  logText(text: string): string {
    return this.#credentials.text(text);
  }

  #rewriteLinks(name: string, value: string, path: string): string | null {
    return LINK_HEADER.test(name) ? rewriteLinks(name, value, (link) => this.#url.toClientLink(link, path)) : value;
  }
}

function toHeaderList(headers: HttpCallResult['headers']): HttpHeader[] {
  const list: HttpHeader[] = [];
  for (const name in headers) {
    const value = headers[name];
    if (value === undefined) continue;
    if (typeof value === 'string') list.push({ name, value });
    else for (const one of value) list.push({ name, value: one });
  }
  return list;
}
