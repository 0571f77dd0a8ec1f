import { CodedError } from '#runtime/errors.ts';

/** Maximum nesting of arrays, maps and tags. Real blocks use less than half of it. */
const DEPTH_MAX = 32;
const BREAK = 0xff;
const UINT = 0;
const NEGATIVE = 1;
const BYTES = 2;
const TEXT = 3;
const ARRAY = 4;
const MAP = 5;
const TAG = 6;
const INDEFINITE = 31;
const EMBEDDED_CBOR = 24n;

const utf8 = new TextDecoder('utf-8', { fatal: true });

/** What a reader and the readers of its embedded values have tolerated so far. */
interface Findings {
  /** Numbers and lengths that are not in their shortest form. */
  longForms: number;
  /** Values that cardano-ledger cannot decode. */
  deviations: number;
  firstDeviation: CodedError | undefined;
}

/**
 * A sequential CBOR reader that returns views of the original bytes. Byron hashes and signatures cover those bytes, and
 * re-encoding a value may produce different ones.
 */
export class CborReader {
  readonly bytes: Uint8Array;
  at: number;
  /** Accept only what every node decodes alike: shortest forms, and no deviation. */
  readonly isStrict: boolean;
  readonly findings: Findings;

  constructor(bytes: Uint8Array, isStrict = false, findings?: Findings) {
    this.findings = findings ?? { longForms: 0, deviations: 0, firstDeviation: undefined };
    this.bytes = bytes;
    this.at = 0;
    this.isStrict = isStrict;
  }

  /** A reader for CBOR embedded in a byte string, with the same strictness. */
  inner(bytes: Uint8Array): CborReader {
    return new CborReader(bytes, this.isStrict, this.findings);
  }

  /** Records a value that cardano-ledger refuses but a stored chain may hold. A strict reader throws instead. */
  deviate(expected: string, at: number): void {
    if (this.isStrict) throw this.fault(expected, at);
    this.findings.deviations++;
    this.findings.firstDeviation ??= this.fault(expected, at);
  }

  /** Reads one value with `read`. A value of another shape is a deviation, and is skipped. */
  expect<T>(expected: string, read: () => T): T | undefined {
    const start = this.at;
    try {
      return read();
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.deviate(expected, start);
      this.at = start;
      this.skip();
      return undefined;
    }
  }

  /** What was read since `start`. */
  since(start: number): Uint8Array {
    return this.bytes.subarray(start, this.at);
  }

  uint(max = 0xffff_ffff_ffff_ffffn): bigint {
    const start = this.at;
    const value = this.#argument(UINT);
    if (value > max) throw this.fault(`a number no greater than ${max}`, start);
    return BigInt(value);
  }

  /** A number that fits 32 bits, unless `max` is higher. */
  small(max = 0xffff_ffff): number {
    const start = this.at;
    const value = this.#argument(UINT);
    if (value > max) throw this.fault(`a number no greater than ${max}`, start);
    return Number(value);
  }

  /** Like `small`, or negative down to -2^31. */
  signed(): number {
    const start = this.at;
    if ((this.bytes[start] ?? 0) >> 5 !== NEGATIVE) return this.small();
    const value = -1 - Number(this.#argument(NEGATIVE));
    if (value < -(2 ** 31)) throw this.fault('a number of 32 bits', start);
    return value;
  }

  blob(length?: number): Uint8Array {
    return this.#string(BYTES, length);
  }

  /** A text without decoding it. */
  textBytes(): Uint8Array {
    return this.#string(TEXT);
  }

  text(): string {
    const start = this.at;
    try {
      return utf8.decode(this.#string(TEXT));
    } catch (cause) {
      if (cause instanceof CodedError) throw cause;
      throw this.fault('UTF-8 text', start);
    }
  }

  /** Reads the header of an array with exactly `length` elements. */
  record(length: number): void {
    const start = this.at;
    if (Number(this.#argument(ARRAY)) !== length) throw this.fault(`an array of length ${length}`, start);
  }

  /** Reads the length of a definite array, which must fit in the remaining data. */
  array(): number {
    return this.#count(ARRAY);
  }

  map(): number {
    return this.#count(MAP);
  }

  emptyMap(): void {
    const start = this.at;
    if (this.map() !== 0) throw this.fault('an empty map', start);
  }

  /** The elements of an array of indefinite length. */
  list<T>(read: () => T): T[] {
    if (this.bytes[this.at] !== ((ARRAY << 5) | INDEFINITE)) throw this.fault('a list of indefinite length', this.at);
    this.at++;
    const elements: T[] = [];
    while (this.bytes[this.at] !== BREAK) elements.push(read());
    this.at++;
    return elements;
  }

  tag(expected: bigint): void {
    const start = this.at;
    if (BigInt(this.#argument(TAG)) !== expected) throw this.fault(`tag ${expected}`, start);
  }

  skipTag(): void {
    this.#argument(TAG);
  }

  /** A byte string that holds CBOR (tag 24), read to its end. */
  embedded<T>(read: (inner: CborReader) => T): T {
    this.tag(EMBEDDED_CBOR);
    const inner = this.inner(this.blob());
    const value = read(inner);
    inner.end();
    return value;
  }

  flag(): boolean {
    const byte = this.bytes[this.at];
    if (byte !== 0xf4 && byte !== 0xf5) throw this.fault('true or false', this.at);
    this.at++;
    return byte === 0xf5;
  }

  end(): void {
    if (this.at !== this.bytes.length) throw this.fault('the end of the data', this.at);
  }

  /** Returns the bytes of the next value, of any type. */
  value(): Uint8Array {
    const start = this.at;
    this.#skip(0);
    return this.since(start);
  }

  /** Skips one value of any type. */
  skip(): void {
    this.#skip(0);
  }

  /** Skips a byte string, of this length if one is given. */
  skipBlob(length?: number): void {
    const start = this.at;
    const actual = Number(this.#argument(BYTES));
    if (length !== undefined && actual !== length) throw this.fault(`a string of ${length} bytes`, start);
    this.#pass(actual, start);
  }

  fault(expected: string, at: number): CodedError {
    const message =
      at < this.bytes.length ? `Expected ${expected} at byte ${at}.` : `Truncated data: expected ${expected}.`;
    return new CodedError('BYRON_MALFORMED', message, { at });
  }

  #skip(depth: number): void {
    const start = this.at;
    if (depth > DEPTH_MAX) throw this.fault(`a value nested at most ${DEPTH_MAX} levels deep`, start);
    const first = this.bytes[start];
    if (first === undefined) throw this.fault('a value', start);
    const major = first >> 5;
    if ((first & 31) === INDEFINITE && major >= BYTES && major <= MAP) {
      this.at++;
      while (this.bytes[this.at] !== BREAK) this.#skip(depth + 1);
      this.at++;
      return;
    }
    const argument = Number(this.#argument(major));
    if (major === BYTES || major === TEXT) this.#pass(argument, start);
    const inner = major === ARRAY ? argument : major === MAP ? 2 * argument : major === TAG ? 1 : 0;
    for (let i = 0; i < inner; i++) this.#skip(depth + 1);
  }

  #count(major: number): number {
    const start = this.at;
    const count = this.#argument(major);
    if (count > this.bytes.length - this.at) throw this.fault('a list that fits in the remaining data', start);
    return Number(count);
  }

  #string(major: number, length?: number): Uint8Array {
    const start = this.at;
    const actual = Number(this.#argument(major));
    if (length !== undefined && actual !== length) throw this.fault(`a string of ${length} bytes`, start);
    const from = this.at;
    this.#pass(actual, start);
    return this.bytes.subarray(from, this.at);
  }

  #pass(length: number, start: number): void {
    if (length > this.bytes.length - this.at)
      throw this.fault('a string that fits in the remaining data, which may be truncated', start);
    this.at += length;
  }

  /** Reads the argument of a value of this major type: a bigint if it has eight bytes. */
  #argument(major: number): number | bigint {
    const { bytes, at } = this;
    const first = bytes[at];
    if (first === undefined || first >> 5 !== major) throw this.fault(KINDS[major] as string, at);
    const info = first & 31;
    if (info < 24) {
      this.at = at + 1;
      return info;
    }
    const width = info <= 27 ? 1 << (info - 24) : Number.POSITIVE_INFINITY;
    if (at + 1 + width > bytes.length) throw this.fault(KINDS[major] as string, at);
    this.at = at + 1 + width;
    let value = 0;
    for (let i = at + 1; i < at + 1 + Math.min(width, 4); i++) value = value * 256 + (bytes[i] as number);
    if (value < (SHORTEST[width] as number)) {
      if (this.isStrict) throw this.fault('a number in its shortest form', at);
      this.findings.longForms++;
    }
    if (width < 8) return value;
    let low = 0;
    for (let i = at + 5; i < at + 9; i++) low = low * 256 + (bytes[i] as number);
    return (BigInt(value) << 32n) | BigInt(low);
  }
}

/** By width, the smallest integer (or its first four bytes) that needs that width. */
const SHORTEST: Readonly<Record<number, number>> = { 1: 24, 2: 0x100, 4: 0x1_0000, 8: 1 };

const KINDS = [
  'an unsigned number',
  'a negative number',
  'a byte string',
  'a text',
  'an array of definite length',
  'a map of definite length',
  'a tag',
  'a simple value',
];
