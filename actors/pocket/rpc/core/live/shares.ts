/** Averaging window. Threads report their CPU time every two seconds. */
const SPAN_ms = 10_000;
/** Readings kept per actor: enough for one window. */
const MAX_READINGS = 16;

interface Reading {
  readonly at_ms: number;
  readonly cpu_s: number;
}

/** CPU time that an actor has used since it last started. */
interface Used extends Reading {
  readonly name: string;
  readonly incarnation: number;
  readonly uptime_ms: number;
}

/** Derives each actor's CPU usage, in cores, from its cumulative CPU time. */
export class CpuUsage {
  readonly #actors = new Map<string, { incarnation: number; readings: Reading[] }>();

  /** Records a reading. Returns the usage over the window, or since the actor started if that is shorter. */
  record({ name, incarnation, uptime_ms, at_ms, cpu_s }: Used): number {
    let actor = this.#actors.get(name);
    if (actor?.incarnation !== incarnation) {
      actor = { incarnation, readings: [{ at_ms: at_ms - uptime_ms, cpu_s: 0 }] };
      this.#actors.set(name, actor);
    }
    const { readings } = actor;
    readings.push({ at_ms, cpu_s });
    while (readings.length > 2 && (readings[1]!.at_ms <= at_ms - SPAN_ms || readings.length > MAX_READINGS)) {
      readings.shift();
    }
    const [oldest] = readings;
    const span_s = (at_ms - oldest!.at_ms) / 1_000;
    return span_s > 0 ? Math.round((100 * (cpu_s - oldest!.cpu_s)) / span_s) / 100 : 0;
  }
}
