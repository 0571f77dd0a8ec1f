import { protocolViolation } from './peer-errors.ts';

/** Maximum nesting of arrays, maps and tags. Real transactions use less than half of it. */
const DEPTH_MAX = 32;
const FIRST_BYTES = 1_024;
const KEPT_BYTES = 65_536;
const BREAK = 0xff;
const INDEFINITE = 31;
/** The remaining count of an indefinite-length item. */
const UNTIL_BREAK = -1;

/**
 * Splits a stream into messages. Each is one CBOR value and may start or end anywhere in a frame. Every byte is scanned
 * once, however it is chunked.
 */
export class MessageSplitter {
  #bytes = new Uint8Array(FIRST_BYTES);
  /** Offsets of the current message, the scan position and the end of the data. */
  #start = 0;
  #at = 0;
  #end = 0;
  /** Values remaining in each open container. */
  readonly #open: number[] = [];

  /** Bytes received but not consumed. */
  get waitingBytes(): number {
    return this.#end - this.#start;
  }

  push(piece: Uint8Array): void {
    this.#makeRoom(piece.length);
    this.#bytes.set(piece, this.#end);
    this.#end += piece.length;
  }

  /** Returns the next complete message, if any. @throws PEER_PROTOCOL if it exceeds `maxBytes` or is not CBOR */
  next(maxBytes: number): Uint8Array | undefined {
    const isWhole = this.#scan();
    // A string may end far beyond the received data.
    if (this.#at - this.#start > maxBytes) throw protocolViolation(`a message of more than ${maxBytes} bytes`);
    if (!isWhole) return undefined;
    const message = this.#bytes.slice(this.#start, this.#at);
    this.#start = this.#at;
    return message;
  }

  /** Scans to the end of the message (true) or of the data (false). */
  #scan(): boolean {
    if (this.#open.length === 0 && this.#at > this.#start) return this.#at <= this.#end;
    while (this.#at < this.#end) {
      if (!this.#value()) return false;
      if (this.#open.length === 0) return this.#at <= this.#end;
    }
    return false;
  }

  /** Skips one value's header, or a whole string. Returns false if the header is incomplete. */
  #value(): boolean {
    const first = this.#bytes[this.#at] as number;
    if (first === BREAK) {
      if (this.#open.at(-1) !== UNTIL_BREAK) throw protocolViolation('a CBOR break outside an indefinite-length item');
      this.#at++;
      this.#open.pop();
      this.#ended();
      return true;
    }
    const major = first >> 5;
    const info = first & 31;
    if (info === INDEFINITE && major >= 2 && major <= 5) {
      this.#at++;
      this.#begin(UNTIL_BREAK);
      return true;
    }
    if (info > 27) throw protocolViolation('bytes that are not CBOR');
    const width = info < 24 ? 0 : 1 << (info - 24);
    if (this.#at + 1 + width > this.#end) return false;
    let argument = width === 0 ? info : 0;
    for (let i = 1; i <= width; i++) argument = argument * 256 + (this.#bytes[this.#at + i] as number);
    this.#at += 1 + width;
    if (major === 2 || major === 3) this.#at += argument;
    const inner = major === 4 ? argument : major === 5 ? 2 * argument : major === 6 ? 1 : 0;
    if (inner > 0) this.#begin(inner);
    else this.#ended();
    return true;
  }

  #begin(values: number): void {
    if (this.#open.length === DEPTH_MAX) throw protocolViolation(`a message nested more than ${DEPTH_MAX} levels deep`);
    this.#open.push(values);
  }

  /** Completes a value, and every container in which it was the last. */
  #ended(): void {
    for (let last = this.#open.length - 1; last >= 0; last--) {
      const missing = this.#open[last] as number;
      if (missing === UNTIL_BREAK) return;
      if (missing > 1) {
        this.#open[last] = missing - 1;
        return;
      }
      this.#open.pop();
    }
  }

  #makeRoom(length: number): void {
    if (this.#end + length <= this.#bytes.length) return;
    const waiting = this.#bytes.subarray(this.#start, this.#end);
    const needed = waiting.length + length;
    // Keep at least half of the buffer free, or every chunk would move all pending data. Shrink after a large message.
    const fits = needed * 2 <= this.#bytes.length && this.#bytes.length <= KEPT_BYTES;
    const target = fits ? this.#bytes : new Uint8Array(Math.max(FIRST_BYTES, needed * 2));
    target.set(waiting);
    this.#bytes = target;
    this.#at -= this.#start;
    this.#end -= this.#start;
    this.#start = 0;
  }
}
