/** A keyed object that can tell how much memory its thread holds. */
export default class Visitor {
  visits = 0;

  visit(): number {
    return ++this.visits;
  }

  measure(): number {
    return measureHeap();
  }
}

/** It needs `--expose-gc`. */
export function measureHeap(): number {
  globalThis.gc!();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}
