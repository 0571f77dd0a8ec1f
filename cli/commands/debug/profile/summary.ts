import type { CpuProfile } from '#runtime/supervision/threads/cpu-profile.ts';
import { formatColumns } from '../../../terminal/columns.ts';

/** V8's name for the time in which the event loop waits. */
const IDLE = '(idle)';

interface FunctionTime {
  readonly name: string;
  /** `file:line`. Empty for native code. */
  readonly location: string;
  /** The time in the function itself. */
  readonly self_ms: number;
  /** The time in it and in the functions that it called. */
  readonly total_ms: number;
}

export interface ProfileSummary {
  readonly duration_ms: number;
  readonly busy_ms: number;
  /** A thousand a second, unless the machine has no idle core. */
  readonly samples: number;
  /** By their own time, largest first. */
  readonly functions: readonly FunctionTime[];
}

/** Every sample counts the same, so a pause of the whole process is not charged to one function. */
export function summarizeProfile({ nodes, samples, startTime, endTime }: CpuProfile, top: number): ProfileSummary {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const parents = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id] as const)));
  const hits = new Map<number, number>();
  for (const id of samples) if (byId.get(id)!.callFrame.functionName !== IDLE) hits.set(id, (hits.get(id) ?? 0) + 1);
  const counts = new Map<string, { name: string; location: string; self: number; total: number }>();
  const countsOf = (id: number) => {
    const { functionName, url, lineNumber } = byId.get(id)!.callFrame;
    const [name, location] = [functionName || '(anonymous)', url && `${url}:${lineNumber + 1}`];
    const key = `${name} ${location}`;
    return counts.getOrInsertComputed(key, () => ({ name, location, self: 0, total: 0 }));
  };
  for (const [id, count] of hits) {
    countsOf(id).self += count;
    // A recursive function counts once.
    const stack = new Set<{ total: number }>();
    for (let at: number | undefined = id; at !== undefined; at = parents.get(at)) stack.add(countsOf(at));
    for (const caller of stack) caller.total += count;
  }
  const durationMs = (endTime - startTime) / 1_000;
  const toMs = (count: number): number => Math.round((count / Math.max(1, samples.length)) * durationMs);
  const sampled = [...counts.values()].filter(({ self }) => self > 0).sort((a, b) => b.self - a.self);
  return {
    duration_ms: Math.round(durationMs),
    busy_ms: toMs(sampled.reduce((sum, { self }) => sum + self, 0)),
    samples: samples.length,
    functions: sampled
      .slice(0, top)
      .map(({ name, location, self, total }) => ({ name, location, self_ms: toMs(self), total_ms: toMs(total) })),
  };
}

export function formatSummary(actor: string, { duration_ms, busy_ms, samples, functions }: ProfileSummary): string[] {
  const percent = (partMs: number, wholeMs: number): string => ((100 * partMs) / Math.max(1, wholeMs)).toFixed(1);
  const heading = `${actor} was busy for ${percent(busy_ms, duration_ms)} % of ${(duration_ms / 1_000).toFixed(1)} s (${samples} samples).`;
  const rows = functions.map(({ name, location, self_ms, total_ms }) => [
    ...[percent(self_ms, busy_ms), self_ms, total_ms],
    ...[name.slice(0, 60), location],
  ]);
  if (rows.length === 0) return [heading];
  return [heading, '', ...formatColumns([['self %', 'self ms', 'total ms', 'function', 'location'], ...rows], [3, 4])];
}
