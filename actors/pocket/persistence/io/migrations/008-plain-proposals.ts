import type { Migration } from './migration.ts';

/**
 * A proposal lives for about a second. Compressing it took half of the server's time to store it, and rarely saved
 * space.
 */
export const plainProposals: Migration = {
  version: 8,
  name: 'plain-proposals',
  sql: 'alter table proposal alter column block set storage external, alter column outcome set storage external;',
};
