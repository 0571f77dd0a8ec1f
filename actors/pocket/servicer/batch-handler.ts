import type { Logger } from 'pino';
import type { Backend } from '#actors/pocket/relay/backend/backend.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { countComputeUnits } from '#chain/pricing/price.ts';
import { type SignedBatch, unverifiedBatch } from '#chain/relays/batch-signature.ts';
import { ANSWER, decodeHttpRequest, type HttpRequest, type RelayBatch } from '#chain/relays/relay.ts';
import { encodeMetas, sha256Each } from '#chain/relays/relay-leaves.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { SignatureBatcher } from '#wasm/ed25519/signature-batcher.ts';
import type { ServedSession } from './core/served-session.ts';
import { createServicerError, type ServicerErrorCode, toServicerHttpStatus } from './errors.ts';
import type { SessionCache } from './io/session-cache.ts';
import type { ServicerMetrics } from './metrics.ts';
import type { RelayStore } from './relay-store.ts';

/** Maps error codes of lower layers to the servicer's. */
const CODES: Readonly<Record<string, ServicerErrorCode>> = {
  BODY_TOO_LARGE: 'RELAY_TOO_LARGE',
  RELAY_NOT_CANONICAL: 'RELAY_MALFORMED',
  SERVER_FULL: 'RELAY_SERVER_FULL',
};

export interface BatchHandlerOptions {
  /** Key seeds, by hex address. */
  readonly keys: ReadonlyMap<string, Uint8Array>;
  /** By service ID, or by `ID/ADDRESS` for one key. */
  readonly backends: ReadonlyMap<string, Backend>;
  readonly sessions: SessionCache;
  readonly store: RelayStore;
  readonly metrics: ServicerMetrics;
  readonly log: Logger;
}

/** What the relays of a verified batch have in common. */
interface AcceptedBatch {
  /** The servicer's key. */
  readonly seed: Uint8Array;
  readonly backend: Backend;
  readonly session: ServedSession;
  readonly signed: SignedBatch;
  /** When the checks ended, by `performance.now`. */
  readonly acceptedMs: number;
}

/** A relay of a verified batch. Pass it to AnswerSigner exactly once, because it holds up its session's claim. */
export interface AcceptedRelay {
  readonly batch: AcceptedBatch;
  /** The relay's position in its batch. */
  readonly index: number;
  readonly request: HttpRequest;
  readonly units: bigint;
  /** The canonical RelayMeta. */
  readonly meta: Uint8Array;
  /** SHA-256 of `meta`. */
  readonly hash: Uint8Array;
  /** ANSWER.SERVED if the relay may be executed, and its units are spent. Otherwise the code that rejects it. */
  readonly admission: number;
}

/** Checks a batch of relays, cheapest checks first, whichever transport carried it. */
export class BatchHandler {
  readonly #options: BatchHandlerOptions;
  readonly #signatures = new SignatureBatcher();

  constructor(options: BatchHandlerOptions) {
    this.#options = options;
  }

  /** @throws one of SERVICER_ERRORS, which rejects the whole batch. Nothing has been executed then. */
  async accept(batch: RelayBatch): Promise<AcceptedRelay[]> {
    const { keys, backends, sessions } = this.#options;
    const address = toHex(batch.servicer);
    const seed = keys.get(address);
    if (seed === undefined) throw createServicerError('RELAY_WRONG_SERVICER');
    const backend = backends.get(`${batch.service}/${address}`) ?? backends.get(batch.service);
    if (backend === undefined) throw createServicerError('RELAY_SERVICE_UNKNOWN');
    const session = await sessions.getServedSession(batch);
    session.requireSigner(batch.signer);
    session.underWay += batch.relays.length;
    try {
      return await this.#verify(batch, { seed, backend, session });
    } catch (error) {
      session.underWay -= batch.relays.length;
      throw error;
    }
  }

  /** Counts the rejection of a batch. The text starts with the code, which gateways parse. */
  refuse(error: unknown): { status: number; text: string } {
    const record = toErrorRecord(error);
    const code = CODES[record.code] ?? record.code;
    const status = toServicerHttpStatus(code);
    this.#options.metrics.refused.inc({ code: status === 500 ? 'INTERNAL_ERROR' : code });
    if (status !== 500) return { status, text: `${code}: ${record.message}` };
    this.#options.log.error({ err: error }, 'relay batch failed with an internal error');
    return { status, text: "INTERNAL_ERROR: Internal error. See the servicer's log." };
  }

  async #verify(batch: RelayBatch, known: Omit<AcceptedBatch, 'signed' | 'acceptedMs'>): Promise<AcceptedRelay[]> {
    const { seed, backend, session } = known;
    const begunMs = performance.now();
    const metas = encodeMetas(batch, session.id);
    const { batch: signed, signed: message } = unverifiedBatch('request', batch.signer, metas, batch.signature);
    if (!(await this.#signatures.isValid(message))) throw createServicerError('RELAY_SIGNATURE_INVALID');
    // Decode all requests before serving any: one malformed request rejects the batch.
    const requests = batch.relays.map(({ payload }) => decodeHttpRequest(payload));
    const relays = sha256Each(metas).map((hash, i) => ({ hash, units: batch.relays[i]!.computeUnits }));
    const isPaid = relays.map(({ units }, i) => units >= countComputeUnits(requests[i]!.body, session.prices));
    const admissions = await this.#options.store.admit(
      session,
      relays.filter((_, i) => isPaid[i]),
    );
    const accepted = { seed, backend, session, signed, acceptedMs: performance.now() };
    this.#options.metrics.duration.observe({ stage: 'check' }, (accepted.acceptedMs - begunMs) / 1e3);
    let next = 0;
    return relays.map(({ hash, units }, index) => {
      const admission = isPaid[index] ? admissions[next++]! : ANSWER.UNITS_TOO_LOW;
      return { batch: accepted, index, request: requests[index]!, units, meta: metas[index]!, hash, admission };
    });
  }
}
