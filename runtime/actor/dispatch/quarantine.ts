import { Packr } from 'msgpackr/pack';
import { CodedError } from '../../errors.ts';
import type { Notice, Quarantined } from '../control.ts';
import type { BoxedMessage } from '../vitals/flight-recorder.ts';
import { fingerprint, isSample } from './fingerprint.ts';

/** Fits a message of 4 MB. A body above this limit is truncated, which its length reveals. */
const MAX_BODY_BYTES = 8 << 20;
/** The limit of the human-readable form: a few pages. */
const MAX_TEXT_CHARACTERS = 64 << 10;
/** The number of bytes of each field in the human-readable form. */
const SHOWN_BYTES = 1_024;
/** A heavier message is always sampled at first, because to read 64 kB takes a quarter of its call's time. */
const MAX_WHOLE_WEIGHT = 4_096;

/**
 * Refuses requests that crashed earlier incarnations of this actor. It also sends their content to the supervisor,
 * because only a live thread has it.
 *
 * A request is recognized by its fingerprint, because its content is lost with the thread that it crashed.
 */
export class Quarantine {
  readonly #until = new Map<number, number>();
  readonly #notify: (notice: Notice) => void;
  readonly #reported = new Set<number>();
  readonly #readsWhole: boolean;

  /** @param readsWhole true if only heavy messages are sampled */
  constructor(held: readonly Quarantined[], readsWhole: boolean, notify: (notice: Notice) => void) {
    this.#readsWhole = readsWhole;
    for (const { fingerprint, untilMs } of held) this.#until.set(fingerprint, untilMs);
    this.#notify = notify;
  }

  /**
   * The fingerprint that identifies a message across incarnations. One that resembles a message which crashed the actor
   * is read in full. It is 0 for messages without a body, which cannot be told apart and are never quarantined.
   * @param weight that of its envelope, which is the same for equal bodies
   */
  identify(route: number, body: object | string, weight = 0): number {
    if (isEmpty(body)) return 0;
    const hash = fingerprint(route, body, this.#readsWhole && weight <= MAX_WHOLE_WEIGHT);
    return this.#until.has(hash) && isSample(hash) ? fingerprint(route, body, true) : hash;
  }

  /** Returns the error to refuse the request with, or null if it may be handled. */
  refusal({ fingerprint }: BoxedMessage, body: unknown, nowMs: number): CodedError | null {
    if (this.#until.size === 0) return null;
    const untilMs = this.#until.get(fingerprint);
    if (untilMs === undefined || nowMs >= untilMs) return null;
    if (!this.#reported.has(fingerprint)) {
      this.#reported.add(fingerprint);
      this.#notify({ notice: 'deadLetter', fingerprint, body: packed(body), text: readable(body) });
    }
    return new CodedError('DEAD_LETTER', 'This request crashed the actor at least twice and is temporarily refused.', {
      wait_ms: Math.ceil(untilMs - nowMs),
    });
  }
}

function isEmpty(body: object | string): boolean {
  return (
    (typeof body === 'string' || Array.isArray(body) || body instanceof Uint8Array ? body : Object.keys(body))
      .length === 0
  );
}

function packed(body: unknown): Uint8Array {
  // Records are disabled, because decoding them later would require their definitions.
  const bytes = new Packr({ useRecords: false, useBigIntExtension: true }).pack(body);
  return Uint8Array.from(bytes.subarray(0, MAX_BODY_BYTES));
}

function readable(body: unknown): string {
  const text = JSON.stringify(body, (_key, value: unknown) => {
    if (typeof value === 'bigint') return value.toString();
    if (isBytes(value)) return hexOf(value);
    return value;
  });
  return text.slice(0, MAX_TEXT_CHARACTERS);
}

/** A Buffer's `toJSON` runs before the replacer sees the value. */
function isBytes(value: unknown): value is Uint8Array | { data: number[] } {
  return value instanceof Uint8Array || (value as { type?: unknown } | null)?.type === 'Buffer';
}

function hexOf(value: Uint8Array | { data: number[] }): string {
  const bytes = Buffer.from(value instanceof Uint8Array ? value : value.data);
  const rest = bytes.length > SHOWN_BYTES ? `… (${bytes.length} bytes)` : '';
  return bytes.subarray(0, SHOWN_BYTES).toString('hex') + rest;
}
