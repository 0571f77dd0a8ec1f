/**
 * Rules 1 and 2 of the contract. A program's value is packed when it is sent, into a form that every frame can carry. So
 * it cannot change afterwards, and only its own call can fail.
 */
import { CodedError } from '../../errors.ts';
import { fromFlat, toFlat } from './flat.ts';
import { isExactJson } from './json.ts';
import { deserialize, serialize } from './serialized.ts';

/** The cheapest exact form: a flat list, JSON text, or the bytes of V8's serializer. */
export type Packed = unknown[] | string | Uint8Array;

/** The largest value that a receiver takes. */
export interface Capacity {
  readonly maxBytes: number;
  /** For what is not in buffers. */
  readonly maxHeapBytes?: number;
}

/** @param subject names the message in the error @throws VALUE_UNSUPPORTED */
export function packValue(value: unknown, subject: string, ...receivers: Capacity[]): Packed {
  try {
    const small = toFlat(value) ?? (isExactJson(value) ? JSON.stringify(value) : undefined);
    const { bytes: packed, bufferBytes } = small === undefined ? serialize(value) : { bytes: small, bufferBytes: 0 };
    for (const { maxBytes, maxHeapBytes = maxBytes } of receivers) {
      const limit = Math.min(maxBytes, maxHeapBytes + bufferBytes);
      if (packed.length > limit) throw new Error(`it has ${packed.length} bytes, and its receiver takes ${limit}`);
    }
    return packed;
  } catch (cause) {
    const reason = String((cause as Error | null)?.message)
      .slice(-200)
      .replace(/\.$/, '');
    const message = `A value in ${subject} cannot be sent: ${reason}. Send plain data, in parts if it is large.`;
    throw new CodedError('VALUE_UNSUPPORTED', message, {}, { cause });
  }
}

export function unpackValue(packed: unknown): unknown {
  if (Array.isArray(packed)) return fromFlat(packed);
  return typeof packed === 'string' ? JSON.parse(packed) : deserialize(packed as Uint8Array);
}
