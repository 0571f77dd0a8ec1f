import type { RecorderReading } from '../../actor/vitals/flight-recorder.ts';

/** The interval of checks while a thread is suspected. Each one wakes the supervisor, and reads one small file. */
export const RUNAWAY_CHECK_MS = 100;

/** About the most that one thread can take: Linux must clear each new page. */
const FASTEST_GROWTH_MB_PER_MS = 1.7;

/** Once a second is too rare at any limit, because V8 aborts the process when one array outgrows about a gigabyte. */
const MAX_CALM_CHECK_MS = 500;

/**
 * The interval of checks while no thread is suspected. A runaway is ended only above its limit, so it is enough to
 * notice it one check before it can get there.
 */
export function calmCheckMs(limitMb: number): number {
  const leadMs = Math.floor(limitMb / FASTEST_GROWTH_MB_PER_MS) - RUNAWAY_CHECK_MS;
  return Math.min(MAX_CALM_CHECK_MS, Math.max(RUNAWAY_CHECK_MS, leadMs));
}

/** After the process has changed by this much, a thread is asked for a heartbeat, or measured again. */
const STEP_BYTES = 32 * 2 ** 20;

/** The checks for which a measurement may be on its way back. */
const ANSWER_CHECKS = 2;

type Reading = Pick<RecorderReading, 'beats' | 'heapBytes' | 'externalBytes'>;

/** What the detector can do to its thread. */
export interface RunawaySuspect {
  /** Asks for a heartbeat. */
  probe(): void;
  /** Asks for the size of its heap and buffers. A thread that cannot be interrupted never answers. */
  measure(answer: (bytes: number) => void): void;
  /** See `ThreadUsage`. */
  touchedBytes(): number | undefined;
  read(): Reading;
  /** How much it may grow between two heartbeats. */
  limitBytes(): number;
  end(grownBytes: number): void;
}

/** What is known of a thread since its last heartbeat. */
interface Silence {
  readonly beats: number;
  /** The smallest size of the process. */
  residentBytes: number;
  isProbed: boolean;
  measurement?: Measurement;
}

/** The last request for a thread's size, with the figures of that moment. */
interface Measurement {
  readonly residentBytes: number;
  readonly touchedBytes: number | undefined;
  checks: number;
  isAnswered: boolean;
}

/**
 * Ends a thread that allocates without returning to its event loop, and so never reports its size. It would exhaust the
 * machine or abort the process before it counts as stalled. Growth of the process only raises the suspicion, because
 * any thread may cause it. The evidence is always the thread's own.
 */
export class RunawayDetector {
  readonly #thread: RunawaySuspect;
  #silence: Silence | undefined;

  constructor(thread: RunawaySuspect) {
    this.#thread = thread;
  }

  /** True if the process has grown since the thread's last heartbeat. */
  get isSuspicious(): boolean {
    return this.#silence?.isProbed === true;
  }

  /** @param lastBytes the size of the process at the previous check */
  check(residentBytes: number, lastBytes: number): void {
    const { beats } = this.#thread.read();
    // The heartbeat may have come just after the last check, and all the growth after that.
    if (this.#silence?.beats !== beats) this.#silence = { beats, residentBytes: lastBytes, isProbed: false };
    const silence = this.#silence;
    silence.residentBytes = Math.min(silence.residentBytes, residentBytes);
    const grownBytes = residentBytes - silence.residentBytes;
    if (grownBytes <= STEP_BYTES) return;
    if (!silence.isProbed) {
      // A responsive thread collects its garbage, and reports to the watchdog.
      silence.isProbed = true;
      this.#thread.probe();
      return;
    }
    if (grownBytes <= this.#thread.limitBytes()) return;
    const last = silence.measurement;
    if (last?.isAnswered === false) this.#checkUnanswered(last, residentBytes);
    else if (!last || Math.abs(residentBytes - last.residentBytes) > STEP_BYTES) this.#measure(silence, residentBytes);
  }

  #measure(silence: Silence, residentBytes: number): void {
    const measurement = { residentBytes, touchedBytes: this.#thread.touchedBytes(), checks: 0, isAnswered: false };
    silence.measurement = measurement;
    this.#thread.measure((bytes) => {
      measurement.isAnswered = true;
      const { beats, heapBytes, externalBytes } = this.#thread.read();
      if (beats === silence.beats) this.#endIfAboveLimit(bytes - heapBytes - externalBytes);
    });
  }

  /** Page faults also count memory that was freed again, so they are used only if the thread cannot be measured. */
  #checkUnanswered(measurement: Measurement, residentBytes: number): void {
    if (++measurement.checks <= ANSWER_CHECKS || measurement.touchedBytes === undefined) return;
    const touchedBytes = (this.#thread.touchedBytes() ?? 0) - measurement.touchedBytes;
    this.#endIfAboveLimit(Math.min(touchedBytes, residentBytes - measurement.residentBytes));
  }

  #endIfAboveLimit(grownBytes: number): void {
    if (grownBytes > this.#thread.limitBytes()) this.#thread.end(grownBytes);
  }
}
