import { ANSWER, encodeRelayResult } from '#chain/relays/relay.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { partCost } from './frames.ts';

/** An interval of a stream is sealed once its parts have cost this much credit, or this long after its first part. */
export const INTERVAL_BYTES = 64 * 1024;
export const INTERVAL_MS = 10_000;

/** Why a servicer ends a stream. An END frame has the position in this list. */
const END_REASONS = [
  'RELAY_BACKEND_CLOSED',
  'RELAY_BACKEND_BROKEN',
  'RELAY_SERVICER_STOPPING',
  'RELAY_STREAM_UNPAID',
  'RELAY_STREAM_STALLED',
  'RELAY_NO_ROOM',
  'RELAY_REFUSED',
] as const;

export interface StreamEnd {
  readonly reason: (typeof END_REASONS)[number];
  /** The close code of the backend's WebSocket. */
  readonly closeCode?: number;
  readonly closeReason?: string;
}

/** The `value` of an END frame. */
export function encodeStreamEnd({ reason, closeCode = 0 }: StreamEnd): number {
  return END_REASONS.indexOf(reason) * 2 ** 16 + closeCode;
}

export function decodeStreamEnd(value: number): StreamEnd {
  const reason = END_REASONS[value >>> 16] ?? 'RELAY_REFUSED';
  const closeCode = value & 0xffff;
  return closeCode === 0 ? { reason } : { reason, closeCode };
}

/** Divides a stream into intervals, and chains the hashes of its parts. Both ends run one over the same frames. */
export class StreamIntervals {
  /** The number of intervals that have begun. */
  count = 0;
  readonly #requestHash: Uint8Array;
  #digest: Uint8Array;
  #openBytes = 0;

  /** @param requestHash identifies the relay that opened the stream */
  constructor(requestHash: Uint8Array) {
    this.#requestHash = requestHash;
    this.#digest = requestHash;
  }

  /** True between the first part of an interval and its seal. */
  get isOpen(): boolean {
    return this.#openBytes > 0;
  }

  /** True if the interval must be sealed before the next part. */
  get isFull(): boolean {
    return this.#openBytes >= INTERVAL_BYTES;
  }

  addPart(flags: number, data: Uint8Array): void {
    if (!this.isOpen) this.count++;
    this.#openBytes += partCost(data.length);
    this.#chain(flags, data);
  }

  /** Closes the interval. Returns the RelayResult that the servicer signs. */
  seal(): Uint8Array {
    this.#openBytes = 0;
    return this.#result(ANSWER.STREAM_INTERVAL);
  }

  /** Returns the RelayResult that the servicer signs at the end. It covers the rest of the END frame. */
  end(value: number, closeReason: Uint8Array = new Uint8Array()): Uint8Array {
    this.#chain(value, closeReason);
    return this.#result(ANSWER.STREAM_END);
  }

  #chain(value: number, data: Uint8Array): void {
    const valueBytes = Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value);
    this.#digest = sha256(Buffer.concat([this.#digest, valueBytes, data]));
  }

  #result(code: number): Uint8Array {
    return encodeRelayResult({ requestHash: this.#requestHash, code, payloadHash: this.#digest });
  }
}
