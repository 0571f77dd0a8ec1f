import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { BYTE_HEADER } from '#actors/pocket/relay/wire/http-policy.ts';
import type { HttpHeader, HttpResponse } from '#chain/relays/relay.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { decodeBody } from '#runtime/io/http/content-coding.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import { gatewayError } from '../errors.ts';
import type { RelayOutcome, RelaySuccess } from '../transport/types.ts';

/** A smaller body fits into one packet anyway. */
const MIN_COMPRESSED_BYTES = 1_024;
const COMPRESSIBLE_TYPE = /^text\/|json|xml|javascript/i;
const gzipAsync = promisify(gzip);

/** Decompresses bodies one at a time, so that many small ones cannot inflate in memory together. */
export class Decompressor {
  readonly #queue = new SerialQueue();

  /** @throws GATEWAY_BODY_TOO_LARGE, GATEWAY_ENCODING_UNSUPPORTED, GATEWAY_REQUEST_INVALID */
  async request(contentEncoding: string, body: Uint8Array, maxBytes: number): Promise<Uint8Array> {
    try {
      return await this.#decode(contentEncoding, body, maxBytes);
    } catch (error) {
      const { code, data } = toErrorRecord(error);
      if (code === 'HTTP_TOO_LARGE') throw gatewayError('GATEWAY_BODY_TOO_LARGE');
      if (data.cause === 'ENCODING_UNSUPPORTED') throw gatewayError('GATEWAY_ENCODING_UNSUPPORTED');
      throw new CodedError('GATEWAY_REQUEST_INVALID', 'The request body does not match its content-encoding.');
    }
  }

  /** A backend may compress unasked, and a servicer may pass that on. The response must be validated all the same. */
  outcome(outcome: RelayOutcome, maxBytes: number): RelayOutcome | Promise<RelayOutcome> {
    if ('reason' in outcome || outcome.response.body.length === 0) return outcome;
    const coding = findHeader(outcome.response.headers, 'content-encoding');
    return coding === '' ? outcome : this.#decodeOutcome(outcome, coding, maxBytes);
  }

  async #decodeOutcome(outcome: RelaySuccess, coding: string, maxBytes: number): Promise<RelayOutcome> {
    const { status, headers, body } = outcome.response;
    try {
      return {
        ...outcome,
        response: { status, headers: forOtherBytes(headers), body: await this.#decode(coding, body, maxBytes) },
      };
    } catch (error) {
      const isTooLarge = toErrorRecord(error).code === 'HTTP_TOO_LARGE';
      return { reason: isTooLarge ? 'RELAY_ANSWER_TOO_LARGE' : 'RELAY_ANSWER_INVALID', mayBeDone: true };
    }
  }

  #decode(coding: string, body: Uint8Array, maxBytes: number): Promise<Uint8Array> {
    return this.#queue.run(() => decodeBody(coding, body, maxBytes));
  }
}

/** Compresses a response with gzip if that is worthwhile and the client accepts it. */
export function compressResponse(response: HttpResponse, acceptEncoding = ''): HttpResponse | Promise<HttpResponse> {
  const { status, headers, body } = response;
  // A range refers to the uncompressed bytes.
  if (body.length < MIN_COMPRESSED_BYTES || status === 206) return response;
  if (!COMPRESSIBLE_TYPE.test(findHeader(headers, 'content-type'))) return response;
  if (/no-transform/i.test(findHeader(headers, 'cache-control'))) return response;
  const vary = { name: 'vary', value: 'accept-encoding' };
  if (!acceptsGzip(acceptEncoding)) return { status, headers: [...headers, vary], body };
  const coding = { name: 'content-encoding', value: 'gzip' };
  // Higher levels gain little on JSON and cost several times the CPU time.
  return gzipAsync(body, { level: 1 }).then((zipped) => ({
    status,
    headers: [...forOtherBytes(headers), vary, coding],
    body: zipped,
  }));
}

function acceptsGzip(acceptEncoding: string): boolean {
  const entries = acceptEncoding.toLowerCase().replace(/\s/g, '').split(',');
  const entry = entries.find((one) => /^(?:x-)?gzip(?:;|$)/.test(one)) ?? entries.find((one) => one.startsWith('*'));
  return entry !== undefined && !/;q=0(?:\.0*)?$/.test(entry);
}

/** Joins the values of a repeated header. @param name in lower case */
function findHeader(headers: readonly HttpHeader[], name: string): string {
  let joined: string | undefined;
  for (const header of headers) {
    if (header.name.length !== name.length || header.name.toLowerCase() !== name) continue;
    joined = joined === undefined ? header.value : `${joined},${header.value}`;
  }
  return joined ?? '';
}

/** The headers for the same content in another coding. */
function forOtherBytes(headers: readonly HttpHeader[]): HttpHeader[] {
  return headers
    .filter(({ name }) => !BYTE_HEADER.test(name))
    .map(({ name, value }) => ({ name, value: name.toLowerCase() === 'etag' ? value.replace(/^"/, 'W/"') : value }));
}
