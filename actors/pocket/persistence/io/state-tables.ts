import type { IbcChange } from '#chain/ibc/entries.ts';
import {
  accountEntries,
  actorEntries,
  ibcEntries,
  type ParamRow,
  paramEntries,
  valueEntries,
} from '../core/entries.ts';
import { deriveReplayValue } from '../core/replay-changes.ts';
import type { WindowEntry } from '../core/replay-window.ts';
import type { TreeChanges, TreeName } from '../core/tries.ts';
import type { AccountRow, ValueChange } from '../protocol.ts';
import { ACTOR_COLUMNS, type ActorRow, decodeActorRow } from './load-state.ts';

type ValueChangeRow = Omit<ValueChange, 'tree'> & { readonly tree: TreeName };

/** A table of the state, whose rows are versioned by height. */
export interface StateTable {
  readonly name: string;
  /** A query for the changes at each height, in any order, in the form that `changesOf` reads. */
  readonly changes: string;
  /** Converts the rows of one height into trie changes. @param body the transactions of its block */
  changesOf(rows: readonly object[], body: readonly WindowEntry[]): TreeChanges;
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
    changesOf: (rows: readonly ValueChangeRow[], body) => valueEntries(rows.map((row) => withReplayValue(row, body))),
  },
  {
    name: 'ibc_value',
    changes: 'select height, tree, key, value from ibc_value',
    changesOf: (rows: readonly IbcChange[]) => ibcEntries(rows),
  },
  // Nothing writes it yet, and its trie is empty.
  { name: 'flag', changes: 'select height, name from flag', changesOf: () => ({}) },
];

/** The row of an expired leaf of the trie `replay` may have been emptied. */
function withReplayValue(row: ValueChangeRow, body: readonly WindowEntry[]): ValueChangeRow {
  return row.tree === 'replay' && row.value?.length === 0 ? { ...row, value: deriveReplayValue(row.key, body) } : row;
}
