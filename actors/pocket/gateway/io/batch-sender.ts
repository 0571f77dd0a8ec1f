import { CodedError, toErrorRecord } from '../../../../runtime/errors.ts';
import { HttpClient } from '../../../../runtime/http/client.ts';
import type { AddressGuard } from '../../../../runtime/http/guarded-connector.ts';
import type { Random } from '../../../../runtime/random.ts';
import { hashMany } from '../../../../wasm/hash/hash-many.ts';
import { signBatch, verifyBatch } from '../../chain/relays/batch-signature.ts';
import {
  ANSWER,
  decodeHttpResponse,
  decodeRelayAnswers,
  encodeRelayBatch,
  encodeRelayMeta,
  encodeRelayResult,
  type HttpRequest,
  MAX_RELAYS,
  NONCE_BYTES,
} from '../../chain/relays/relay.ts';
import type { SessionServicer } from '../../node-api/session-api.ts';
import { SERVICER_ERRORS } from '../../servicer/protocol.ts';
import type { GatewayConfig } from '../config.ts';
import { toClientResponse } from '../core/client-response.ts';
import { parseServiceUrl } from '../core/service-url.ts';
import type { RelayFailure, RelayOutcome, RelaySocket, Route, SendOptions } from '../transport/types.ts';

const HASH_BYTES = 32;
/** The most servicers with a connection pool. Beyond that, the least recently used pool is closed. */
const MAX_ORIGINS = 2_000;
const CONNECTIONS = 64;
/** A batch is sent before it exceeds this size, which is well below the servicers' default limit. */
const MAX_BATCH_BYTES = 4 * 2 ** 20;

export type { RelayOutcome, Route } from '../transport/types.ts';

interface Waiting {
  readonly payload: Uint8Array;
  readonly units: bigint;
  readonly done: (outcome: RelayOutcome) => void;
}
interface Batch {
  readonly route: Route;
  readonly relays: Waiting[];
  bytes: number;
}

/** Codes of single relays that guarantee that the backend did not execute the request. */
const NOT_DONE: ReadonlySet<number> = new Set([
  ...[ANSWER.REPEATED, ANSWER.UNITS_TOO_LOW, ANSWER.ALLOWANCE_SPENT, ANSWER.BUSY, ANSWER.BACKEND_DOWN],
  ANSWER.REQUEST_FORBIDDEN,
]);
/** Failures that happen before the batch is sent. */
const NOT_SENT: ReadonlySet<string> = new Set(['HTTP_UNREACHABLE', 'HTTP_ADDRESS_BLOCKED']);
const INVALID_RESPONSE: RelayOutcome = { reason: 'RELAY_ANSWER_INVALID', mayBeDone: true };
const NAMES = Object.fromEntries(Object.entries(ANSWER).map(([name, code]) => [code, `RELAY_${name}`]));

/** Batches and signs relays for each servicer, sends them, and verifies the responses. */
export class BatchSender {
  readonly #config: GatewayConfig;
  readonly #random: Random;
  readonly #guard: AddressGuard;
  readonly #origins = new Map<string, HttpClient>();
  readonly #batches = new Map<string, Batch>();
  #id = 0n;

  constructor(config: GatewayConfig, random: Random, guard: AddressGuard) {
    this.#config = config;
    this.#random = random;
    this.#guard = guard;
  }

  /** Never rejects: failures are returned as outcomes. @param payload an encoded HttpRequest */
  send(route: Route, payload: Uint8Array, units: bigint, options?: SendOptions): Promise<RelayOutcome> {
    const { timeoutMs = this.#config.try_timeout_ms, signal } = options ?? {};
    if (signal?.aborted) return Promise.resolve({ reason: 'RELAY_CANCELLED', mayBeDone: false });
    return new Promise((resolve) => {
      const done = (outcome: RelayOutcome): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', cancel);
        resolve(outcome);
      };
      const cancel = (): void => done({ reason: 'RELAY_CANCELLED', mayBeDone: true });
      const timer = setTimeout(() => done({ reason: 'HTTP_TIMEOUT', mayBeDone: true }), timeoutMs);
      signal?.addEventListener('abort', cancel);
      void this.#enqueue(route, payload, units).then(done);
    });
  }

  /** Opens a WebSocket to the servicer's backend. A POST request cannot carry one. */
  async openSocket(
    _route: Route,
    _request: Pick<HttpRequest, 'path' | 'headers'>,
    _options: SendOptions & { readonly units?: bigint },
  ): Promise<{ socket: RelaySocket } | RelayFailure> {
    return { reason: 'RELAY_STREAMS_UNSUPPORTED', mayBeDone: false };
  }

  #enqueue(route: Route, payload: Uint8Array, units: bigint): Promise<RelayOutcome> {
    const { session, servicer } = route;
    const name = Buffer.concat([session.session_id, servicer.address]).toString('latin1');
    return new Promise((done) => {
      let batch = this.#batches.get(name);
      const isFull = batch !== undefined && batch.bytes + payload.length > MAX_BATCH_BYTES;
      if (isFull) this.#flush(name);
      if (batch === undefined || isFull) {
        batch = { route, relays: [], bytes: 0 };
        this.#batches.set(name, batch);
        const own = batch;
        setTimeout(() => this.#batches.get(name) === own && this.#flush(name), this.#config.batch_wait_ms);
      }
      batch.relays.push({ payload, units, done });
      batch.bytes += payload.length;
      if (batch.relays.length === MAX_RELAYS) this.#flush(name);
    });
  }

  async close(): Promise<void> {
    await Promise.all([...this.#origins.values()].map((one) => one.close()));
  }

  #flush(name: string): void {
    const batch = this.#batches.get(name)!;
    this.#batches.delete(name);
    void this.#exchange(batch).then(
      (outcomes) => {
        for (const [i, { done }] of batch.relays.entries()) done(outcomes[i]!);
      },
      (error: unknown) => {
        const { code, data } = toErrorRecord(error);
        const mayBeDone = data.mayBeDone !== false && !NOT_SENT.has(code);
        for (const { done } of batch.relays) done({ reason: code, mayBeDone });
      },
    );
  }

  async #exchange({ route, relays }: Batch): Promise<RelayOutcome[]> {
    const { session, service, servicer, signer } = route;
    const id = ++this.#id;
    const nonces = relays.map(() => this.#random.bytes(NONCE_BYTES));
    const hashes = hashMany(
      'sha256',
      relays.map(({ payload }) => payload),
    );
    const metas = relays.map(({ units }, i) =>
      encodeRelayMeta({
        ...{ sessionId: session.session_id, servicer: servicer.address, signer: signer.publicKey },
        ...{ computeUnits: units, payloadHash: digestAt(hashes, i), nonce: nonces[i]! },
      }),
    );
    const { signature } = signBatch('request', signer.seed, metas);
    const body = encodeRelayBatch({
      ...{ id, application: session.application.address, service, sessionHeight: session.session_height },
      ...{ servicer: servicer.address, signer: signer.publicKey, signature },
      relays: relays.map(({ payload, units }, i) => ({ computeUnits: units, nonce: nonces[i]!, payload })),
    });
    const answer = await this.#origin(servicer.service_url).call({
      ...{ method: 'POST', path: '/v1/relays', headers: ['content-type', 'application/x-protobuf'], body },
      timeoutMs: this.#config.try_timeout_ms,
    });
    return outcomesOf(answer.body, { id, metas, servicer });
  }

  #origin(serviceUrl: string): HttpClient {
    const origin = this.#origins.get(serviceUrl) ?? this.#createOrigin(serviceUrl);
    this.#origins.delete(serviceUrl);
    this.#origins.set(serviceUrl, origin);
    const [oldest] = this.#origins;
    if (this.#origins.size > MAX_ORIGINS && oldest !== undefined) {
      this.#origins.delete(oldest[0]);
      void oldest[1].close();
    }
    return origin;
  }

  #createOrigin(serviceUrl: string): HttpClient {
    const url = parseServiceUrl(serviceUrl);
    if (url === null) throw new CodedError('HTTP_UNREACHABLE', 'The staked service URL is not a valid URL.');
    return new HttpClient(url.href, {
      connections: CONNECTIONS,
      maxBytes: this.#config.max_answer_bytes,
      guard: this.#guard,
    });
  }
}

/** Returns the outcomes in the order of the relays. @throws RELAY_* if the whole response is invalid */
function outcomesOf(
  body: Uint8Array,
  { id, metas, servicer }: { id: bigint; metas: readonly Uint8Array[]; servicer: SessionServicer },
): RelayOutcome[] {
  const { answers, signature, error, id: answered } = decodeRelayAnswers(body);
  if (error !== '') throw refused(error);
  const places = new Set(answers.map(({ index }) => index));
  const isWhole = answers.length === metas.length && places.size === metas.length;
  if (answered !== id || !isWhole || answers.some(({ index }) => index >= metas.length))
    throw invalid('it belongs to other relays');
  const requests = hashMany('sha256', metas);
  const payloads = hashMany(
    'sha256',
    answers.map(({ payload }) => payload),
  );
  const results = answers.map(({ index, code }, i) =>
    encodeRelayResult({ requestHash: digestAt(requests, index), code, payloadHash: digestAt(payloads, i) }),
  );
  if (!verifyBatch('response', servicer.public_key, results, signature)) throw invalid('its signature is invalid');
  const outcomes: RelayOutcome[] = [];
  for (const { index, code, payload } of answers) {
    outcomes[index] =
      code === ANSWER.SERVED
        ? responseIn(payload)
        : { reason: NAMES[code] ?? 'RELAY_REFUSED', mayBeDone: !NOT_DONE.has(code) };
  }
  return outcomes;
}

/** An invalid response fails its own relay only, not the rest of the batch. */
function responseIn(payload: Uint8Array): RelayOutcome {
  try {
    const response = toClientResponse(decodeHttpResponse(payload));
    return response === null ? INVALID_RESPONSE : { response };
  } catch {
    return INVALID_RESPONSE;
  }
}

/** The servicer rejected the batch. Only known codes are kept, because they become metric labels. */
function refused(error: string): CodedError {
  const [text = ''] = error.split(':', 1);
  const code = Object.hasOwn(SERVICER_ERRORS, text) ? text : 'RELAY_REFUSED';
  // All other errors are detected before any relay is served.
  const mayBeDone = code === 'RELAY_NOT_RECORDED' || code === 'RELAY_REFUSED';
  return new CodedError(code, error.slice(0, 300), { mayBeDone });
}

function invalid(problem: string): CodedError {
  return new CodedError('RELAY_ANSWER_INVALID', `The servicer's response was rejected: ${problem}.`);
}

function digestAt(digests: Uint8Array, index: number): Uint8Array {
  return digests.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES);
}
