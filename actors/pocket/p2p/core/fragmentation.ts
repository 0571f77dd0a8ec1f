import { CodedError } from '#runtime/errors.ts';
import { FRAME_HEADER_BYTES, writeFrameHeader } from '#runtime/formats/frame.ts';
import { concatBytes } from '#wasm/slices.ts';
import { FRAME_BODY, FRAME_PART } from './frame-kinds.ts';

/** A fragment frame is as large as a full frame of small messages. */
const PART_BYTES = 64 * 1024 - FRAME_HEADER_BYTES - 1;
/** The first payload byte says whether more fragments follow. */
const MORE = 1;
const LAST = 0;

/**
 * Encodes the fragment of `message` that starts at `offset`. `next` is the offset of the following fragment.
 * @param id makes it a BODY frame, in which the id precedes the fragment
 */
export function encodeFragment(
  message: Uint8Array,
  offset: number,
  id?: Uint8Array,
): { frame: Uint8Array; next: number } {
  const next = Math.min(offset + PART_BYTES, message.length);
  const markAt = FRAME_HEADER_BYTES + (id?.length ?? 0);
  const frame = new Uint8Array(markAt + 1 + next - offset);
  writeFrameHeader(frame, id ? FRAME_BODY : FRAME_PART, frame.length - FRAME_HEADER_BYTES);
  if (id) frame.set(id, FRAME_HEADER_BYTES);
  frame[markAt] = next < message.length ? MORE : LAST;
  frame.set(message.subarray(offset, next), markAt + 1);
  return { frame, next };
}

/** Reassembles fragmented messages, one at a time. */
export class MessageReassembler {
  readonly #maxBytes: number;
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Returns the message that this fragment completes, if any. @throws FRAME_MALFORMED, FRAME_TOO_LARGE */
  add(payload: Uint8Array): Uint8Array | undefined {
    const mark = payload[0];
    // Every fragment but the last must be full: tiny ones would take a hundred times their size in memory.
    if (payload.length < 2 || (mark === MORE ? payload.length !== 1 + PART_BYTES : mark !== LAST)) {
      throw new CodedError('FRAME_MALFORMED', 'a peer sent a malformed message fragment');
    }
    this.#bytes += payload.length - 1;
    if (this.#bytes > this.#maxBytes) {
      throw new CodedError('FRAME_TOO_LARGE', `a peer sent a message larger than ${this.#maxBytes} bytes`);
    }
    // The payload may be a view of a much larger buffer.
    this.#parts.push(payload.slice(1));
    if (mark === MORE) return undefined;
    const message = concatBytes(this.#parts);
    this.#parts = [];
    this.#bytes = 0;
    return message;
  }
}
