import { ReplayWindow, type WindowEntry, windowEntries } from '../../core/replay-window.ts';
import type { IndexRow } from '../../core/stored-block.ts';
import { StateTries, type TreeChanges } from '../../core/tries.ts';
import type { Transaction } from '../database.ts';
import { STATE_TABLES, type StateTable } from '../state-tables.ts';
import { HeightRows } from './height-rows.ts';

interface TableRows extends Pick<StateTable, 'changesOf'> {
  readonly rows: HeightRows<{ readonly height: bigint }>;
}

/** Rebuilds the state height by height, from the rows of each height. */
export class StateReplay {
  readonly #tables: readonly TableRows[];
  readonly #window = new ReplayWindow();
  #tries = StateTries.empty();

  private constructor(tables: readonly TableRows[]) {
    this.#tables = tables;
  }

  /** @param from the first height to rebuild; after a snapshot restore, the snapshot's height */
  static async open(tx: Transaction, from: bigint): Promise<StateReplay> {
    const tables: TableRows[] = [];
    for (const { name, changes, changesOf } of STATE_TABLES) {
      const rows = await HeightRows.open(tx, name, `select * from (${changes}) c order by height`);
      tables.push({ rows, changesOf });
    }
    const replay = new StateReplay(tables);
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
    this.#remember(height, body);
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
    const expired = this.#window.lastAt(height - 1n);
    this.#tries = this.#tries.advance({ transactions: windowEntries(height, expired, entries) });
    this.#window.add(height, entries);
    this.#window.advance(height);
  }
}
