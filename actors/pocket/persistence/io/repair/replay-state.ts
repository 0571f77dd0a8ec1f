import { packWindowEntries, transactionChanges } from '../../core/replay-changes.ts';
import { isInWindow, ReplayWindow, type WindowEntry } from '../../core/replay-window.ts';
import type { IndexRow } from '../../core/stored-block.ts';
import { StateTries, type TreeChanges } from '../../core/tries.ts';
import type { Transaction } from '../database.ts';
import { firstCompactHeight } from '../replay-rows.ts';
import { STATE_TABLES, type StateTable } from '../state-tables.ts';
import { HeightRows } from './height-rows.ts';

interface TableRows extends Pick<StateTable, 'changesOf'> {
  readonly rows: HeightRows<{ readonly height: bigint }>;
}

/** Rebuilds the state height by height, from the rows of each height. */
export class StateReplay {
  readonly #tables: readonly TableRows[];
  readonly #firstCompactHeight: bigint | null;
  /** The keys in the trie `transactions`. The leaves of the trie `replay` are rows like any others. */
  readonly #window = new ReplayWindow();
  #tries = StateTries.empty();

  private constructor(tables: readonly TableRows[], firstCompactHeight: bigint | null) {
    this.#tables = tables;
    this.#firstCompactHeight = firstCompactHeight;
  }

  /** @param from the first height to rebuild; after a snapshot restore, the snapshot's height */
  static async open(tx: Transaction, from: bigint): Promise<StateReplay> {
    const tables: TableRows[] = [];
    for (const { name, changes, changesOf } of STATE_TABLES) {
      const rows = await HeightRows.open(tx, name, `select * from (${changes}) c order by height`);
      tables.push({ rows, changesOf });
    }
    const replay = new StateReplay(tables, await firstCompactHeight(tx()));
    const remembered = await tx()<IndexRow[]>`select replay_key, valid_until_height, bytes from remembered`;
    replay.#remember(from, remembered);
    return replay;
  }

  /**
   * Advances to the next height. The tries are valid until the next call.
   * @param body the transactions of its block
   */
  async advance(height: bigint, body: readonly IndexRow[]): Promise<StateTries> {
    let changes: TreeChanges = {};
    for (const { rows, changesOf } of this.#tables) changes = { ...changes, ...changesOf(await rows.upTo(height)) };
    this.#tries = this.#tries.advance(changes);
    const isCompact = this.#firstCompactHeight !== null && height >= this.#firstCompactHeight;
    this.#remember(height, isCompact ? [] : body);
    return this.#tries;
  }

  /** True if unread rows remain. */
  async isLeft(): Promise<boolean> {
    for (const { rows } of this.#tables) if ((await rows.next()) !== null) return true;
    return false;
  }

  release(): void {
    this.#tries.release();
  }

  #remember(height: bigint, transactions: readonly IndexRow[]): void {
    const entries = transactions.map(({ replay_key, valid_until_height, bytes }): WindowEntry => {
      return { replayKey: replay_key, validUntilHeight: valid_until_height, bytes };
    });
    const added = packWindowEntries(entries.filter((entry) => isInWindow(entry, height)));
    const { groups, tries } = transactionChanges(added, this.#window.expiredBy(height));
    this.#tries = this.#tries.advance(tries);
    this.#window.advance(height);
    for (const group of groups) this.#window.add(group);
  }
}
