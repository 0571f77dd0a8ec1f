import { toHref } from '../data/route.ts';
import { formatNumber } from '../text/format.ts';
import { QueryResult, type QueryResultProps } from './query-result.tsx';

interface Paged {
  readonly total_pages: number;
  readonly pruned_below?: number | undefined;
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
          {value.pruned_below !== undefined && (
            <p class="soft">This node does not have the blocks before {formatNumber(value.pruned_below)}.</p>
          )}
        </>
      )}
    </QueryResult>
  );
}

function Pager({ view, id = '', page, pages }: PagerProps & { pages: number }) {
  if (page === undefined || pages <= 1) return null;
  return (
    <nav class="pager" aria-label="Pages">
      {page > 1 ? <a href={toHref(view, id, page - 1)}>Previous</a> : <span />}
      <span class="soft number">
        Page {formatNumber(page)} of {formatNumber(pages)}
      </span>
      {page < pages ? <a href={toHref(view, id, page + 1)}>Next</a> : <span />}
    </nav>
  );
}
