import { concatBytes, type GappedSlices, type Slices, sliceAt } from './slices.ts';

const SLICE_WORDS = 3;

/** Copies slices into the memory of a kernel, for wasm/assembly/slices.ts. */
export class SliceLoader {
  readonly #window: Uint8Array;
  readonly #table: Uint32Array;

  /**
   * @param window the part of the kernel's memory that takes the bytes
   * @param tableAddress of the kernel's SLICES
   */
  constructor(window: Uint8Array, tableAddress: number, maxSlices: number) {
    this.#window = window;
    this.#table = new Uint32Array(window.buffer, tableAddress, maxSlices * SLICE_WORDS);
  }

  /**
   * Loads as many slices of `[first, end)` as fit, with the bytes between them. Returns 0 if the first is too long.
   * @param spacing the bytes that the kernel needs between two slices
   */
  load(slices: Slices | GappedSlices, first: number, end: number, spacing = 0): number {
    const { bytes, starts, ends } = slices;
    const gaps = 'gaps' in slices ? slices.gaps : null;
    const table = this.#table;
    const from = starts[first]!;
    const limit = from + this.#window.length;
    const shift = this.#window.byteOffset - from;
    let to = from;
    let next = first;
    for (let at = 0; next < end && at < table.length; next++, at += SLICE_WORDS) {
      const start = starts[next]!;
      if ((next > first && start < to + spacing) || ends[next]! > limit) break;
      to = ends[next]!;
      table[at] = shift + start;
      table[at + 1] = shift + to;
      table[at + 2] = shift + (gaps === null ? to : start + gaps[next]!);
    }
    this.#window.set(bytes.subarray(from, to));
    return next - first;
  }
}

/** The bytes of one slice without its gap, for a slice that is too long to load. */
export function messageAt(slices: Slices | GappedSlices, index: number): Uint8Array {
  const slice = sliceAt(slices, index);
  if (!('gaps' in slices)) return slice;
  const gap = slices.gaps[index]!;
  return concatBytes([slice.subarray(0, gap), slice.subarray(gap + slices.gapBytes)]);
}
