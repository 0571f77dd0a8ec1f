import { join } from '#actors/byron/chain/cbor-writer.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { BLOCK_MESSAGE_BYTES } from './messages.ts';

/** Each side numbers its light connections from here. Lower numbers are control codes. */
export const FIRST_LIGHT_ID = 1_024;

const CONTROLS = ['open', 'close', 'closeSocket', 'closeEndpoint', 'probe', 'probeAck'] as const;

/** A frame of network-transport-tcp. A light connection carries bytes in one direction. */
export type Frame =
  | { readonly type: 'open' | 'close' | 'closeSocket'; readonly id: number }
  | { readonly type: 'closeEndpoint' | 'probe' | 'probeAck' }
  | { readonly type: 'data'; readonly id: number; readonly bytes: Uint8Array };

export function encodeFrame(frame: Frame): Uint8Array {
  if (frame.type === 'data') return join(u32(frame.id), u32(frame.bytes.length), frame.bytes);
  const control = u32(CONTROLS.indexOf(frame.type));
  return 'id' in frame ? join(control, u32(frame.id)) : control;
}

export function u32(value: number): Uint8Array {
  return Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value);
}

export function readU32(bytes: Uint8Array, at: number): number {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length).getUint32(at);
}

/** Splits a socket's bytes into frames. Data is forwarded as it arrives, so only a frame's header is buffered. */
export class FrameDecoder {
  readonly #header = new Uint8Array(8);
  #headerBytes = 0;
  /** What is missing of the current data frame. */
  #dataBytes = 0;

  /** @throws PEER_PROTOCOL */
  *push(chunk: Uint8Array): Generator<Frame> {
    for (let at = 0; at < chunk.length;) {
      if (this.#dataBytes > 0) {
        const bytes = chunk.subarray(at, at + this.#dataBytes);
        at += bytes.length;
        this.#dataBytes -= bytes.length;
        yield { type: 'data', id: readU32(this.#header, 0), bytes };
      } else {
        this.#header[this.#headerBytes++] = chunk[at++] as number;
        const control = this.#headerBytes % 4 === 0 ? this.#readHeader() : undefined;
        if (control !== undefined) yield control;
      }
    }
  }

  /** Consumes the header if it is complete. Returns a control frame. */
  #readHeader(): Frame | undefined {
    const first = readU32(this.#header, 0);
    const type = first >= FIRST_LIGHT_ID ? 'data' : CONTROLS[first];
    if (type === undefined) throw protocolViolation(`the unknown control code ${first}`);
    if (type === 'closeEndpoint' || type === 'probe' || type === 'probeAck') {
      this.#headerBytes = 0;
      return { type };
    }
    if (this.#headerBytes < this.#header.length) return undefined;
    this.#headerBytes = 0;
    const second = readU32(this.#header, 4);
    if (type !== 'data') return { type, id: second };
    if (second > BLOCK_MESSAGE_BYTES) throw protocolViolation(`a frame of more than ${BLOCK_MESSAGE_BYTES} bytes`);
    this.#dataBytes = second;
    return undefined;
  }
}
