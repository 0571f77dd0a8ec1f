import type { IbcChange } from '../../chain/ibc/entries.ts';
import {
  accountEntries,
  actorEntries,
  ibcEntries,
  type ParamRow,
  paramEntries,
  valueEntries,
} from '../core/entries.ts';
import type { TreeChanges } from '../core/tries.ts';
import type { AccountRow, ValueChange } from '../protocol.ts';
import { ACTOR_COLUMNS, type ActorRow, decodeActorRow } from './load-state.ts';

/** A table of the state, whose rows are versioned by height. */
export interface StateTable {
  readonly name: string;
  /** A query for the changes at each height, in any order, in the form that `changesOf` reads. */
  readonly changes: string;
  /** Converts the rows of one height into trie changes. */
  changesOf(rows: readonly object[]): TreeChanges;
}

/** Rollback, check and snapshot restore use this list. Account balances are in pages instead (`io/history`). */
export const STATE_TABLES: readonly StateTable[] = [
  {
    name: 'pool',
    changes: 'select height, address, amount from pool',
    changesOf: (rows: readonly AccountRow[]) => ({ pool: accountEntries(rows) }),
  },
  {
    name: 'actor',
    changes: `select height, ${ACTOR_COLUMNS} from actor`,
    changesOf: (rows: readonly ActorRow[]) =>
      actorEntries({
        actors: rows.filter(({ removed }) => !removed).map(decodeActorRow),
        removedActors: rows
          .filter(({ removed }) => removed)
          .map(({ actor_type: type, address }) => ({ type, address })),
      }),
  },
  {
    name: 'param',
    changes: 'select height, name, value from param',
    changesOf: (rows: readonly ParamRow[]) => ({ params: paramEntries(rows) }),
  },
  {
    name: 'state_value',
    // A value expires without a row of its own, unless a later row has replaced it. A removal expires at once.
    changes: `select height, tree, key, value from state_value where gone_height > height
      union all select gone_height, tree, key, null from state_value s
      where gone_height <= (select max(height) from block) and not exists (select from state_value n
        where n.tree = s.tree and n.key = s.key and n.height > s.height and n.height <= s.gone_height)`,
    changesOf: (rows: readonly ValueChange[]) => valueEntries(rows),
  },
  {
    name: 'ibc_value',
    changes: 'select height, tree, key, value from ibc_value',
    changesOf: (rows: readonly IbcChange[]) => ibcEntries(rows),
  },
  // Nothing writes it yet, and its trie is empty.
  { name: 'flag', changes: 'select height, name from flag', changesOf: () => ({}) },
];
