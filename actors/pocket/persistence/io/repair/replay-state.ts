import type { BalanceList } from '#chain/state/balance-list.ts';
import { BalanceEntries } from '../../core/balance-entries.ts';
import { withoutHeights } from '../../core/history/balance-pages.ts';
import { packWindowEntries, transactionChanges } from '../../core/replay-changes.ts';
import { isInWindow, ReplayWindow, type WindowEntry } from '../../core/replay-window.ts';
import { StateTries, type TreeChanges } from '../../core/tries.ts';
import type { Transaction } from '../database.ts';
import { HeightRows } from '../height-rows.ts';
import { readBalanceCheckpoint, readRemembered } from '../history/read-pages.ts';
import { firstCompactHeight } from '../replay-rows.ts';
import { STATE_TABLES, type StateTable } from '../state-tables.ts';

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
    for await (const rows of readBalanceCheckpoint((work) => work(tx()), from)) {
      replay.#tries = replay.#tries.advance({ account: new BalanceEntries(withoutHeights(rows)) });
    }
    let remembered: WindowEntry[] = [];
    for await (const entries of readRemembered(tx(), from)) remembered = remembered.concat(entries);
    replay.#remember(from, remembered);
    return replay;
  }

  /**
   * Advances to the next height. The tries are valid until the next call.
   * @param body the transactions of its block
   * @param balances the account balances that it changed
   */
  async advance(height: bigint, body: readonly WindowEntry[], balances: BalanceList): Promise<StateTries> {
    let changes: TreeChanges = { account: new BalanceEntries(balances) };
    for (const { rows, changesOf } of this.#tables)
      changes = { ...changes, ...changesOf(await rows.upTo(height), body) };
    this.#tries = this.#tries.advance(changes);
    const isCompact = this.#firstCompactHeight !== null && height >= this.#firstCompactHeight;
    this.#remember(height, isCompact ? [] : body);
    return this.#tries;
  }

  /** The accounts, and the keys in the trie `transactions` that never expire. */
  get fixedEntries(): number {
    return this.#tries.size('account') + this.#window.unbound;
  }

  /** True if unread rows remain. */
  async isLeft(): Promise<boolean> {
    for (const { rows } of this.#tables) if ((await rows.next()) !== null) return true;
    return false;
  }

  release(): void {
    this.#tries.release();
  }

  [Symbol.dispose](): void {
    this.release();
  }

  #remember(height: bigint, entries: readonly WindowEntry[]): void {
    const added = packWindowEntries(entries.filter((entry) => isInWindow(entry, height)));
    const { groups, tries } = transactionChanges(added, this.#window.expiredBy(height));
    this.#tries = this.#tries.advance(tries);
    this.#window.advance(height);
    for (const group of groups) this.#window.add(group);
  }
}
