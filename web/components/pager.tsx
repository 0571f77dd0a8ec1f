import { toHref } from '../data/route.ts';
import { formatNumber } from '../text/format.ts';

interface PagerProps {
  readonly view: string;
  readonly id?: string;
  readonly page: number;
  readonly pages: number;
}

export function Pager({ view, id = '', page, pages }: PagerProps) {
  if (pages <= 1) return null;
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
