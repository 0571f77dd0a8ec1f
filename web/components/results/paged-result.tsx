import { useRef } from 'preact/hooks';
import { type Params, type Route, toHref } from '../../data/route.ts';
import { formatNumber } from '../../text/format.ts';
import { QueryResult, type QueryResultProps } from './query-result.tsx';

interface Pruned {
  readonly pruned_below?: number | undefined;
}

interface Paged extends Pruned {
  readonly total_pages: number;
}

interface Continued extends Pruned {
  readonly next_cursor?: string | undefined;
}

interface PagerProps {
  readonly view: string;
  readonly id?: string;
  /** Without it, there is no pager. */
  readonly page: number | undefined;
}

/** One page of a list, with links to its neighbours and a note if the list lacks the first blocks. */
export function PagedResult<T extends Paged>({ query, what, children, ...pager }: QueryResultProps<T> & PagerProps) {
  return (
    <QueryResult query={query} what={what}>
      {(value) => (
        <>
          {children(value)}
          <Pager {...pager} pages={value.total_pages} />
          <PrunedNote below={value.pruned_below} />
        </>
      )}
    </QueryResult>
  );
}

/** The same for a list that has cursors. The cursor is the route's parameter `cursor`. */
export function CursorResult<T extends Continued>({
  query,
  what,
  children,
  route,
}: QueryResultProps<T> & { route: Route }) {
  const { cursor = '' } = route.params;
  const next = query.value?.next_cursor;
  // A cursor leads only forwards, so the way back is remembered while the view is open.
  const { current: previous } = useRef(new Map<string, string>());
  if (next !== undefined) previous.set(next, cursor);
  const link = (name: string, to: string | undefined) =>
    to !== undefined &&
    to !== cursor && <a href={toHref(route.view, route.id, 1, { ...route.params, cursor: to })}>{name}</a>;
  return (
    <>
      <QueryResult query={query} what={what}>
        {children}
      </QueryResult>
      {(cursor || next) && (
        <nav class="pager" aria-label="Pages">
          <span>
            {link('First', '')}
            {link('Previous', previous.get(cursor))}
          </span>
          <span>{link('Next', next)}</span>
        </nav>
      )}
      <PrunedNote below={query.value?.pruned_below} />
    </>
  );
}

function PrunedNote({ below }: { below: number | undefined }) {
  return below === undefined ? null : (
    <p class="soft">This node does not have the blocks before {formatNumber(below)}.</p>
  );
}

export function Pager({ view, id = '', page, pages, params }: PagerProps & { pages: number; params?: Params }) {
  if (page === undefined || pages <= 1) return null;
  const link = (name: string, to: number) =>
    to >= 1 && to <= pages && to !== page && <a href={toHref(view, id, to, params)}>{name}</a>;
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    location.assign(toHref(view, id, Number(new FormData(event.currentTarget as HTMLFormElement).get('page')), params));
  };
  return (
    <nav class="pager" aria-label="Pages">
      <span>
        {link('First', 1)}
        {link('Previous', page - 1)}
      </span>
      <form class="number" onSubmit={onSubmit}>
        <input
          key={page}
          name="page"
          type="number"
          aria-label="Page"
          required
          min={1}
          max={pages}
          defaultValue={String(page)}
        />{' '}
        of {formatNumber(pages)}
      </form>
      <span>
        {link('Next', page + 1)}
        {link('Last', pages)}
      </span>
    </nav>
  );
}
