import type { RecorderReading } from '../actor/flight-recorder.ts';

/** The interval of checks. A loop can take a gigabyte in a second. A check reads one small file. */
export const RUNAWAY_CHECK_MS = 100;

/** After this much growth of the process, a thread is asked for a heartbeat, to show that it is not blocked. */
const PROBE_BYTES = 32 * 2 ** 20;

/** What is known of a thread since its last heartbeat. */
interface Silence {
  readonly beats: number;
  /** The size of the process when the heartbeat was seen. */
  readonly residentBytes: number;
  isProbed: boolean;
}

export interface RunawayFindings<Thread> {
  /** The threads to ask for a heartbeat. */
  readonly probe: Thread[];
  /** The thread to blame for this growth of the process. */
  readonly suspect: { readonly thread: Thread; readonly grownBytes: number } | null;
}

/**
 * Finds a thread that allocates without returning to its event loop, and so never reports its size. It would exhaust the
 * machine or abort the process before it counts as stalled. When the process grows, every thread is asked for a
 * heartbeat, and the growth is put down to the one that has been silent longest.
 */
export class RunawayDetector<Thread extends object> {
  readonly #silences = new WeakMap<Thread, Silence>();

  check(
    threads: ReadonlyMap<Thread, Pick<RecorderReading, 'beats' | 'beatMs'>>,
    residentBytes: number,
  ): RunawayFindings<Thread> {
    const probe: Thread[] = [];
    let suspect: RunawayFindings<Thread>['suspect'] = null;
    for (const [thread, { beats }] of [...threads].sort(([, a], [, b]) => a.beatMs - b.beatMs)) {
      const silence = this.#silences.get(thread);
      if (silence?.beats !== beats) {
        this.#silences.set(thread, { beats, residentBytes, isProbed: false });
        continue;
      }
      const grownBytes = residentBytes - silence.residentBytes;
      if (silence.isProbed) {
        suspect ??= { thread, grownBytes };
      } else if (grownBytes > PROBE_BYTES) {
        silence.isProbed = true;
        probe.push(thread);
      }
    }
    return { probe, suspect };
  }
}
