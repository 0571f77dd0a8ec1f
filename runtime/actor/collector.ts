import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { FlightRecorder } from './flight-recorder.ts';

/** A heap that grows slowly is rarely collected, so its live size would be out of date for hours. */
const MAX_AGE_MS = 120_000;
/** Collecting this much blocks the thread for some tens of milliseconds. A larger heap waits for V8's own collections. */
const QUICK_BYTES = 64 * 2 ** 20;

/**
 * Records the live heap of this thread: its size after a full garbage collection. The size in use says little, because
 * a heap may grow to several times its live size between collections.
 */
export class Collector {
  readonly #box: FlightRecorder;
  /** Only a full collection finalizes an object. */
  readonly #witnesses = new FinalizationRegistry(() => this.#collected());
  #forcedMs: number;

  constructor(box: FlightRecorder, nowMs: number) {
    this.#box = box;
    this.#forcedMs = nowMs;
    this.#witnesses.register({}, null);
  }

  /** Collects if the heap is above its limit, so that garbage is never taken for a leak. Call it before a heartbeat. */
  check(nowMs: number): void {
    const usedBytes = getHeapStatistics().used_heap_size;
    const isStale = nowMs - this.#forcedMs >= MAX_AGE_MS && usedBytes < QUICK_BYTES;
    if (!isStale && usedBytes <= this.#box.heapLimitBytes) return;
    if (!collectGarbage()) return;
    this.#forcedMs = nowMs;
    this.#box.recordLiveHeap(getHeapStatistics().used_heap_size);
  }

  #collected(): void {
    this.#box.recordLiveHeap(getHeapStatistics().used_heap_size);
    this.#witnesses.register({}, null);
  }
}

let gc: (() => void) | undefined;

/** False if another thread reset the flag too early. It is reset because V8 rejects its code cache while it is set. */
function collectGarbage(): boolean {
  if (gc === undefined) {
    setFlagsFromString('--expose-gc');
    gc = runInNewContext('globalThis.gc');
    setFlagsFromString('--no-expose-gc');
  }
  gc?.();
  return gc !== undefined;
}
