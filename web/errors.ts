/** Codes that only the page shows. */
export const PAGE_ERRORS = {
  HASH_UNKNOWN: 'No committed transaction or block has the hash that was searched for.',
  LIGHT_CLIENT_FAILED: "The page's light client did not load. Reload the page.",
} as const;
