/** A row of table `index_segment`. */
export interface Segment {
  readonly id: bigint;
  /** 0 for the segment of one commit. A merge adds 1. */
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

/** Segments per merge above the tail. A level has fewer when merging keeps up, so a lookup probes O(log n) segments. */
const FAN_IN = 8;

export type MergeTask =
  | { readonly kind: 'begin'; readonly level: number; readonly sources: readonly Segment[] }
  | { readonly kind: 'continue'; readonly target: Segment }
  | { readonly kind: 'delete'; readonly target: Segment };

/** The segments that commits wrote and that are not merged yet. */
export function tailOf(segments: readonly Segment[]): Segment[] {
  return segments.filter(({ level, state }) => level === 0 && state === 'ready');
}

/**
 * The most urgent work. Lower levels come first, so a merge that takes hours never holds up the tail.
 * @param segments by ascending height
 * @param tailUpTo the tail is merged if it starts at or below this height
 */
export function planMerge(segments: readonly Segment[], tailUpTo: bigint): MergeTask | null {
  const building = segments.filter(({ state }) => state === 'building');
  const busy = new Set(building.flatMap(({ sources }) => sources.split(',')));
  const isFree = ({ id }: Segment): boolean => !busy.has(String(id));
  const dropped = segments.find(({ state }) => state === 'dropped');
  for (let level = 0; segments.some((segment) => segment.level >= level); level++) {
    const target = building.find((segment) => segment.level === level + 1);
    if (target !== undefined) return { kind: 'continue', target };
    const ready = segments.filter((segment) => segment.level === level && segment.state === 'ready');
    const sources = level === 0 ? ready : ready.slice(0, FAN_IN);
    const isDue = level === 0 ? ready.some(({ first_height }) => first_height <= tailUpTo) : ready.length >= FAN_IN;
    if (isDue && sources.every(isFree)) return { kind: 'begin', level: level + 1, sources };
    if (dropped !== undefined) return { kind: 'delete', target: dropped };
  }
  const wasteful = segments.find(
    (segment) => segment.state === 'ready' && segment.level > 0 && isMostlyPruned(segment),
  );
  return wasteful === undefined ? null : { kind: 'begin', level: wasteful.level, sources: [wasteful] };
}

function isMostlyPruned({ written_from, first_height, last_height }: Segment): boolean {
  return first_height - written_from > last_height - first_height;
}
