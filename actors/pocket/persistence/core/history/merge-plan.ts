/** A row of table `index_segment`. */
export interface Segment {
  readonly id: bigint;
  /** 1 for a segment of the tail's blocks, and a merge adds 1. Up to version 0.6.0, each commit wrote one of level 0. */
  readonly level: number;
  readonly state: 'building' | 'ready' | 'dropped';
  /** Its entries count only for these heights. */
  readonly first_height: bigint;
  readonly last_height: bigint;
  /** The first height before any pruning. */
  readonly written_from: bigint;
  readonly transactions: bigint;
  /** While building: the IDs of the segments that it merges, separated by commas. */
  readonly sources: string;
  /** While building: all entries below this one are written. Null before the first step. */
  readonly progress: Uint8Array | null;
}

/** Segments per merge. A level has fewer when merging keeps up, so a lookup probes O(log n) segments. */
const FAN_IN = 16;

/** A pause lasts this many times as long as the step before it, so merging takes a tenth of the time. */
const PAUSE_FACTOR = 9;
/** A step that has waited for a lock, or has written a checkpoint, is not followed by a longer pause. */
const MAX_PAUSE_MS = 1_000;
/** With this many more segments in a level, merging no longer pauses. */
const MAX_BACKLOG = 8;

export type MergeTask =
  | { readonly kind: 'begin'; readonly level: number; readonly sources: readonly Segment[] }
  | { readonly kind: 'continue'; readonly target: Segment }
  | { readonly kind: 'delete'; readonly target: Segment };

/**
 * The most urgent work. Lower levels come first, so a merge that takes hours never lets small segments pile up.
 * @param segments by ascending height
 */
export function planMerge(segments: readonly Segment[]): MergeTask | null {
  const building = segments.filter(({ state }) => state === 'building');
  const busy = mergingIds(segments);
  const isFree = ({ id }: Segment): boolean => !busy.has(String(id));
  const dropped = segments.find(({ state }) => state === 'dropped');
  for (let level = 0; segments.some((segment) => segment.level >= level); level++) {
    const target = building.find((segment) => segment.level === level + 1);
    if (target !== undefined) return { kind: 'continue', target };
    const ready = segments.filter((segment) => segment.level === level && segment.state === 'ready');
    const sources = level === 0 ? ready : ready.slice(0, FAN_IN);
    const isDue = ready.length >= (level === 0 ? 1 : FAN_IN);
    if (isDue && sources.every(isFree)) return { kind: 'begin', level: level + 1, sources };
    if (dropped !== undefined) return { kind: 'delete', target: dropped };
  }
  const wasteful = segments.find((segment) => segment.state === 'ready' && isMostlyPruned(segment));
  return wasteful === undefined ? null : { kind: 'begin', level: wasteful.level, sources: [wasteful] };
}

/** How long merging yields to blocks after a step. The pauses shrink as it falls behind, so lookups stay quick. */
export function mergePauseMs(segments: readonly Segment[], stepMs: number): number {
  // Pruned entries are removed only when no merge is due, which pauses could prevent for ever.
  const busy = mergingIds(segments);
  if (segments.some((one) => one.state === 'ready' && isMostlyPruned(one) && !busy.has(String(one.id)))) return 0;
  const counts = new Map<number, number>();
  for (const { level, state } of segments) if (state === 'ready') counts.set(level, (counts.get(level) ?? 0) + 1);
  const backlog = Math.max(FAN_IN, ...counts.values()) - FAN_IN;
  return Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * stepMs) * Math.max(0, 1 - backlog / MAX_BACKLOG);
}

function mergingIds(segments: readonly Segment[]): Set<string> {
  return new Set(segments.flatMap(({ state, sources }) => (state === 'building' ? sources.split(',') : [])));
}

function isMostlyPruned({ written_from, first_height, last_height }: Segment): boolean {
  return first_height - written_from > last_height - first_height;
}
