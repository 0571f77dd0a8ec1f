import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import { BinaryReader } from '@bufbuild/protobuf/wire';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure, type Format } from '../encoding/canonical.ts';
import { HASH_BYTES, PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '../encoding/sizes.ts';
import { SERVICE_ID } from '../encoding/text.ts';
import {
  HttpRequestSchema,
  HttpResponseSchema,
  RelayAnswersSchema,
  RelayBatchSchema,
  RelayMetaSchema,
  RelayResultSchema,
} from '../gen/relay_pb.ts';
import { MAX_COMPUTE_UNITS } from '../pricing/price.ts';

/** Messages between gateways and servicers. One signature covers a batch of relays, and another its responses. */

export const MAX_RELAYS = 256;
export const NONCE_BYTES = 16;
/** The largest batch that a servicer can be configured to accept. */
const MAX_RELAY_BYTES = 256 * 2 ** 20;
/** Top-level fields of one message. A two-byte field decodes to a whole object, so they are counted before decoding. */
const MAX_FIELDS = 2_048;

/** The result codes of a single relay. Every code except SERVED is a rejection and is not paid. */
export const ANSWER = {
  SERVED: 0,
  REPEATED: 1,
  UNITS_TOO_LOW: 2,
  ALLOWANCE_SPENT: 3,
  BUSY: 4,
  BACKEND_DOWN: 5,
  BACKEND_TIMEOUT: 6,
  ANSWER_TOO_LARGE: 7,
  /** The method or the path is not allowed: see http-policy.ts. */
  REQUEST_FORBIDDEN: 8,
  /** The backend answered, but the answer did not fit into the servicer's memory or into its batch. */
  NO_ROOM: 9,
  /** These two are never sent as answers. They distinguish the signatures within a stream: see stream-intervals.ts. */
  STREAM_INTERVAL: 10,
  STREAM_END: 11,
} as const;

export interface RelayBatch {
  /** Chosen by the sender and echoed in the response. */
  readonly id: bigint;
  /** Address. */
  readonly application: Uint8Array;
  /** Four letters or digits. */
  readonly service: string;
  /** First height of the session. */
  readonly sessionHeight: bigint;
  /** Address. */
  readonly servicer: Uint8Array;
  /** Public key of the application or of a gateway that it has delegated to. */
  readonly signer: Uint8Array;
  readonly signature: Uint8Array;
  readonly relays: readonly Relay[];
}

interface Relay {
  readonly computeUnits: bigint;
  /** Random, NONCE_BYTES. */
  readonly nonce: Uint8Array;
  /** An encoded HttpRequest. */
  readonly payload: Uint8Array;
}

export interface RelayAnswers {
  readonly id: bigint;
  readonly signature: Uint8Array;
  readonly answers: readonly Answer[];
  /** Set if the whole batch is rejected: the error code, a colon and a message. */
  readonly error: string;
}

interface Answer {
  /** The relay's position in its batch. */
  readonly index: number;
  /** One of ANSWER. */
  readonly code: number;
  /** An encoded HttpResponse; empty for a refusal. */
  readonly payload: Uint8Array;
}

export interface HttpHeader {
  readonly name: string;
  readonly value: string;
}

export interface HttpRequest {
  readonly method: string;
  /** Relative to the service's root. Includes the query. */
  readonly path: string;
  readonly headers: readonly HttpHeader[];
  readonly body: Uint8Array;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: readonly HttpHeader[];
  readonly body: Uint8Array;
}

/** The fields of a relay that the batch's signature covers. */
export interface RelayMeta {
  readonly sessionId: Uint8Array;
  /** Address. */
  readonly servicer: Uint8Array;
  /** Public key. */
  readonly signer: Uint8Array;
  readonly computeUnits: bigint;
  /** SHA-256 of the relay's payload. */
  readonly payloadHash: Uint8Array;
  readonly nonce: Uint8Array;
}

/** The fields of a response that the servicer's signature covers. */
export interface RelayResult {
  /** SHA-256 of the canonical RelayMeta. */
  readonly requestHash: Uint8Array;
  readonly code: number;
  /** SHA-256 of the answer's payload. */
  readonly payloadHash: Uint8Array;
}

const BATCH = defineFormat(RelayBatchSchema, 'batch of relays', 'RELAY', MAX_RELAY_BYTES);
const ANSWERS = defineFormat(RelayAnswersSchema, 'batch of answers', 'RELAY', MAX_RELAY_BYTES);
const REQUEST = defineFormat(HttpRequestSchema, 'request in a relay', 'RELAY', MAX_RELAY_BYTES);
const RESPONSE = defineFormat(HttpResponseSchema, 'response in a relay', 'RELAY', MAX_RELAY_BYTES);
const META = defineFormat(RelayMetaSchema, 'signed relay', 'RELAY', 256);
const RESULT = defineFormat(RelayResultSchema, 'signed answer', 'RELAY', 128);

const METHOD = /^[A-Z]{1,16}$/;
const PATH = /^\/[!-~]*$/;
const HEADER_NAME = /^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,128}$/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what must not be there
const HEADER_VALUE = /^[^\u0000-\u0008\u000a-\u001f\u007f\u0100-\uffff]*$/;

export function encodeRelayBatch(batch: RelayBatch): Uint8Array {
  return encodeCanonical(RelayBatchSchema, batch as MessageShape<typeof RelayBatchSchema>);
}

/** Reads a batch, with views into the bytes. @throws RELAY_MALFORMED, RELAY_NOT_CANONICAL, RELAY_TOO_LARGE */
export function decodeRelayBatch(bytes: Uint8Array): RelayBatch {
  const batch = decodeInPlace(BATCH, bytes);
  const { application, servicer, signer, signature, relays } = batch;
  ensureLength('application', application, ADDRESS_BYTES);
  ensure(SERVICE_ID.test(batch.service), 'RELAY', 'service', 'must be four letters or digits');
  ensureLength('servicer', servicer, ADDRESS_BYTES);
  ensureLength('signer', signer, PUBLIC_KEY_BYTES);
  ensureLength('signature', signature, SIGNATURE_BYTES);
  ensure(relays.length >= 1 && relays.length <= MAX_RELAYS, 'RELAY', 'relays', `must be 1 to ${MAX_RELAYS}`);
  for (const { computeUnits, nonce } of relays) {
    ensureUnits(computeUnits);
    ensureLength('nonce', nonce, NONCE_BYTES);
  }
  return batch;
}

export function encodeRelayAnswers(answers: RelayAnswers): Uint8Array {
  return encodeCanonical(RelayAnswersSchema, answers as MessageShape<typeof RelayAnswersSchema>);
}

/**
 * Decodes responses, with views into the bytes. The caller checks that they match its relays.
 * @throws RELAY_MALFORMED, RELAY_NOT_CANONICAL, RELAY_TOO_LARGE
 */
export function decodeRelayAnswers(bytes: Uint8Array): RelayAnswers {
  const answers = decodeInPlace(ANSWERS, bytes);
  if (answers.error !== '') return answers;
  ensureLength('signature', answers.signature, SIGNATURE_BYTES);
  const count = answers.answers.length;
  ensure(count >= 1 && count <= MAX_RELAYS, 'RELAY', 'answers', `must be 1 to ${MAX_RELAYS}`);
  return answers;
}

export function encodeHttpRequest(request: HttpRequest): Uint8Array {
  return encodeCanonical(HttpRequestSchema, request as MessageShape<typeof HttpRequestSchema>);
}

/**
 * Checks the syntax only, which rules out request splitting. http-policy.ts decides what is forwarded.
 * @throws RELAY_MALFORMED, RELAY_NOT_CANONICAL
 */
export function decodeHttpRequest(bytes: Uint8Array): HttpRequest {
  const request = decodeInPlace(REQUEST, bytes);
  ensureRequestHead(request);
  return request;
}

/** The checks of `decodeHttpRequest`. @throws RELAY_MALFORMED */
export function ensureRequestHead({ method, path, headers }: Omit<HttpRequest, 'body'>): void {
  ensure(METHOD.test(method), 'RELAY', 'method', 'must be 1 to 16 capital letters');
  ensure(PATH.test(path), 'RELAY', 'path', 'must begin with / and be printable ASCII without spaces');
  // The method, the path and the body are fields too.
  ensure(headers.length <= MAX_FIELDS - 3, 'RELAY', 'headers', 'there are too many');
  ensureHeaders(headers);
}

export function encodeHttpResponse(response: HttpResponse): Uint8Array {
  return encodeCanonical(HttpResponseSchema, response as MessageShape<typeof HttpResponseSchema>);
}

/** @throws RELAY_MALFORMED, RELAY_NOT_CANONICAL */
export function decodeHttpResponse(bytes: Uint8Array): HttpResponse {
  const response = decodeInPlace(RESPONSE, bytes);
  ensure(response.status >= 200 && response.status <= 999, 'RELAY', 'status', 'must be 200 to 999');
  ensureHeaders(response.headers);
  return response;
}

export function encodeRelayMeta(meta: RelayMeta): Uint8Array {
  return encodeCanonical(RelayMetaSchema, meta);
}

/** @throws RELAY_MALFORMED, RELAY_NOT_CANONICAL, RELAY_TOO_LARGE */
export function decodeRelayMeta(bytes: Uint8Array): RelayMeta {
  const meta = decodeCanonical(META, bytes);
  ensureLength('session_id', meta.sessionId, HASH_BYTES);
  ensureLength('servicer', meta.servicer, ADDRESS_BYTES);
  ensureLength('signer', meta.signer, PUBLIC_KEY_BYTES);
  ensureUnits(meta.computeUnits);
  ensureLength('payload_hash', meta.payloadHash, HASH_BYTES);
  ensureLength('nonce', meta.nonce, NONCE_BYTES);
  return meta;
}

export function encodeRelayResult(result: RelayResult): Uint8Array {
  return encodeCanonical(RelayResultSchema, result);
}

/** @throws RELAY_MALFORMED, RELAY_NOT_CANONICAL, RELAY_TOO_LARGE */
export function decodeRelayResult(bytes: Uint8Array): RelayResult {
  const result = decodeCanonical(RESULT, bytes);
  ensureLength('request_hash', result.requestHash, HASH_BYTES);
  ensureLength('payload_hash', result.payloadHash, HASH_BYTES);
  return result;
}

/** Decodes a message that has a repeated field. The result has views into `bytes`. */
function decodeInPlace<D extends DescMessage>(format: Format<D>, bytes: Uint8Array): MessageShape<D> {
  ensure(hasFewFields(bytes), 'RELAY', format.name, `must be protobuf with at most ${MAX_FIELDS} fields`);
  return decodeCanonical(format, bytes, true);
}

function hasFewFields(bytes: Uint8Array): boolean {
  if (bytes.length <= 2 * MAX_FIELDS) return true;
  const reader = new BinaryReader(bytes);
  try {
    for (let fields = 0; fields < MAX_FIELDS && reader.pos < reader.len; fields++) {
      const [number, wireType] = reader.tag();
      reader.skip(wireType, number);
    }
  } catch {
    return false;
  }
  return reader.pos === reader.len;
}

function ensureLength(field: string, bytes: Uint8Array, length: number): void {
  ensure(bytes.length === length, 'RELAY', field, `must be ${length} bytes`);
}

function ensureUnits(units: bigint): void {
  ensure(units >= 1n && units <= MAX_COMPUTE_UNITS, 'RELAY', 'compute_units', `must be 1 to ${MAX_COMPUTE_UNITS}`);
}

function ensureHeaders(headers: readonly HttpHeader[]): void {
  for (const { name, value } of headers) {
    ensure(HEADER_NAME.test(name), 'RELAY', 'headers', 'a header name contains invalid characters');
    ensure(HEADER_VALUE.test(value), 'RELAY', 'headers', 'a header value contains invalid characters');
  }
}
