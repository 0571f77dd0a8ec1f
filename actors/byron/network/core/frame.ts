import { join } from '#actors/byron/chain/cbor-writer.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';

/** Time (µs), mode and protocol, length. */
const HEADER_BYTES = 8;
/** Payload per frame: what one mini-protocol sends before the next gets its turn. */
export const FRAME_PAYLOAD_BYTES = 12_288;
const FROM_RESPONDER = 0x8000;

/** The sender's role in the mini-protocol. */
export type Side = 'initiator' | 'responder';

export interface Frame {
  readonly protocol: number;
  readonly from: Side;
  readonly payload: Uint8Array;
}

/** @param timeUs from any clock; only the low 32 bits are sent */
export function encodeFrame({ protocol, from, payload }: Frame, timeUs: number): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + payload.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, timeUs % 2 ** 32);
  view.setUint16(4, protocol | (from === 'responder' ? FROM_RESPONDER : 0));
  view.setUint16(6, payload.length);
  bytes.set(payload, HEADER_BYTES);
  return bytes;
}

/** Reassembles frames from socket chunks. */
export class FrameReader {
  #rest: Uint8Array = new Uint8Array();

  /** True while a frame has begun and not ended. */
  get partial(): boolean {
    return this.#rest.length > 0;
  }

  /** Yields the frames that this chunk completes. @throws PEER_PROTOCOL */
  *push(piece: Uint8Array): Generator<Frame> {
    const bytes = this.#rest.length === 0 ? piece : join(this.#rest, piece);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let at = 0;
    while (bytes.length - at >= HEADER_BYTES) {
      const length = view.getUint16(at + 6);
      if (length === 0) throw protocolViolation('an empty frame');
      const end = at + HEADER_BYTES + length;
      if (end > bytes.length) break;
      const head = view.getUint16(at + 4);
      const from = head & FROM_RESPONDER ? 'responder' : 'initiator';
      yield { protocol: head & ~FROM_RESPONDER, from, payload: bytes.subarray(at + HEADER_BYTES, end) };
      at = end;
    }
    this.#rest = bytes.subarray(at);
  }
}
