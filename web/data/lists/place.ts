/** Which page of a list is shown. It is one parameter of the URL, so that it outlasts Back and a reload. */
export interface Place {
  readonly side: 'after' | 'before';
  /** Undefined: the first page, or `before` the end, the last. */
  readonly cursor: string | undefined;
}

export const FIRST: Place = { side: 'after', cursor: undefined };
export const LAST: Place = { side: 'before', cursor: undefined };

export function parsePlace(text = ''): Place {
  if (text === 'last') return LAST;
  const [, side, cursor] = /^(after|before)\.(.+)$/s.exec(text) ?? [];
  return side === undefined ? FIRST : { side: side as Place['side'], cursor };
}

export function formatPlace({ side, cursor }: Place): string {
  if (cursor !== undefined) return `${side}.${cursor}`;
  return side === 'before' ? 'last' : '';
}

/** The neighbours of a page; undefined at an end. @param reached the `next_cursor` of that page */
export function findNeighbours(
  { side, cursor }: Place,
  reached: string | undefined,
): Record<'previous' | 'next', Place | undefined> {
  const [start, end] = side === 'after' ? [cursor, reached] : [reached, cursor];
  return {
    previous: start === undefined ? undefined : { side: 'before', cursor: start },
    next: end === undefined ? undefined : { side: 'after', cursor: end },
  };
}
