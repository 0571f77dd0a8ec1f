import { rm } from 'node:fs/promises';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import type { DatabaseConfig } from '../../config.ts';
import type { ChainState } from '../../core/chain-state.ts';
import type { TableTree } from '../../core/leaves/leaf-table.ts';
import type { Database } from '../database.ts';
import { buildHeightIndex, hasHeightIndex } from '../delegation/later-delegators.ts';
import { createPacer } from '../history/pacer.ts';
import { withMaintenance } from '../pruning/maintenance.ts';
import { cachePath } from './cache-file.ts';
import { CacheWriter } from './cache-writer.ts';
import { findDifferingTables } from './check-rows.ts';
import type { CacheUse } from './open-tables.ts';
import { type CacheOptions, MIN_CACHED_LEAVES } from './read-cache.ts';

const RETRY_MS = 5_000;

interface KeeperOptions extends CacheOptions {
  readonly settings: Pick<DatabaseConfig, 'url' | 'schema'>;
  readonly clock: Clock;
  /** Connections of its own, so that no block waits for the check. */
  openDatabase(): Database;
  /** Ends the actor. */
  reload(reason: CodedError): void;
}

/**
 * The background work for the trie cache. It checks the rows that a start has skipped, then keeps the files fresh, and
 * builds the index that the next start needs. No file is written before the check has passed, so no unchecked value
 * enters a new one.
 */
export class CacheKeeper {
  readonly #options: KeeperOptions;
  readonly #writer: CacheWriter;
  /** Ends the work for the chain that is being followed. */
  #following = new AbortController();
  #isStopped = false;

  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#writer = new CacheWriter(options);
  }

  /** Follows a chain in place of the last. If it needs no check, this resolves when its missing files are written. */
  async follow(chain: ChainState, { unchecked, outdated }: CacheUse): Promise<void> {
    if (this.#isStopped) return;
    this.#following.abort();
    this.#following = new AbortController();
    const { signal } = this.#following;
    const keep = async (): Promise<void> => {
      await this.#writer.follow(chain, outdated);
      if (chain.tables.delegator.size < MIN_CACHED_LEAVES) return;
      this.#inBackground('index the delegators by height', signal, () => this.#buildIndex(signal));
    };
    if (unchecked.length === 0) return keep();
    this.#inBackground('check the stored state against the trie cache', signal, async () => {
      if (await this.#check(chain, unchecked, signal)) await keep();
    });
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    this.#following.abort();
    return this.#writer.stop();
  }

  /** Repeats `work` until it succeeds. Only its first failure is logged. */
  #inBackground(what: string, signal: AbortSignal, work: () => Promise<void>, isRetry = false): void {
    const { clock, log } = this.#options;
    if (signal.aborted) return;
    work().catch((error: unknown) => {
      if (signal.aborted) return;
      if (!isRetry) log.warn({ err: error }, `cannot ${what}: retrying`);
      const cancel = clock.after(RETRY_MS, () => {
        signal.removeEventListener('abort', cancel);
        this.#inBackground(what, signal, work, true);
      });
      signal.addEventListener('abort', cancel);
    });
  }

  /** @returns true if the rows equal the tables */
  async #check(chain: ChainState, trees: readonly TableTree[], signal: AbortSignal): Promise<boolean> {
    const { clock, log, openDatabase } = this.#options;
    const beganMs = clock.monotonicMs();
    const { tables } = chain;
    const pause = createPacer(clock, () => signal.aborted);
    await using database = openDatabase();
    const differing = await database.longTransaction(async (tx) => {
      signal.throwIfAborted();
      await tx()`set transaction isolation level repeatable read, read only`;
      const tip = { height: chain.tip.header.height, hash: chain.tip.hash };
      return findDifferingTables(tx, { tables, trees, tip, pause });
    });
    signal.throwIfAborted();
    if (differing.length > 0) {
      await this.#discard(differing);
      return false;
    }
    tables.account.markDated();
    log.info({ trees, took_ms: clock.monotonicMs() - beganMs }, 'the stored state matches the trie cache');
    return true;
  }

  /** Either side may be wrong. The next start reads the rows, and the state hash decides whether the node can go on. */
  async #discard(trees: readonly TableTree[]): Promise<void> {
    const { directory, log, reload } = this.#options;
    const message = `The stored state differs from the trie cache (${trees.join(', ')}). The node loads it again without the cache.`;
    log.error({ trees }, message);
    await Promise.allSettled(trees.map((tree) => rm(cachePath(directory, tree), { force: true })));
    reload(new CodedError('DATABASE_DIVERGED', message, { trees }));
  }

  async #buildIndex(signal: AbortSignal): Promise<void> {
    await withMaintenance({ ...this.#options, signal }, async ({ sql }) => {
      if (await hasHeightIndex(sql)) return;
      await buildHeightIndex(sql);
      this.#options.log.info('the delegators are indexed by height');
    });
  }
}
