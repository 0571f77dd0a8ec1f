import type { RecorderReading } from '../../actor/vitals/flight-recorder.ts';
import { CodedError } from '../../errors.ts';
import type { LimitNames, ThreadLimits } from '../child-spec.ts';
import { checkIntervalMs, MAX_WAIT_MS, OwnTime, type ThreadUsage, UNKNOWN_USAGE } from './own-time.ts';

/** The interval of heartbeats and checks for a thread with these limits. */
export function watchIntervalMs({ stallMs }: ThreadLimits): number {
  return checkIntervalMs(stallMs);
}

/** How much a blocked thread may grow, besides what it has reserved. */
export function growthLimitMb({ maxHeapMb, maxExternalMb }: ThreadLimits): number {
  return Math.max(maxHeapMb, maxExternalMb);
}

/** True if the watchdog gave up on a thread that was waiting for a disk or a core. */
export function isCausedByMachine({ code, data }: CodedError): boolean {
  return code === 'ACTOR_STALLED' && Number(data.waited_ms) >= MAX_WAIT_MS;
}

/** Consecutive heartbeats that must exceed the limit of buffers, because a burst of messages may hold them briefly. */
const OVER_LIMIT_CHECKS = 2;

const NODE_KEYS: LimitNames = {
  heap: 'supervision.max_heap_mb',
  external: 'supervision.max_external_mb',
  stall: 'supervision.stall_timeout_ms',
};

type Resource = 'the disk' | 'a CPU core';

interface Watched {
  usage?(): ThreadUsage;
}

/**
 * Monitors one thread through its shared memory. It counts its own checks instead of elapsed time: after the process
 * was suspended or the machine slept, every heartbeat is old through no fault of the thread.
 */
export class Watchdog {
  readonly #actor: string;
  readonly #limits: ThreadLimits;
  readonly #names: LimitNames;
  #beats = -1;
  #steps = -1;
  /** The time since the thread last made progress. */
  #silence: OwnTime | null = null;
  #awaited: Resource | null = null;
  #over = 0;
  #checkedMs = Number.POSITIVE_INFINITY;

  constructor(actor: string, limits: ThreadLimits) {
    this.#actor = actor;
    this.#limits = limits;
    this.#names = limits.names ?? NODE_KEYS;
  }

  /** What the thread has been waiting for, if that has taken longer than its stall timeout. */
  get awaited(): Resource | null {
    return this.#awaited;
  }

  /** Returns the reason to terminate the thread, or null. @param nowMs monotonic time */
  check(reading: RecorderReading, nowMs: number, thread: Watched): CodedError | null {
    const verdict = this.#checkStall(reading, nowMs, thread) ?? this.#checkExternal(reading);
    this.#checkedMs = nowMs;
    this.#beats = reading.beats;
    this.#steps = reading.steps;
    return verdict;
  }

  /** A thread collects its garbage before it reports a heap above the limit, so both sizes are then the live one. */
  checkHeap({ heapBytes, liveHeapBytes, heapLimitBytes }: RecorderReading): CodedError | null {
    if (Math.min(heapBytes, liveHeapBytes) <= heapLimitBytes) return null;
    const [usedMb, limitMb] = [toMb(liveHeapBytes), toMb(heapLimitBytes)];
    return new CodedError(
      'ERR_WORKER_OUT_OF_MEMORY',
      `${this.#actor} holds ${usedMb} MiB in its heap, more than the ${limitMb} MiB that ${this.#names.heap} allows it`,
      { actor: this.#actor, heap_bytes: liveHeapBytes, limit_mb: limitMb },
    );
  }

  /** How much the thread may grow while it is blocked, in heap and buffers together. */
  growthLimitBytes({ reservedBytes }: RecorderReading): number {
    return growthLimitMb(this.#limits) * 2 ** 20 + reservedBytes;
  }

  describeGrowth(reading: RecorderReading, grownBytes: number): CodedError {
    const limitMb = toMb(this.growthLimitBytes(reading));
    const { heap, external } = this.#names;
    return new CodedError(
      'ERR_WORKER_OUT_OF_MEMORY',
      `${this.#actor} grew by ${toMb(grownBytes)} MiB while its event loop was blocked, more than the ${limitMb} MiB that ${heap} or ${external} allows it`,
      { actor: this.#actor, grown_bytes: grownBytes, limit_mb: limitMb },
    );
  }

  #checkStall({ beats, beatMs, steps }: RecorderReading, nowMs: number, thread: Watched): CodedError | null {
    const { stallMs } = this.#limits;
    const intervalMs = watchIntervalMs(this.#limits);
    const hasProgressed = beats !== this.#beats || steps !== this.#steps;
    if (hasProgressed || nowMs < beatMs + intervalMs) {
      this.#silence = null;
      this.#awaited = null;
      return null;
    }
    const usage = thread.usage?.() ?? UNKNOWN_USAGE;
    this.#silence ??= new OwnTime();
    // A late check means that the main thread was delayed, so it counts as one interval at most.
    this.#silence.add(Math.min(nowMs - this.#checkedMs, intervalMs), usage);
    if (this.#silence.waitedMs >= stallMs) this.#awaited = usage.state === 'disk' ? 'the disk' : 'a CPU core';
    return this.#silence.hasReached(stallMs) ? this.#describeStall(this.#silence) : null;
  }

  #describeStall({ ownMs, waitedMs }: OwnTime): CodedError {
    const { stallMs } = this.#limits;
    const message =
      ownMs >= stallMs
        ? `the event loop of ${this.#actor} was blocked for ${stallMs} ms, the limit of ${this.#names.stall}`
        : `${this.#actor} waited ${Math.round(waitedMs / 1_000)} s for ${this.#awaited}. Check the machine`;
    const data = { actor: this.#actor, stall_ms: stallMs, waited_ms: Math.round(waitedMs) };
    return new CodedError('ACTOR_STALLED', message, data);
  }

  #checkExternal({ beats, externalBytes, reservedBytes }: RecorderReading): CodedError | null {
    const limitBytes = this.#limits.maxExternalMb * 2 ** 20 + reservedBytes;
    if (externalBytes <= limitBytes) this.#over = 0;
    else if (beats !== this.#beats) this.#over++;
    if (this.#over < OVER_LIMIT_CHECKS) return null;
    const [usedMb, limitMb] = [toMb(externalBytes), toMb(limitBytes)];
    return new CodedError(
      'ACTOR_OUT_OF_MEMORY',
      `${this.#actor} holds ${usedMb} MiB in buffers, more than the ${limitMb} MiB that ${this.#names.external} allows it`,
      { actor: this.#actor, external_bytes: externalBytes, limit_mb: limitMb },
    );
  }
}

function toMb(bytes: number): number {
  return Math.round(bytes / 2 ** 20);
}
