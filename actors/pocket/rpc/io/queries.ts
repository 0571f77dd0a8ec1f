import { blockQueries } from './block-queries.ts';
import { claimQueries } from './claim-queries.ts';
import type { Database } from './database.ts';
import { groupQueries } from './group-queries.ts';
import { heightQueries } from './height-queries.ts';
import { ibcStateQueries } from './ibc/state-queries.ts';
import { serviceQueries } from './service-queries.ts';
import { stateQueries } from './state-queries.ts';
import { transactionQueries } from './transaction-queries.ts';

/**
 * The SQL queries of this actor, except for those in history-queries.ts. They use only the views and functions that
 * persistence declares stable in its README. The search path is set to its schema.
 */
export function createQueries(database: Database) {
  const heights = heightQueries(database);
  return {
    ...heights,
    // biome-ignore lint/nursery/noMisusedPromises: a false positive; the function returns a plain object
    ...blockQueries(database, heights),
    ...transactionQueries(database),
    ...stateQueries(database, heights),
    ...claimQueries(database),
    ...serviceQueries(database),
    ...groupQueries(database),
    ibc: ibcStateQueries(database),
  };
}
export type Queries = ReturnType<typeof createQueries>;
