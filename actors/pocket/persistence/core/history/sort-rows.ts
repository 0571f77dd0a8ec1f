import { viewOf } from '../../../../../wasm/slices.ts';

/** Where the high and low halves of a 64-bit integer lie in memory. */
const HIGH = new Uint8Array(Uint16Array.of(1).buffer)[0]!;
const LOW = 1 - HIGH;

/** Sorts concatenated rows by their bytes. @param rowBytes a multiple of 4 */
export function sortRows(rows: Uint8Array, rowBytes: number): Uint8Array {
  const view = viewOf(rows);
  const count = rows.length / rowBytes;
  // The native sort orders the rows by their first four bytes. Only rows that share them need a comparison function.
  const keys = new BigUint64Array(count);
  const halves = new Uint32Array(keys.buffer);
  for (let row = 0; row < count; row++) {
    halves[2 * row + HIGH] = view.getUint32(row * rowBytes);
    halves[2 * row + LOW] = row * rowBytes;
  }
  keys.sort();
  const sorted = new Uint8Array(rows.length);
  const target = viewOf(sorted);
  const compare = (a: number, b: number): number => compareRows(view, a, view, b, rowBytes);
  for (let first = 0, end = 1; first < count; first = end++) {
    let isSorted = true;
    for (; end < count && halves[2 * end + HIGH] === halves[2 * first + HIGH]; end++) {
      isSorted &&= compare(halves[2 * end - 2 + LOW]!, halves[2 * end + LOW]!) <= 0;
    }
    if (!isSorted) sortGroup(halves, first, end, compare);
  }
  for (let row = 0; row < count; row++) copyWords(view, halves[2 * row + LOW]!, target, row * rowBytes, rowBytes);
  return sorted;
}

/**
 * `sortRows` for millions of rows: a merge sort that yields after each step, so that its caller can pause. It
 * overwrites `rows`.
 * @param stepRows the most rows that one step sorts or merges
 */
export function* sortRowsInSteps(rows: Uint8Array, rowBytes: number, stepRows = 65_536): Generator<void, Uint8Array> {
  const stepBytes = stepRows * rowBytes;
  if (rows.length <= stepBytes) return sortRows(rows, rowBytes);
  for (let at = 0; at < rows.length; at += stepBytes) {
    rows.set(sortRows(rows.subarray(at, at + stepBytes), rowBytes), at);
    yield;
  }
  let [from, to]: [Uint8Array, Uint8Array] = [rows, new Uint8Array(rows.length)];
  for (let width = stepBytes; width < rows.length; width *= 2, [from, to] = [to, from]) {
    const [source, target] = [viewOf(from), viewOf(to)];
    for (let start = 0; start < rows.length; start += 2 * width) {
      const [middle, end] = [Math.min(start + width, rows.length), Math.min(start + 2 * width, rows.length)];
      for (let [left, right, at] = [start, middle, start]; at < end; at += rowBytes) {
        const isLeft = right === end || (left < middle && compareRows(source, left, source, right, rowBytes) <= 0);
        copyWords(source, isLeft ? left : right, target, at, rowBytes);
        if (isLeft) left += rowBytes;
        else right += rowBytes;
        if (at % stepBytes === 0) yield;
      }
    }
  }
  return from;
}

function sortGroup(halves: Uint32Array, first: number, end: number, compare: (a: number, b: number) => number): void {
  const offsets: number[] = [];
  for (let row = first; row < end; row++) offsets.push(halves[2 * row + LOW]!);
  offsets.sort(compare);
  for (let row = first; row < end; row++) halves[2 * row + LOW] = offsets[row - first]!;
}

/** Compares as bytes. @param bytes a multiple of 4 */
export function compareRows(a: DataView, aAt: number, b: DataView, bAt: number, bytes: number): number {
  for (let at = 0; at < bytes; at += 4) {
    const left = a.getUint32(aAt + at);
    const right = b.getUint32(bAt + at);
    if (left !== right) return left < right ? -1 : 1;
  }
  return 0;
}

/** @param bytes a multiple of 4 */
export function copyWords(source: DataView, from: number, target: DataView, to: number, bytes: number): void {
  for (let at = 0; at < bytes; at += 4) target.setInt32(to + at, source.getInt32(from + at, true), true);
}
