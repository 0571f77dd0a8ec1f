import type { BroadcastRecord } from '../../protocol.ts';

type Known = Pick<BroadcastRecord, 'id' | 'author' | 'height' | 'size' | 'announcedAtMs' | 'parent'> & {
  readonly children: readonly string[];
  readonly neighbours: readonly string[];
};

/** The record of a broadcast that has just been announced. */
export function newRecord(known: Known): BroadcastRecord {
  const { id, author, height, size, announcedAtMs, parent } = known;
  const isOwn = parent === null;
  return {
    id,
    author,
    height,
    size,
    announcedAtMs,
    parent,
    children: [...known.children],
    neighbours: [...known.neighbours],
    source: isOwn ? 'self' : null,
    from: null,
    elapsedMs: isOwn ? 0 : null,
    copiesReceived: 0,
    copiesSent: 0,
    requests: 0,
  };
}
