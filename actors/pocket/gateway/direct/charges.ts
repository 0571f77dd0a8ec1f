/** What a key's usage counts without a chain: the same relays and units that a servicer would be paid for. */
import { INTERVAL_BYTES, INTERVAL_MS } from '#actors/pocket/relay/wire/stream-intervals.ts';
import { DEFAULT_PRICES } from '#chain/pricing/price.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { Payer } from '../transport/types.ts';

/** The price of opening a WebSocket, and of an interval of a stream. */
export const PLAIN_UNITS = DEFAULT_PRICES.computeUnits;

/** Charges one stream or WebSocket to its account. */
export class StreamCharges {
  readonly #payer: Payer | undefined;
  readonly #service: string;
  /** The call that opened the stream has paid for the first interval. */
  #isPrepaid = true;
  #roomBytes = 0;
  #untilMs = 0;

  constructor(payer: Payer | undefined, service: string) {
    this.#payer = payer;
    this.#service = service;
  }

  /** Charges one relay. Returns the code of the error if the account cannot pay. */
  charge(units: bigint): string | undefined {
    try {
      this.#payer?.requireUnits(units);
    } catch (error) {
      return toErrorRecord(error).code;
    }
    this.#payer?.reserve(units);
    this.#payer?.settle(this.#service, units, 'paid');
    return undefined;
  }

  /** Charges the intervals that begin with these bytes from the backend. Returns false if the account cannot pay. */
  receive(bytes: number, nowMs: number): boolean {
    if (nowMs >= this.#untilMs) this.#roomBytes = 0;
    while (this.#roomBytes < bytes) {
      if (!this.#isPrepaid && this.charge(PLAIN_UNITS) !== undefined) return false;
      this.#isPrepaid = false;
      this.#roomBytes += INTERVAL_BYTES;
      this.#untilMs = nowMs + INTERVAL_MS;
    }
    this.#roomBytes -= bytes;
    return true;
  }
}
