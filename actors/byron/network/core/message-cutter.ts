import { peerFault } from './fault.ts';

/** Arrays, maps and tags inside each other; a transaction has less than half as many. */
const DEPTH_MAX = 32;
const FIRST_BYTES = 1_024;
const KEPT_BYTES = 65_536;
const BREAK = 0xff;
const INDEFINITE = 31;
/** Elements that are still to come of a list whose length nobody said. */
const UNTIL_BREAK = -1;

/**
 * Cuts a stream into messages: each is one CBOR value, and begins and ends anywhere in a frame. Every byte is looked at once,
 * in however many pieces a message comes.
 */
export class MessageCutter {
  #bytes = new Uint8Array(FIRST_BYTES);
  /** Where the message begins that is looked at, how far it was looked at, and where the data ends. */
  #start = 0;
  #at = 0;
  #end = 0;
  /** How many values are missing in each list that is open. */
  readonly #open: number[] = [];

  /** Bytes that came and were not taken. */
  get waitingBytes(): number {
    return this.#end - this.#start;
  }

  push(piece: Uint8Array): void {
    this.#makeRoom(piece.length);
    this.#bytes.set(piece, this.#end);
    this.#end += piece.length;
  }

  /** The next message, if all of it is there. @throws PEER_PROTOCOL if it is longer than `maxBytes`, or no CBOR */
  next(maxBytes: number): Uint8Array | undefined {
    const isWhole = this.#scan();
    // A string may end far behind what is there.
    if (this.#at - this.#start > maxBytes) throw peerFault(`a message of more than ${maxBytes} bytes`);
    if (!isWhole) return undefined;
    const message = this.#bytes.slice(this.#start, this.#at);
    this.#start = this.#at;
    return message;
  }

  /** Goes on until the message ends (true) or the data does. */
  #scan(): boolean {
    if (this.#open.length === 0 && this.#at > this.#start) return this.#at <= this.#end;
    while (this.#at < this.#end) {
      if (!this.#value()) return false;
      if (this.#open.length === 0) return this.#at <= this.#end;
    }
    return false;
  }

  /** Passes over the head of one value, and over all of a string. False if the head is cut off. */
  #value(): boolean {
    const first = this.#bytes[this.#at] as number;
    if (first === BREAK) {
      if (this.#open.at(-1) !== UNTIL_BREAK) throw peerFault('a CBOR break outside an indefinite-length item');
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
    if (info > 27) throw peerFault('bytes that are not CBOR');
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
    if (this.#open.length === DEPTH_MAX) throw peerFault(`a message nested more than ${DEPTH_MAX} levels deep`);
    this.#open.push(values);
  }

  /** A value ended, and with it every list of which it was the last. */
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
    // At least half of it is free then, or each piece would move all that waits. What one large message took is given back.
    const fits = needed * 2 <= this.#bytes.length && this.#bytes.length <= KEPT_BYTES;
    const target = fits ? this.#bytes : new Uint8Array(Math.max(FIRST_BYTES, needed * 2));
    target.set(waiting);
    this.#bytes = target;
    this.#at -= this.#start;
    this.#end -= this.#start;
    this.#start = 0;
  }
}
