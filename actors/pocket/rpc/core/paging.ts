import { CodedError } from '#runtime/errors.ts';

/** No list is longer than this, and a larger offset would not be a valid SQL integer. */
const MAX_OFFSET = 2 ** 31 - 1;

interface PageRequest {
  readonly page: number;
  readonly per_page: number;
}

/** The rows of a numbered page. */
export function rangeOf({ page, per_page }: PageRequest): { offset: number; limit: number } {
  return { offset: Math.min((page - 1) * per_page, MAX_OFFSET), limit: per_page };
}

/** The fields that number a page. An empty list has one empty page. @throws PAGE_NOT_FOUND */
export function paginate({ page, per_page }: PageRequest, total: number): { page: number; total_pages: number } {
  const total_pages = Math.max(1, Math.ceil(total / per_page));
  if (page <= total_pages) return { page, total_pages };
  throw new CodedError('PAGE_NOT_FOUND', `page ${page} is past the last page (${total_pages})`, { total_pages });
}

/** The response for one page of the list `name`. @throws PAGE_NOT_FOUND */
export function pageOf<Name extends string, Item>(
  name: Name,
  request: PageRequest,
  { items, total, ...next }: { items: Item[]; total: number; next_cursor?: string },
) {
  const fields = { [name]: items, [`total_${name}`]: total };
  return {
    ...(fields as Record<Name, Item[]> & Record<`total_${Name}`, number>),
    ...next,
    ...paginate(request, total),
  };
}
