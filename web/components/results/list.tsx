import type { ComponentChildren } from 'preact';
import { FIRST, findNeighbours, formatPlace, LAST, type Place } from '../../data/lists/place.ts';
import type { ListState } from '../../data/lists/use-list.ts';
import { currentRoute } from '../../data/location.ts';
import { toHref } from '../../data/route.ts';
import { formatNumber } from '../../text/format.ts';
import { applyTyping, keepTyping } from '../typed-filter.ts';
import { Empty, QueryResult } from './query-result.tsx';

interface ListProps<Row> {
  readonly list: ListState<Row>;
  /** What the rows are, as in "blocks". */
  readonly what: string;
  /** Shows the rows of a page. It gets none only if the whole list is empty. */
  readonly children: (rows: readonly Row[]) => ComponentChildren;
}

/** The link's place is one in the list before a typed filter, so the first page of the matches comes instead. */
function turnPage(event: Event): void {
  if (applyTyping(event)) event.preventDefault();
}

/** One page of a list, with links to its neighbours and a note if the node lacks a part of the list. */
export function List<Row>({ list: { name, place, hasEnd, query }, what, children }: ListProps<Row>) {
  const { previous, next } = findNeighbours(place, query.value?.next_cursor);
  const { view, id, params } = currentRoute.value;
  const link = (text: string, to: Place | undefined | false) =>
    to && (
      <a href={toHref(view, id, { ...params, [name]: formatPlace(to) })} onMouseDown={keepTyping} onClick={turnPage}>
        {text}
      </a>
    );
  const isFirst = formatPlace(place) === '';
  const prunedBelow = query.value?.pruned_below;
  return (
    <div class="list" data-list={name} data-place={formatPlace(place)}>
      <QueryResult query={query} what={what}>
        {({ rows, next_cursor }) => {
          if (rows.length > 0 || (previous ?? next) === undefined) return children(rows);
          if (next_cursor === undefined) return <Empty>No more {what}.</Empty>;
          return (
            <Empty>None found yet. The {place.side === 'after' ? 'next' : 'previous'} page searches further.</Empty>
          );
        }}
      </QueryResult>
      {(!isFirst || next) && (
        <nav class="pager" aria-label={`Pages of ${what}`}>
          <span>
            {link('First', !isFirst && FIRST)}
            {link('Previous', previous)}
          </span>
          <span>
            {link('Next', next)}
            {link('Last', hasEnd && next && LAST)}
          </span>
        </nav>
      )}
      {prunedBelow !== undefined && (
        <p class="soft">This node does not have the blocks before {formatNumber(prunedBelow)}.</p>
      )}
    </div>
  );
}
