import type { Session } from 'node:inspector/promises';
import { getHeapStatistics } from 'node:v8';
import { measureMemory, runInNewContext } from 'node:vm';
import { afterIo } from '../../clock.ts';
import { timers } from '../../timers.ts';
import { externalBytes } from './external-memory.ts';
import type { FlightRecorder } from './flight-recorder.ts';

/**
 * V8 lets a heap grow to a multiple of its live size, which can take hours. A collection is forced after this much growth,
 * which is at least the new space of a node's actor. So a quiet thread is left alone, and a leak still shows.
 */
const REFRESH_GROWTH_BYTES = 8 * 2 ** 20;
/** A thread that was collected more recently is busy, and needs no help. */
const MIN_AGE_MS = 120_000;
/** Collecting this much blocks the thread for some tens of milliseconds. A larger heap waits for V8's own collections. */
const QUICK_BYTES = 64 * 2 ** 20;
/** Up to this size, a heap may be mostly the garbage of its start, such as a parsed genesis file. */
const MAX_STARTED_BYTES = 4 * QUICK_BYTES;
/** By then, a thread that has started or restarted has caught up with its work. */
const SETTLED_MS = 20_000;
/** A process that uses more cores than this is under load. */
const QUIET_CORES = 0.2;
/** While a thread starts, it checks this often whether its buffers have grown by this much. */
const START_CHECK_MS = 5;
const START_GROWTH_BYTES = 2 ** 20;

/**
 * Records the live heap of this thread: its size after a full garbage collection. The size in use says little, because
 * a heap may grow to several times its live size between collections.
 */
export class Collector {
  readonly #box: FlightRecorder;
  readonly #maxExternalBytes: number;
  /** Symbols begin in the old generation. A minor collection would finalize an object too. */
  readonly #witnesses = new FinalizationRegistry(() => this.#collected());
  #checkedMs: number;
  #refreshedMs: number;
  #liveBytes = 0;
  #collection: Promise<void> | undefined;

  constructor(box: FlightRecorder, maxExternalMb: number, nowMs: number) {
    this.#box = box;
    this.#maxExternalBytes = maxExternalMb * 2 ** 20;
    this.#checkedMs = nowMs;
    this.#refreshedMs = nowMs;
    this.#witnesses.register(Symbol(), null);
  }

  /** Calls `report`, after a collection if the thread is above a limit, so that garbage is never taken for a leak. */
  check(nowMs: number, report: () => void): void {
    this.#checkedMs = nowMs;
    const heap = getHeapStatistics();
    const usedBytes = heap.used_heap_size;
    if (usedBytes > this.#box.heapLimitBytes || this.#exceedsExternalLimit(externalBytes(heap))) {
      this.#collection ??= this.#collect().then(() => {
        this.#collection = undefined;
        this.#recordLiveHeap();
        report();
      });
      return;
    }
    const hasGrown = usedBytes - this.#liveBytes >= REFRESH_GROWTH_BYTES;
    if (hasGrown && nowMs - this.#refreshedMs >= MIN_AGE_MS && usedBytes < QUICK_BYTES) this.#refresh(nowMs);
    report();
  }

  #exceedsExternalLimit(bytes: number): boolean {
    return bytes > this.#maxExternalBytes + this.#box.reservedBytes;
  }

  async #collect(): Promise<void> {
    const gc = findExposedGc();
    if (gc === undefined) return collectWithoutFlag();
    // This task has read the WebAssembly memories, which keeps them.
    await new Promise<void>(afterIo);
    gc();
    // Buffers are freed in the background, and the next collection waits for that.
    if (this.#exceedsExternalLimit(externalBytes())) gc();
  }

  /** This only serves a node's statistics, which are not worth the slower kind of collection. */
  #refresh(nowMs: number): void {
    this.#refreshedMs = nowMs;
    const gc = findExposedGc();
    if (gc === undefined) return;
    gc();
    this.#recordLiveHeap();
  }

  #collected(): void {
    this.#recordLiveHeap();
    this.#witnesses.register(Symbol(), null);
  }

  #recordLiveHeap(): void {
    this.#refreshedMs = this.#checkedMs;
    this.#liveBytes = getHeapStatistics().used_heap_size;
    this.#box.recordLiveHeap(this.#liveBytes);
  }
}

/**
 * Frees dead buffers soon. Loading a state allocates little else, so V8 would let tens of megabytes of them pile up. The
 * allocator cannot return those pages later, because the tables that stay have been allocated behind them.
 * @returns a function that ends this
 */
export function collectDuringStart(): () => void {
  let floorBytes = getHeapStatistics().external_memory;
  const timer = setInterval(() => {
    const bytes = getHeapStatistics().external_memory;
    const hasGrown = bytes - floorBytes >= START_GROWTH_BYTES;
    if (hasGrown) findExposedGc()?.({ type: 'minor' });
    if (hasGrown || bytes < floorBytes) floorBytes = bytes;
  }, START_CHECK_MS).unref();
  return () => clearInterval(timer);
}

/**
 * Returns the memory that this thread needed only to start. An ordinary collection neither compacts the heap nor
 * shrinks the young generation. This one takes about three times as long, so it runs once. It also discards
 * optimized code, so it waits until the process is quiet.
 */
export function compactAfterStart(): void {
  const compact = async (): Promise<void> => {
    const isBelow = (bytes: number): boolean => getHeapStatistics().used_heap_size < bytes;
    if (!isBelow(MAX_STARTED_BYTES)) return;
    const gc = findExposedGc();
    if (gc === undefined) return isBelow(QUICK_BYTES) ? collectWithoutFlag() : undefined;
    // An ordinary collection may leave a heap that is small enough to compact.
    if (!isBelow(QUICK_BYTES)) gc();
    if (isBelow(QUICK_BYTES)) gc({ type: 'major', flavor: 'last-resort' });
  };
  timers.setTimeout(() => whenQuiet(compact), SETTLED_MS / 2).unref();
}

function whenQuiet(task: () => Promise<void>): void {
  const [before, windowMs] = [process.cpuUsage(), SETTLED_MS / 2];
  timers
    .setTimeout(() => {
      const { user, system } = process.cpuUsage(before);
      if ((user + system) / 1_000 < QUIET_CORES * windowMs) void task();
      else whenQuiet(task);
    }, windowMs)
    .unref();
}

type Gc = (options?: object) => void;

let exposedGc: Gc | undefined;
let session: Session | undefined;

/** A new context has `gc` while `--expose-gc` is set, as it is in a node (v8-flags.ts). */
export function findExposedGc(): Gc | undefined {
  exposedGc ??= runInNewContext('globalThis.gc');
  return exposedGc;
}

/** Collects and compacts in a later task. The inspector's session stays within this thread, and opens no port. */
export async function collectWithoutFlag(): Promise<void> {
  try {
    const inspector = await import('node:inspector/promises');
    if (session === undefined) {
      session = new inspector.Session();
      session.connect();
    }
    await session.post('HeapProfiler.collectGarbage');
  } catch {
    // The permission model forbids the inspector. This collects too, but prints that it is experimental.
    await measureMemory({ execution: 'eager' });
  }
}
