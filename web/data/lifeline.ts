import type { Figures } from './answers.ts';
import { type Point, SPAN_ms } from './samples.ts';

/** A period in which an actor was down. */
export interface Outage {
  readonly from_ms: number;
  /** Null while the actor is still down. */
  readonly to_ms: number | null;
  /** Error code of the crash. */
  readonly reason: string;
}

/** An actor's recent outages, oldest first. The supervisor dates each crash, so one between two events is not missed. */
export function updateOutages(known: readonly Outage[], nowMs: number, actor: Figures): readonly Outage[] {
  const { phase, last_death, recovery_ms } = actor;
  if (last_death === null) return [];
  const from_ms = Date.parse(last_death.time);
  const latest = { from_ms, to_ms: phase === 'running' ? from_ms + (recovery_ms ?? 0) : null, reason: last_death.code };
  const earlier = known.filter((one) => one.from_ms < from_ms).map((one) => ({ ...one, to_ms: one.to_ms ?? from_ms }));
  return [...earlier, latest].filter(({ to_ms }) => to_ms === null || to_ms >= nowMs - SPAN_ms);
}

/**
 * CPU usage as an SVG path in a box of SPAN_ms × 1, closed at the bottom. Unknown values leave a gap.
 * @param nowMs the right edge
 */
export function lifePath(cpu: readonly Point[], nowMs: number): string {
  let path = '';
  let last: number | null = null;
  for (const { at_ms, value } of [...cpu, { at_ms: nowMs, value: null }]) {
    if (value === null) {
      if (last !== null) path += `L${last} 1Z`;
      last = null;
      continue;
    }
    const x = Math.round(at_ms - (nowMs - SPAN_ms));
    if (last === null) path += `M${x} 1`;
    path += `L${x} ${(1 - Math.min(1, Math.sqrt(value))).toFixed(3)}`;
    last = x;
  }
  return path;
}
