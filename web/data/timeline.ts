import type { ActorStats } from '#api/routes/diagnostics.ts';
import { type Point, SPAN_MS } from './samples.ts';

/** A period in which an actor was down. */
export interface Outage {
  readonly fromMs: number;
  /** Null while the actor is still down. */
  readonly toMs: number | null;
  /** Error code of the crash. */
  readonly reason: string;
}

/** An actor's recent outages, oldest first. The supervisor dates each crash, so none is missed between two events. */
export function updateOutages(known: readonly Outage[], nowMs: number, actor: ActorStats): readonly Outage[] {
  const { phase, last_death, recovery_ms } = actor;
  if (last_death === null) return [];
  const fromMs = Date.parse(last_death.time);
  const latest = { fromMs, toMs: phase === 'running' ? fromMs + (recovery_ms ?? 0) : null, reason: last_death.code };
  const earlier = known.filter((one) => one.fromMs < fromMs).map((one) => ({ ...one, toMs: one.toMs ?? fromMs }));
  return [...earlier, latest].filter(({ toMs }) => toMs === null || toMs >= nowMs - SPAN_MS);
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
