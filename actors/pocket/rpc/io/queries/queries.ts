import type { Database } from '../database.ts';
import { balanceChangeQueries } from './balance-changes/pages.ts';
import { blockQueries } from './blocks.ts';
import { claimQueries } from './claims.ts';
import { delegationQueries } from './delegation.ts';
import { effectQueries } from './effects.ts';
import { groupQueries } from './groups.ts';
import { heightQueries } from './heights.ts';
import { ibcStateQueries } from './ibc.ts';
import { referendumQueries } from './referenda.ts';
import { serviceQueries } from './services.ts';
import { stateQueries } from './state.ts';
import type { TipMemory } from './tip-memory.ts';
import { transactionQueries } from './transactions.ts';
import { validatorQueries } from './validators.ts';

/**
 * The SQL queries of this actor, except for those in history.ts. They use only the views and functions that
 * docs/reference/sql.md declares stable. The search path is set to its schema. The common ones try memory first.
 */
export function createQueries(database: Database, memory: TipMemory) {
  const heights = heightQueries(database, memory.tip);
  return {
    ...heights,
    ...blockQueries(database, heights),
    ...transactionQueries(database, memory),
    ...effectQueries(database),
    ...stateQueries(database, heights, memory),
    ...validatorQueries(database),
    ...balanceChangeQueries(database),
    ...claimQueries(database),
    ...serviceQueries(database),
    ...groupQueries(database),
    ...delegationQueries(database),
    ...referendumQueries(database),
    ibc: ibcStateQueries(database),
  };
}
export type Queries = ReturnType<typeof createQueries>;
