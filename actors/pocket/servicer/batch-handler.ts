import type { IncomingMessage } from 'node:http';
import type { Logger } from 'pino';
import type { Peer } from '../../../runtime/actor/actor.ts';
import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import type { ServerReply } from '../../../runtime/http/server.ts';
import { hashMany } from '../../../wasm/hash/hash-many.ts';
import { toHex } from '../chain/encoding/hex.ts';
import { leafSignature, type SignedBatch, signBatch, unverifiedBatch } from '../chain/relays/batch-signature.ts';
import { encodeCountedRelay } from '../chain/relays/counted-relay.ts';
import { countComputeUnits } from '../chain/relays/price.ts';
import {
  ANSWER,
  decodeHttpRequest,
  decodeRelayBatch,
  encodeRelayAnswers,
  encodeRelayMeta,
  encodeRelayResult,
  type HttpRequest,
  type RelayBatch,
} from '../chain/relays/relay.ts';
import type { MinerProtocol } from '../miner/protocol.ts';
import { RecentRequests } from './core/recent-requests.ts';
import { createServicerError, type ServedSession } from './core/served-session.ts';
import { SERVICER_ERRORS, toServicerHttpStatus } from './errors.ts';
import type { Backend, BackendOutcome } from './io/backend.ts';
import type { SessionCache } from './io/session-cache.ts';
import type { ServicerMetrics } from './metrics.ts';
import { SignatureBatcher } from './signature-batcher.ts';

const HASH_BYTES = 32;
const PROTOBUF = ['content-type', 'application/x-protobuf'];
const NOTHING = new Uint8Array();

/** Maps error codes of lower layers to the servicer's. */
const CODES: Readonly<Record<string, keyof typeof SERVICER_ERRORS>> = {
  BODY_TOO_LARGE: 'RELAY_TOO_LARGE',
  RELAY_NOT_CANONICAL: 'RELAY_MALFORMED',
  SERVER_FULL: 'RELAY_SERVER_FULL',
};

export interface BatchHandlerOptions {
  /** Key seeds, by hex address. */
  readonly keys: ReadonlyMap<string, Uint8Array>;
  /** By service ID. */
  readonly backends: ReadonlyMap<string, Backend>;
  readonly sessions: SessionCache;
  readonly miner: Peer<MinerProtocol>;
  readonly metrics: ServicerMetrics;
  readonly log: Logger;
}

/** Processes a batch of relays: checks it (cheapest checks first), calls the backend, signs, records and responds. */
export class BatchHandler {
  readonly #parts: BatchHandlerOptions;
  readonly #recent = new RecentRequests();
  readonly #signatures = new SignatureBatcher();

  constructor(parts: BatchHandlerOptions) {
    this.#parts = parts;
  }

  async answer({ method, url }: IncomingMessage, body: Uint8Array): Promise<ServerReply> {
    if (method === 'GET' && url === '/v1/health') return this.#health();
    if (method !== 'POST' || url !== '/v1/relays') throw createServicerError('RELAY_ROUTE_UNKNOWN');
    const batch = decodeRelayBatch(body);
    const seed = this.#parts.keys.get(toHex(batch.servicer));
    if (seed === undefined) throw createServicerError('RELAY_WRONG_SERVICER');
    const backend = this.#parts.backends.get(batch.service);
    if (backend === undefined) throw createServicerError('RELAY_SERVICE_UNKNOWN');
    const session = await this.#parts.sessions.getServedSession(batch);
    session.requireSigner(batch.signer);
    session.underWay++;
    try {
      return { status: 200, headers: PROTOBUF, body: await this.#serve(batch, { seed, backend, session }) };
    } finally {
      session.underWay--;
    }
  }

  /** Rejects the whole batch. The error text starts with the code, which gateways parse. */
  refuse(error: unknown): ServerReply {
    const record = toErrorRecord(error);
    const code = CODES[record.code] ?? record.code;
    const status = toServicerHttpStatus(code);
    this.#parts.metrics.refused.inc({ code: status === 500 ? 'INTERNAL_ERROR' : code });
    if (status === 500) this.#parts.log.error({ err: error }, 'relay batch failed with an internal error');
    const text =
      status === 500 ? "INTERNAL_ERROR: Internal error. See the servicer's log." : `${code}: ${record.message}`;
    const body = encodeRelayAnswers({ id: 0n, signature: NOTHING, answers: [], error: text });
    return { status, headers: PROTOBUF, body };
  }

  async #serve(
    batch: RelayBatch,
    { seed, backend, session }: { seed: Uint8Array; backend: Backend; session: ServedSession },
  ): Promise<Uint8Array> {
    const { check, backend: calling, record, relays: counted } = this.#parts.metrics;
    const begunMs = performance.now();
    const metas = metasOf(batch, session.id);
    const { batch: request, signed } = unverifiedBatch('request', batch.signer, metas, batch.signature);
    if (!(await this.#signatures.isValid(signed))) throw createServicerError('RELAY_SIGNATURE_INVALID');
    // Decode all requests before serving any: one malformed request rejects the batch.
    const requests = batch.relays.map(({ payload }) => decodeHttpRequest(payload));
    const hashes = hashMany('sha256', metas);
    const checkedMs = performance.now();
    const outcomes = await Promise.all(
      requests.map((call, i) =>
        this.#relay(call, { units: batch.relays[i]!.computeUnits, hash: digestAt(hashes, i), backend, session }),
      ),
    );
    const servedMs = performance.now();
    const payloadHashes = hashMany(
      'sha256',
      outcomes.map(({ payload }) => payload),
    );
    const results = outcomes.map(({ code }, i) =>
      encodeRelayResult({ requestHash: digestAt(hashes, i), code, payloadHash: digestAt(payloadHashes, i) }),
    );
    const response = signBatch('response', seed, results);
    await this.#record(batch, { metas, request, results, response, outcomes });
    check.observe((checkedMs - begunMs) / 1e3);
    calling.observe((servedMs - checkedMs) / 1e3);
    record.observe((performance.now() - servedMs) / 1e3);
    for (const [code, count] of countsOf(outcomes)) counted.inc({ service: batch.service, code: String(code) }, count);
    const answers = outcomes.map((outcome, index) => ({ index, ...outcome }));
    return encodeRelayAnswers({ id: batch.id, signature: response.signature, answers, error: '' });
  }

  async #relay(
    request: HttpRequest,
    { units, hash, backend, session }: { units: bigint; hash: Uint8Array; backend: Backend; session: ServedSession },
  ): Promise<BackendOutcome> {
    const refused = (code: number): BackendOutcome => ({ code, payload: NOTHING });
    if (!this.#recent.add(hash)) return refused(ANSWER.REPEATED);
    if (units < countComputeUnits(request.body)) return refused(ANSWER.UNITS_TOO_LOW);
    if (!session.spend(units)) return refused(ANSWER.ALLOWANCE_SPENT);
    const outcome = await backend.call(request);
    if (outcome.code !== ANSWER.SERVED) session.refund(units);
    return outcome;
  }

  /** Hands the evidence for payment to the miner before the response is sent. @throws RELAY_NOT_RECORDED */
  async #record(
    { servicer, application, service, sessionHeight, relays }: RelayBatch,
    signed: {
      metas: Uint8Array[];
      request: SignedBatch;
      results: Uint8Array[];
      response: SignedBatch;
      outcomes: BackendOutcome[];
    },
  ): Promise<void> {
    const { metas, request, results, response, outcomes } = signed;
    const records: Uint8Array[] = [];
    let units = 0n;
    for (const [i, { code }] of outcomes.entries()) {
      if (code !== ANSWER.SERVED) continue;
      const [shownRequest, shownResponse] = [leafSignature(request, i), leafSignature(response, i)];
      records.push(
        encodeCountedRelay({ meta: metas[i]!, request: shownRequest, result: results[i]!, response: shownResponse }),
      );
      units += relays[i]!.computeUnits;
    }
    if (records.length === 0) return;
    try {
      await this.#parts.miner.ask('append', { servicer, application, service, sessionHeight, records, units });
    } catch (error) {
      const { code, message } = toErrorRecord(error);
      throw new CodedError('RELAY_NOT_RECORDED', `${SERVICER_ERRORS.RELAY_NOT_RECORDED} (${code}: ${message})`);
    }
  }

  #health(): ServerReply {
    const services = Object.fromEntries([...this.#parts.backends].map(([id, { calls }]) => [id, { calls }]));
    const body = JSON.stringify({ live: true, servicers: [...this.#parts.keys.keys()], services });
    return { status: 200, headers: ['content-type', 'application/json; charset=utf-8'], body: Buffer.from(body) };
  }
}

/** Counts the outcomes by code. */
function countsOf(outcomes: readonly BackendOutcome[]): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { code } of outcomes) counts.set(code, (counts.get(code) ?? 0) + 1);
  return counts;
}

/** The encoded RelayMeta of each relay. The batch's signature covers these. */
function metasOf({ servicer, signer, relays }: RelayBatch, sessionId: Uint8Array): Uint8Array[] {
  const hashes = hashMany(
    'sha256',
    relays.map(({ payload }) => payload),
  );
  return relays.map(({ computeUnits, nonce }, i) =>
    encodeRelayMeta({ sessionId, servicer, signer, computeUnits, payloadHash: digestAt(hashes, i), nonce }),
  );
}

function digestAt(digests: Uint8Array, index: number): Uint8Array {
  return digests.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES);
}
