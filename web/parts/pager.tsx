import { hrefOf } from '../data/route.ts';
import { number } from '../text/format.ts';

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
      {page > 1 ? <a href={hrefOf(view, id, page - 1)}>Previous</a> : <span />}
      <span class="soft number">
        Page {number(page)} of {number(pages)}
      </span>
      {page < pages ? <a href={hrefOf(view, id, page + 1)}>Next</a> : <span />}
    </nav>
  );
}
