import type { RecorderReading } from '../actor/flight-recorder.ts';
import { CodedError } from '../errors.ts';
import type { ThreadLimits } from './child-spec.ts';

/** The longest interval of heartbeats and watchdog checks. Each one wakes a thread. */
export const WATCH_MS = 1_000;

/** The interval for a thread with these limits. The timers drift, so one missed heartbeat must not be a stall. */
export function watchIntervalMs({ stallMs }: ThreadLimits): number {
  return Math.min(WATCH_MS, stallMs / 4);
}

/** Consecutive checks that must exceed the memory limit, because garbage counts until it is collected. */
const OVER_LIMIT_CHECKS = 2;

/**
 * Monitors one thread through its shared memory. It counts its own checks instead of elapsed time: after the process
 * was suspended or the machine slept, every heartbeat is old through no fault of the thread.
 */
export class Watchdog {
  readonly #actor: string;
  readonly #limits: ThreadLimits;
  #beats = -1;
  #silentMs = 0;
  #over = 0;
  #checkedMs = Number.POSITIVE_INFINITY;

  constructor(actor: string, limits: ThreadLimits) {
    this.#actor = actor;
    this.#limits = limits;
  }

  /** Returns the reason to terminate the thread, or null. @param nowMs monotonic time */
  check({ beats, externalBytes, reservedBytes }: RecorderReading, nowMs: number): CodedError | null {
    const sinceMs = Math.max(0, nowMs - this.#checkedMs);
    this.#checkedMs = nowMs;
    const isSilent = beats === this.#beats;
    this.#beats = beats;
    const { stallMs } = this.#limits;
    const maxExternalMb = this.#limits.maxExternalMb + Math.floor(reservedBytes / 2 ** 20);
    // A late check means that the main thread was delayed, so it counts as one interval at most.
    this.#silentMs = isSilent ? this.#silentMs + Math.min(sinceMs, watchIntervalMs(this.#limits)) : 0;
    if (this.#silentMs >= stallMs) return stalled(this.#actor, stallMs);
    if (externalBytes <= maxExternalMb * 2 ** 20) this.#over = 0;
    else if (!isSilent && ++this.#over >= OVER_LIMIT_CHECKS)
      return outOfMemory(this.#actor, externalBytes, maxExternalMb);
    return null;
  }

  /** A thread collects its garbage before it reports a heap above the limit, so both sizes are then the live one. */
  checkHeap({ heapBytes, liveHeapBytes, heapLimitBytes }: RecorderReading): CodedError | null {
    if (Math.min(heapBytes, liveHeapBytes) <= heapLimitBytes) return null;
    const [usedMb, limitMb] = [toMb(liveHeapBytes), toMb(heapLimitBytes)];
    return new CodedError(
      'ERR_WORKER_OUT_OF_MEMORY',
      `${this.#actor} holds ${usedMb} MiB in its heap, more than the ${limitMb} MiB that supervision.max_heap_mb allows it`,
      { actor: this.#actor, heap_bytes: liveHeapBytes, limit_mb: limitMb },
    );
  }

  /** @param grownBytes the growth of the process while the thread has been blocked. It may be heap or buffers. */
  checkGrowth({ reservedBytes }: RecorderReading, grownBytes: number): CodedError | null {
    const limitMb = Math.max(this.#limits.maxHeapMb, this.#limits.maxExternalMb) + toMb(reservedBytes);
    if (toMb(grownBytes) <= limitMb) return null;
    return new CodedError(
      'ERR_WORKER_OUT_OF_MEMORY',
      `the process grew by ${toMb(grownBytes)} MiB while the event loop of ${this.#actor} was blocked, more than the ${limitMb} MiB that supervision.max_heap_mb or max_external_mb allows it`,
      { actor: this.#actor, grown_bytes: grownBytes, limit_mb: limitMb },
    );
  }
}

function toMb(bytes: number): number {
  return Math.round(bytes / 2 ** 20);
}

function stalled(actor: string, stallMs: number): CodedError {
  return new CodedError('ACTOR_STALLED', `the event loop of ${actor} was blocked for ${stallMs} ms`, {
    actor,
    stall_ms: stallMs,
  });
}

function outOfMemory(actor: string, externalBytes: number, limitMb: number): CodedError {
  const usedMb = toMb(externalBytes);
  return new CodedError(
    'ACTOR_OUT_OF_MEMORY',
    `${actor} holds ${usedMb} MiB in buffers, more than the ${limitMb} MiB that supervision.max_external_mb allows it`,
    { actor, external_bytes: externalBytes, limit_mb: limitMb },
  );
}
