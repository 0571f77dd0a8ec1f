/** Averaging window. Threads report their CPU time every two seconds. */
const SPAN_MS = 10_000;
/** Readings kept per actor: enough for one window. */
const MAX_READINGS = 16;

interface Reading {
  readonly atMs: number;
  readonly cpuSeconds: number;
}

/** CPU time that an actor has used since it last started. */
interface Used extends Reading {
  readonly name: string;
  readonly incarnation: number;
  readonly uptimeMs: number;
}

/** Derives each actor's CPU usage, in cores, from its cumulative CPU time. */
export class CpuUsage {
  readonly #actors = new Map<string, { incarnation: number; readings: Reading[] }>();

  /** Records a reading. Returns the usage over the window, or since the actor started if that is shorter. */
  record({ name, incarnation, uptimeMs, atMs, cpuSeconds }: Used): number {
    let actor = this.#actors.get(name);
    if (actor?.incarnation !== incarnation) {
      actor = { incarnation, readings: [{ atMs: atMs - uptimeMs, cpuSeconds: 0 }] };
      this.#actors.set(name, actor);
    }
    const { readings } = actor;
    readings.push({ atMs, cpuSeconds });
    while (readings.length > 2 && (readings[1]!.atMs <= atMs - SPAN_MS || readings.length > MAX_READINGS)) {
      readings.shift();
    }
    const [oldest] = readings;
    const spanSeconds = (atMs - oldest!.atMs) / 1_000;
    return spanSeconds > 0 ? Math.round((100 * (cpuSeconds - oldest!.cpuSeconds)) / spanSeconds) / 100 : 0;
  }
}
