/** The marks with which a program gives a buffer away. */
import { types } from 'node:util';
import { CodedError } from '../../coded-error.ts';

/** The entry module and both scripts have their own copy of this module, so the mark is on the buffer itself. */
const MARK = Symbol.for('potoroo.transfer');

/**
 * Marks bytes to be moved instead of copied, and returns them. The next message or reply that contains them detaches
 * them from the sender. A part of a larger buffer, shared memory and WebAssembly memory are copied all the same.
 * @throws VALUE_UNSUPPORTED for anything but a buffer or a view
 */
export function transfer<T extends ArrayBufferLike | ArrayBufferView>(bytes: T): T {
  const buffer = ArrayBuffer.isView(bytes) ? bytes.buffer : bytes;
  if (!types.isAnyArrayBuffer(buffer)) {
    const advice = 'Call it on the bytes themselves: { image: transfer(bytes) }.';
    throw new CodedError(
      'VALUE_UNSUPPORTED',
      `transfer() takes an ArrayBuffer, a typed array or a DataView. ${advice}`,
    );
  }
  if (types.isArrayBuffer(buffer) && bytes.byteLength === buffer.byteLength)
    Reflect.defineProperty(buffer, MARK, { value: true });
  return bytes;
}

export function isMarked(buffer: ArrayBuffer): boolean {
  return MARK in buffer;
}
