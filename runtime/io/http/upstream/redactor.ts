import { toBuffer } from '../../../util/buffer.ts';

const MASK = '*';
/** A secret this long is masked even inside a word. A shorter one must stand alone: `10.0.0.5` isn't in `10.0.0.55`. */
const UNMISTAKABLE_LENGTH = 16;
const WORD_CHARACTER = /[0-9A-Za-z]/;
/** The character before a secret may be the end of an escape, such as `%3D` or `\n`. */
const ENDS_WITH_WORD = /(?<!%[0-9A-Fa-f]|\\|\\u00[0-9A-Fa-f])[0-9A-Za-z]$/;
const LONGEST_ESCAPE = 6;
/** A character that Ethereum results, which are mostly hexadecimal, rarely have. */
const RARE_CHARACTER = /[^0-9A-Za-z",:]/;
/** Enough for the name of a JSON member and the start of its value. */
const CONTEXT_BYTES = 128;
const EMPTY = new Uint8Array();

/** Masks secrets with asterisks. The length never changes, so binary formats stay readable. */
export class Redactor {
  readonly #secrets: readonly Buffer[];
  readonly #texts: readonly string[];
  /** One byte of each secret. The search ends at its last occurrence, which is much faster to find than a text. */
  readonly #markers: readonly number[];
  readonly #keptAfter: RegExp | undefined;

  /**
   * @param secrets with one character per byte
   * @param keptAfter a text is not masked if this matches the end of what precedes it
   */
  constructor(secrets: readonly string[], keptAfter?: RegExp) {
    this.#keptAfter = keptAfter;
    // Longest first, because one secret may contain another.
    this.#texts = secrets.toSorted((a, b) => b.length - a.length);
    this.#secrets = this.#texts.map((secret) => Buffer.from(secret, 'latin1'));
    this.#markers = this.#texts.map((secret) => (RARE_CHARACTER.exec(secret)?.[0] ?? secret).charCodeAt(0));
  }

  /** Returns the same object if it contains no secret. */
  bytes(bytes: Uint8Array): Uint8Array {
    if (this.#secrets.length === 0) return bytes;
    const source = toBuffer(bytes);
    let masked: Buffer | undefined;
    for (const [i, secret] of this.#secrets.entries()) {
      const searched = source.subarray(0, source.lastIndexOf(this.#markers[i]!) + secret.length);
      for (let at = searched.indexOf(secret); at >= 0; at = searched.indexOf(secret, at + secret.length)) {
        if (secret.length < UNMISTAKABLE_LENGTH && isInsideWord(source, at, at + secret.length)) continue;
        if (this.#keptAfter?.test(source.toString('latin1', Math.max(0, at - CONTEXT_BYTES), at))) continue;
        masked ??= Buffer.from(source);
        masked.fill(MASK, at, at + secret.length);
      }
    }
    return masked ?? bytes;
  }

  /** @param text with one character per byte, as in a header */
  text(text: string): string {
    if (!this.#texts.some((secret) => text.includes(secret))) return text;
    return Buffer.from(this.bytes(Buffer.from(text, 'latin1'))).toString('latin1');
  }

  /**
   * Masks a stream, in which a secret may span chunks. Returns a function that takes each chunk, and null at the end.
   * It holds back only bytes that could begin a secret, so an event that ends with a newline is never delayed.
   */
  stream(): (chunk: Uint8Array | null) => Uint8Array {
    let held: Uint8Array = EMPTY;
    return (chunk) => {
      if (chunk === null) return held;
      const bytes = this.bytes(held.length === 0 ? chunk : Buffer.concat([held, chunk]));
      const end = bytes.length - Math.max(0, ...this.#secrets.map((secret) => overlap(bytes, secret)));
      held = bytes.subarray(end);
      return bytes.subarray(0, end);
    };
  }
}

function isInsideWord(bytes: Buffer, start: number, end: number): boolean {
  const isWordAt = (at: number): boolean => WORD_CHARACTER.test(bytes.toString('latin1', at, at + 1));
  const before = bytes.toString('latin1', Math.max(0, start - LONGEST_ESCAPE), start);
  return (isWordAt(start) && ENDS_WITH_WORD.test(before)) || (isWordAt(end - 1) && isWordAt(end));
}

/** The length of the longest end of `bytes` with which `secret` begins. */
function overlap(bytes: Uint8Array, secret: Buffer): number {
  for (let length = Math.min(bytes.length, secret.length - 1); length > 0; length--) {
    const start = bytes.length - length;
    if (bytes[start] === secret[0] && secret.compare(bytes, start, bytes.length, 0, length) === 0) return length;
  }
  return 0;
}
