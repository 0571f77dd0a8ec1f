/** Codes that only the page shows. */
export const PAGE_ERRORS = {
  HASH_UNKNOWN: 'No committed transaction or block has the hash that was searched for.',
  LIGHT_CLIENT_FAILED: "The page's light client did not load. Reload the page.",
  LIST_CHANGED: 'The row at which a page of a list began has left the list. Go to the first page.',
  LIST_TOO_LONG: 'The previous page is too far down a list that the node reads only forwards. Use the Back button.',
} as const;
