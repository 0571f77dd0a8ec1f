import { MAX_QC_BYTES } from '#chain/consensus/consensus.ts';
import { LENGTH_BYTES, listBytes, writeList } from '#chain/encoding/byte-list.ts';
import { MAX_TIMEOUT_CERTIFICATE_BYTES } from '#chain/encoding/sizes.ts';
import { invariant } from '#runtime/errors.ts';
import { FRAME_HEADER_BYTES, writeFrameHeader } from '#runtime/formats/frame.ts';
import { encodeFragment } from './fragmentation.ts';
import { FRAME_MESSAGES } from './frame-kinds.ts';

/**
 * Target payload size of a frame. Encryption and multiplexing cost per write (about 40 µs at 1 KB), so many messages
 * share a frame. libp2p splits writes at the same size.
 */
export const FRAME_FILL_BYTES = 64 * 1024;

/** True for a message that is sent in fragments: a proposal with a block. */
export function isLarge(message: Uint8Array): boolean {
  return message.length > FRAME_FILL_BYTES;
}

/** Messages per frame. Real messages have over 100 bytes each, so only an attacker reaches this limit. */
export const MAX_FRAME_MESSAGES = 1_024;

export interface SendQueueLimits {
  readonly maxMessages: number;
  readonly maxBytes: number;
}

/** Several rounds of a large network, with a proposal and the next one. All queues share the same buffers. */
export function sendQueueLimits(maxMessageBytes: number): SendQueueLimits {
  return { maxMessages: 4_096, maxBytes: 2 * maxMessageBytes };
}

/** The largest consensus message: a block, a QC, a timeout certificate and the surrounding fields. */
export function maxMessageBytesFor(maxBlockBytes: number): number {
  return maxBlockBytes + MAX_QC_BYTES + MAX_TIMEOUT_CERTIFICATE_BYTES + 4_096;
}

/**
 * The queue of consensus messages for one peer. When it is full the oldest are dropped: a validator's newer messages
 * supersede its older ones, and the pacemaker resends what still matters.
 */
export class SendQueue {
  readonly #limits: SendQueueLimits;
  #messages: Uint8Array[] = [];
  /** The last large message. It counts as in flight until the next frame is taken. */
  #leaving: Uint8Array | undefined;
  /** Bytes of it that were already taken as fragments. */
  #taken = 0;
  #wasPart = false;
  #first = 0;
  #bytes = 0;

  constructor(limits: SendQueueLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#messages.length - this.#first;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** True while fragments of a large message remain. */
  get isSendingParts(): boolean {
    return this.#leaving !== undefined && this.#taken < this.#leaving.length;
  }

  /** Adds a message and returns how many were dropped for it. The same large message is not queued twice in a row. */
  push(message: Uint8Array): number {
    if (isLarge(message) && (message === this.#leaving || this.#messages.includes(message, this.#first))) return 0;
    this.#messages.push(message);
    this.#bytes += message.length;
    let dropped = 0;
    while (this.size > 1 && (this.size > this.#limits.maxMessages || this.#bytes > this.#limits.maxBytes)) {
      this.#shift();
      dropped++;
    }
    return dropped;
  }

  /** The next frame: as many small messages as fit, or a fragment of a large one. The two kinds take turns. */
  nextFrame(): Uint8Array | undefined {
    const isOnTheWay = this.isSendingParts;
    const isSmallNext = this.size > 0 && !isLarge(this.#messages[this.#first]!);
    if (isOnTheWay && !(isSmallNext && this.#wasPart)) return this.#nextPart();
    this.#wasPart = false;
    if (!isOnTheWay) this.#leaving = undefined;
    if (this.size === 0) return undefined;
    const first = this.#shift();
    if (isLarge(first)) {
      this.#leaving = first;
      this.#taken = 0;
      return this.#nextPart();
    }
    const items = [first];
    let bytes = listBytes(items);
    while (
      this.size > 0 &&
      items.length < MAX_FRAME_MESSAGES &&
      bytes + LENGTH_BYTES + this.#messages[this.#first]!.length <= FRAME_FILL_BYTES
    ) {
      const message = this.#shift();
      bytes += LENGTH_BYTES + message.length;
      items.push(message);
    }
    // From the shared pool: a vote does not get memory of its own.
    const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + bytes);
    writeFrameHeader(frame, FRAME_MESSAGES, bytes);
    writeList(items, frame, FRAME_HEADER_BYTES);
    return frame;
  }

  #nextPart(): Uint8Array {
    invariant(this.#leaving !== undefined, 'a fragment belongs to the message in flight');
    const { frame, next } = encodeFragment(this.#leaving, this.#taken);
    this.#taken = next;
    this.#wasPart = true;
    return frame;
  }

  /** The stream broke, so a partly sent message must be sent again. */
  interrupted(): void {
    this.#leaving = undefined;
  }

  /** Empties the queue and returns the number of dropped messages. */
  clear(): number {
    const lost = this.size;
    this.#messages = [];
    this.#first = 0;
    this.#bytes = 0;
    return lost;
  }

  #shift(): Uint8Array {
    const message = this.#messages[this.#first];
    invariant(message !== undefined, 'no message is taken from an empty send queue');
    this.#first++;
    this.#bytes -= message.length;
    // Compact the array only when half of it is consumed: dequeuing stays cheap and sent messages are released.
    if (this.#first * 2 >= this.#messages.length) {
      this.#messages = this.#messages.slice(this.#first);
      this.#first = 0;
    }
    return message;
  }
}
