import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';

import type { TipState } from '../../core/chain-state.ts';
import { chainPending } from '../../shared-tip.ts';
import type { Database, Transaction } from '../database.ts';
import { recordTotal } from '../history/account-totals.ts';
import { readGenesisHash } from '../load-state.ts';
import { progressLog } from '../progress-log.ts';
import { lockSchema } from '../schema-lock.ts';
import { recordStateSize, writeGenesisBlock } from '../write-block.ts';
import { writeTables } from '../write-tables.ts';
import { type BuiltGenesis, writeBlockAndRows } from './write-genesis.ts';

/** Without a step of a snapshot download for this long, the node starts from genesis. Consensus waits as long. */
export const SNAPSHOT_WAIT_MS = 20_000;

/** A genesis that is only in memory, and the tip that was loaded from it. */
export interface UnwrittenGenesis extends BuiltGenesis {
  readonly tip: TipState;
}

interface DeferredOptions {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Logger;
  isRestoring(): boolean;
  /** The database has got the chain at height 0. */
  onWritten(): void;
}

/**
 * Holds back the genesis of a new node that expects a snapshot, which would delete its rows.
 *
 * Invariant: while it is pending, the database holds no chain, not even block 0, just as during an import. So no reader
 * sees a part of a state, and a start after a crash is a first start again.
 */
export class DeferredGenesis {
  readonly #options: DeferredOptions;
  #genesis: UnwrittenGenesis | null;
  #writing: Promise<void> | null = null;
  #isStopped = false;
  #cancelTimer = (): void => undefined;

  /** @param genesis null if the database holds a chain */
  constructor(genesis: UnwrittenGenesis | null, options: DeferredOptions) {
    this.#genesis = genesis;
    this.#options = options;
  }

  get isPending(): boolean {
    return this.#genesis !== null;
  }

  /** For requests that read the state from the database. @throws CHAIN_MISSING */
  requireWritten(): void {
    if (this.isPending) throw chainPending();
  }

  /** Begins the wait for a snapshot, or prolongs it. */
  keepWaiting(): void {
    const { clock, log, isRestoring } = this.#options;
    this.#cancelTimer();
    if (!this.isPending || this.#isStopped) return;
    this.#cancelTimer = clock.after(SNAPSHOT_WAIT_MS, () => {
      this.keepWaiting();
      if (isRestoring() || this.#writing !== null) return;
      this.write().catch((error: unknown) => {
        if (!this.#isStopped) log.warn({ err: error }, 'cannot write the genesis state: retrying');
      });
    });
  }

  /** Writes the whole genesis, if it is pending. No block may be committed before. */
  async write(): Promise<void> {
    if (this.#genesis === null) return;
    this.#writing ??= this.#writeAll(this.#genesis).finally(() => {
      this.#writing = null;
    });
    await this.#writing;
  }

  /** Writes the part that a restore keeps, in the restore's transaction. Call `drop` after its commit. */
  async writeBlock(tx: Transaction): Promise<void> {
    const genesis = this.#genesis;
    if (genesis === null || !(await lockIfEmpty(tx))) return;
    await writeGenesisBlock(tx, genesis.block);
    await recordStateSize(tx, genesis.tip);
  }

  drop(): void {
    this.#genesis = null;
    this.#cancelTimer();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  async #writeAll(genesis: UnwrittenGenesis): Promise<void> {
    const { database, log, onWritten } = this.#options;
    const { tables } = genesis.hashed;
    log.info('no snapshot is used: writing the genesis state');
    const progress = progressLog(log, 'still writing the genesis state');
    await database.longTransaction(async (tx) => {
      if (!(await lockIfEmpty(tx))) return;
      await writeTables(tx, tables, { height: 0n, isExclusive: false, progress }, async () => undefined);
      await writeBlockAndRows(tx, genesis);
      await recordStateSize(tx, genesis.tip);
      await recordTotal(tx, { height: 0n, amount: tables.account.total });
    });
    if (this.#genesis === null || this.#isStopped) return;
    this.drop();
    onWritten();
  }
}

/** An earlier attempt may have succeeded, and only its reply was lost. */
async function lockIfEmpty(tx: Transaction): Promise<boolean> {
  await tx()`set local statement_timeout = 0`;
  await lockSchema(tx);
  return (await readGenesisHash(tx)) === null;
}
