import type { ActorStats } from '#api/routes/diagnostics.ts';
import { type Point, SPAN_MS } from './samples.ts';

/** A period in which an actor was down. */
interface Outage {
  readonly fromMs: number;
  /** Null while the actor is still down. */
  readonly toMs: number | null;
  /** Error code of the crash. */
  readonly reason: string;
}

/** The outages of an actor that reach into the timeline, oldest first. The supervisor keeps them, so a reload loses none. */
export function listOutages({ outages = [] }: Pick<ActorStats, 'outages'>, nowMs: number): Outage[] {
  return outages
    .map(({ time, code, recovery_ms }) => {
      const fromMs = Date.parse(time);
      return { fromMs, toMs: recovery_ms === null ? null : fromMs + recovery_ms, reason: code };
    })
    .filter(({ toMs }) => toMs === null || toMs >= nowMs - SPAN_MS);
}

/**
 * CPU usage as an SVG path in a box of SPAN_MS × 1, closed at the bottom. Unknown values leave a gap.
 * @param nowMs the right edge
 */
export function cpuPath(cpu: readonly Point[], nowMs: number): string {
  let path = '';
  let last: number | null = null;
  for (const { atMs, value } of [...cpu, { atMs: nowMs, value: null }]) {
    if (value === null) {
      if (last !== null) path += `L${last} 1Z`;
      last = null;
      continue;
    }
    const x = Math.round(atMs - (nowMs - SPAN_MS));
    if (last === null) path += `M${x} 1`;
    path += `L${x} ${(1 - Math.min(1, Math.sqrt(value))).toFixed(3)}`;
    last = x;
  }
  return path;
}
