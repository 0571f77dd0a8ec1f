import { leafSignature, signBatch } from '#chain/relays/batch-signature.ts';
import { encodeCountedRelay } from '#chain/relays/counted-relay.ts';
import { ANSWER, encodeRelayResult } from '#chain/relays/relay.ts';
import { sha256Each } from '#chain/relays/relay-leaves.ts';
import type { AcceptedRelay } from './batch-handler.ts';
import type { ServicerMetrics } from './metrics.ts';
import type { RelayStore } from './relay-store.ts';

export interface RelayAnswer {
  readonly relay: AcceptedRelay;
  /** One of ANSWER. */
  readonly code: number;
  readonly payload: Uint8Array;
}

/** Concludes accepted relays: signs their answers, and records those that count before the answers leave. */
export class AnswerSigner {
  readonly #store: RelayStore;
  readonly #metrics: ServicerMetrics;

  constructor(store: RelayStore, metrics: ServicerMetrics) {
    this.#store = store;
    this.#metrics = metrics;
  }

  /**
   * @param answers 1 to MAX_RELAYS answers of one session. They may belong to different batches.
   * @throws RELAY_NOT_RECORDED; the answers must then be withheld
   */
  async sign(answers: readonly RelayAnswer[]): Promise<{ signature: Uint8Array; payloadHashes: Uint8Array[] }> {
    const { seed, session, acceptedMs } = answers[0]!.relay.batch;
    const { service } = session.logId;
    const servedMs = performance.now();
    const records: Uint8Array[] = [];
    let units = 0n;
    let skippedUnits = 0n;
    try {
      const payloadHashes = sha256Each(answers.map(({ payload }) => payload));
      const results = answers.map(({ relay, code }, i) =>
        encodeRelayResult({ requestHash: relay.hash, code, payloadHash: payloadHashes[i]! }),
      );
      const signed = signBatch('response', seed, results);
      const counts = session.selectCounting(
        seed,
        answers.map(({ relay }) => relay.hash),
      );
      for (const [i, { relay, code }] of answers.entries()) {
        if (code !== ANSWER.SERVED) {
          this.#refund(relay);
          continue;
        }
        if (!counts[i]) {
          skippedUnits += relay.units;
          continue;
        }
        const [request, response] = [leafSignature(relay.batch.signed, relay.index), leafSignature(signed, i)];
        records.push(encodeCountedRelay({ meta: relay.meta, request, result: results[i]!, response }));
        units += relay.units;
      }
      if (skippedUnits > 0n) this.#store.skip(session, skippedUnits);
      if (records.length > 0) {
        await this.#store.record(session, records, units);
        this.#metrics.counted.inc({ service }, records.length);
      }
      this.#metrics.duration.observe({ stage: 'backend' }, (servedMs - acceptedMs) / 1e3);
      this.#metrics.duration.observe({ stage: 'record' }, (performance.now() - servedMs) / 1e3);
      for (const [code, count] of countByCode(answers))
        this.#metrics.relays.inc({ service, code: String(code) }, count);
      return { signature: signed.signature, payloadHashes };
    } finally {
      session.underWay -= answers.length;
    }
  }

  /** Concludes a relay that the gateway no longer waits for. It is not paid. */
  discard(relay: AcceptedRelay): void {
    this.#refund(relay);
    relay.batch.session.underWay--;
    this.#metrics.cancelled.inc({ service: relay.batch.session.logId.service });
  }

  #refund({ admission, batch, units }: AcceptedRelay): void {
    if (admission === ANSWER.SERVED) this.#store.refund(batch.session, units);
  }
}

function countByCode(answers: readonly RelayAnswer[]): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { code } of answers) counts.set(code, (counts.get(code) ?? 0) + 1);
  return counts;
}
