import { attempt } from '../../util/attempt.ts';
import { isMarked } from './transfer.ts';

/** From this size on, it is cheaper to move a copy of a buffer to another thread than to write it into a frame. */
const LARGE_BYTES = 16_384;
/** Further buffers of one value are written into its bytes, because a transfer has a cost for each. */
const MAX_APART = 64;

/** A whole buffer, or bytes that arrive in a buffer of their own. */
type Source = ArrayBuffer | Uint8Array;

/**
 * The buffers of one value. They are only noted while it is packed, and taken afterwards. So a value that is refused
 * costs no copy, and its sender keeps every buffer.
 */
export class Buffers {
  /** The bytes that need no room in the receiver's heap. */
  bytes = 0;
  /** Those of them that are not in the packed content. */
  bytesApart = 0;
  /** The marked buffers that are in the packed content, and so must only be detached. */
  readonly markedInside: ArrayBuffer[] = [];
  /** True once a buffer has been taken without a copy. */
  hasMoved = false;
  readonly #apart: Source[] = [];
  readonly #canKeepApart: boolean;

  /** @param canKeepApart false if the packed content must hold all bytes */
  constructor(canKeepApart: boolean) {
    this.#canKeepApart = canKeepApart;
  }

  /** Returns the position among the buffers that travel beside the content, or -1 if the content must hold the bytes. */
  add(source: Source): number {
    if (this.#canKeepApart && this.#gainsApart(source)) return this.addApart(source);
    this.bytes += source.byteLength;
    if (isGiven(source)) this.markedInside.push(source);
    return -1;
  }

  addApart(source: Source): number {
    this.bytes += source.byteLength;
    this.bytesApart += source.byteLength;
    return this.#apart.push(source) - 1;
  }

  get isEmpty(): boolean {
    return this.#apart.length === 0 && this.markedInside.length === 0;
  }

  /** Returns the buffers that travel beside the content, which the sender cannot reach. Detaches all marked buffers. */
  take(): Uint8Array<ArrayBuffer>[] {
    // The copies come first, because one may be a part of a marked buffer, or fail for lack of memory.
    const copies = this.#apart.map((source) => (isGiven(source) ? undefined : copyOf(source)));
    for (const buffer of this.markedInside) detach(buffer);
    return copies.map((copy, at) => copy ?? this.#move(this.#apart[at] as ArrayBuffer));
  }

  #gainsApart(source: Source): boolean {
    const [hasRoom, isLarge] = [this.#apart.length < MAX_APART, source.byteLength >= LARGE_BYTES];
    if (isLarge && isGiven(source)) return true;
    // On its way, a small or unmarked buffer may be copied into one of fixed length.
    return hasRoom && (isLarge || isGiven(source)) && !Reflect.get(source, 'resizable');
  }

  #move(buffer: ArrayBuffer): Uint8Array<ArrayBuffer> {
    const moved = detach(buffer);
    if (moved === undefined) return copyOf(buffer);
    this.hasMoved = true;
    return new Uint8Array(moved);
  }
}

/** Returns the buffer's memory, or undefined if that must stay, as for WebAssembly or after `markAsUntransferable`. */
export function detach(buffer: ArrayBuffer): ArrayBuffer | undefined {
  return attempt(() => buffer.transfer());
}

function isGiven(source: Source): source is ArrayBuffer {
  return !ArrayBuffer.isView(source) && isMarked(source);
}

/** The constructor that copies an array does not fill it with zeros first. */
function copyOf(source: Source): Uint8Array<ArrayBuffer> {
  if (ArrayBuffer.isView(source)) return new Uint8Array(source);
  if (!source.resizable) return new Uint8Array(new Uint8Array(source));
  const copy = new Uint8Array(new ArrayBuffer(source.byteLength, { maxByteLength: source.maxByteLength }));
  copy.set(new Uint8Array(source));
  return copy;
}
