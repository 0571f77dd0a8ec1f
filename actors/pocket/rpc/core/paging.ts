import { CodedError } from '../../../../runtime/errors.ts';

export interface Page {
  readonly offset: number;
  readonly total_pages: number;
}

/** The offset of a page. An empty list has one empty page. @throws PAGE_NOT_FOUND */
export function paginate(page: number, perPage: number, total: number): Page {
  const totalPages = Math.max(1, Math.ceil(total / perPage));
  if (page > totalPages) {
    throw new CodedError('PAGE_NOT_FOUND', `page ${page} is past the last page (${totalPages})`, {
      total_pages: totalPages,
    });
  }
  return { offset: (page - 1) * perPage, total_pages: totalPages };
}
