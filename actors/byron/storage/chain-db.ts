import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import type { Logger } from 'pino';
import { decodeBlock, hashOfHeader } from '#actors/byron/chain/block.ts';
import { type CheckedBlock, checkBlocks } from '#actors/byron/chain/checked-block.ts';
import { isByronError } from '#actors/byron/chain/errors.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { latin1 } from '#actors/byron/chain/hashes.ts';
import { DeviationFinder } from '#actors/byron/ledger/core/deviations.ts';
import type { Tip } from '#actors/byron/ledger/core/header-envelope.ts';
import { Ledger, type LedgerState, type Undo } from '#actors/byron/ledger/core/ledger.ts';
import type { PendingState } from '#actors/byron/ledger/core/pending-state.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';
import { LruMap } from '#wasm/lru.ts';
import { BlockPrecheck } from './block-precheck.ts';
import { baseOf, type ChainState, endOf } from './chain-state.ts';
import { BlockTree, isPreferred, type VolatileBlock } from './core/block-tree.ts';
import { Fragment } from './core/fragment.ts';
import { PastLedgerView } from './core/past-ledger-view.ts';
import { hashOf, toVolatileBlock } from './core/stored-block.ts';
import { type DatabaseDirectory, lockDirectory } from './io/directory.ts';
import { ImmutableDb } from './io/immutable-db.ts';
import { Snapshots } from './io/snapshots.ts';
import { VolatileDb } from './io/volatile-db.ts';
import type { Point, Rejection } from './protocol.ts';
import { asTip } from './reader.ts';

/** Blocks applied before yielding to the event loop: a few milliseconds of work. */
const BATCH = 512;
/** Minimum number of immutable blocks between ledger snapshots. Replaying them takes a tenth of a second. */
const SNAPSHOT_BLOCKS = 2_000;
/** Minimum time between snapshots, as a multiple of the last one's duration, so large ones do not slow the node. */
const SNAPSHOT_PAUSE_FACTOR = 20;
const PROGRESS_MS = 5_000;
/** Rolled-back blocks whose hashes are kept: more than the largest rollback on mainnet. */
const FORKS_KEPT = 10_000;

export interface ChainDbOptions {
  readonly directory: string;
  readonly genesis: Genesis;
  /** The fraction of the last k blocks that one genesis key may sign. */
  readonly signatureShare: number;
  readonly clock: Clock;
  readonly log: Logger;
  /** Called when the selected chain changes, with the blocks that were rolled back. */
  readonly onChange?: (rolledBack: readonly VolatileBlock[]) => void;
  readonly blocksPerFile?: number;
}

export interface AddBlocksResult {
  readonly added: number;
  readonly refused: Rejection | null;
}

/** A block that failed ledger validation. */
interface Invalid {
  readonly hash: string;
  readonly error: CodedError;
}

/** Already checked blocks by hash, which need not be read again. */
type Known = ReadonlyMap<string, CheckedBlock>;

/** The ChainDB: stores blocks, runs chain selection, and keeps the ledger state at the tip. */
export class ChainDb {
  readonly blocks: ChainState;
  readonly #options: ChainDbOptions;
  readonly #directory: DatabaseDirectory;
  readonly #snapshots: Snapshots;
  readonly #ledger: Ledger;
  readonly precheck: BlockPrecheck;
  /** One for each block in the fragment. */
  readonly #undos: Undo[] = [];
  /** The snapshot that is being written. */
  #snapshot: { readonly former: PastLedgerView; readonly done: Promise<void> } | undefined;
  /** The `add` in progress. */
  #work: Promise<unknown> | undefined;
  #isClosing = false;
  #finalSinceSnapshot = 0;
  #nextSnapshotMs = 0;

  private constructor(
    options: ChainDbOptions,
    directory: DatabaseDirectory,
    snapshots: Snapshots,
    ledger: Ledger,
    blocks: ChainState,
  ) {
    this.#options = options;
    this.#directory = directory;
    this.#snapshots = snapshots;
    this.#ledger = ledger;
    this.blocks = blocks;
    this.precheck = new BlockPrecheck(blocks, () => this.#makers(), new DeviationFinder(ledger), options.clock);
  }

  /**
   * Opens or creates the database. Corruption is repaired and logged.
   * @throws CodedError BYRON_DATABASE_…, or the reason why a stored block is invalid
   */
  static async open(options: ChainDbOptions): Promise<ChainDb> {
    const { genesis, log, signatureShare } = options;
    const directory = await lockDirectory(options.directory, genesis, log);
    const open: { close(): void }[] = [];
    try {
      const volatile = new VolatileDb(join(options.directory, 'volatile'), options.blocksPerFile);
      open.push(volatile);
      const immutable = ImmutableDb.open({
        directory: join(options.directory, 'immutable'),
        genesis,
        isThorough: !directory.isClean,
        adopt: (path, from) => volatile.adopt(path, from),
        log,
      });
      open.push(immutable);
      const snapshots = new Snapshots(join(options.directory, 'ledger'), genesis);
      const state = snapshots.newest(
        ({ tip }) => tip !== undefined && immutable.find(tip.slot, tip.hash) !== undefined,
        (path) => log.warn({ path }, 'removed a ledger snapshot that is corrupt or from another chain'),
      );
      const empty = {
        branches: new BlockTree(),
        fragment: new Fragment(),
        forks: new LruMap<string, Point>(FORKS_KEPT),
      };
      const blocks = { genesis, immutable, volatile, ...empty };
      const ledger = new Ledger(genesis, state, signatureShare);
      const chain = new ChainDb(options, directory, snapshots, ledger, blocks);
      await chain.#replay().catch((error) => Promise.reject(withReplayAdvice(error, options.directory)));
      await chain.#collect();
      return chain;
    } catch (error) {
      for (const one of open) one.close();
      directory.release(false);
      throw error;
    }
  }

  get tip(): Tip | undefined {
    return this.#ledger.state.tip;
  }

  get state(): LedgerState {
    return this.#ledger.state;
  }

  /** The tip and update state after the immutable tip or a later block of the selected chain. Otherwise undefined. */
  stateAt({ slot, hash }: Point): Pick<LedgerState, 'tip' | 'updates'> | undefined {
    const index = this.blocks.fragment.indexOf(latin1(hash)) ?? -1;
    const state = this.#undos[index + 1]?.before ?? this.#ledger.state;
    const { point } = asTip(state.tip);
    return point.slot === slot && equalBytes(point.hash, hash) ? state : undefined;
  }

  /** Whether a genesis key may sign another block without exceeding the threshold. */
  hasShareLeft(signer: string): boolean {
    return this.#ledger.hasShareLeft(signer);
  }

  /** The state that a block in this slot would start from. */
  draft(slot: bigint): PendingState {
    return this.#ledger.draft(slot);
  }

  /**
   * Adds blocks, parents first, and runs chain selection. Calls must not overlap.
   * @throws CodedError BYRON_DATABASE_…, after which the blocks may be added again
   */
  add(stored: readonly Uint8Array[]): Promise<AddBlocksResult> {
    const added = this.#add(stored);
    this.#work = added.catch(() => undefined);
    return added;
  }

  async #add(stored: readonly Uint8Array[]): Promise<AddBlocksResult> {
    this.#settle();
    const { fresh, refused } = this.precheck.examine(stored);
    const locations = fresh.length === 0 ? [] : this.blocks.volatile.append(fresh.map(({ bytes }) => bytes));
    for (const [i, { header, checked }] of fresh.entries())
      this.blocks.branches.add(
        toVolatileBlock(header, checked.hash, this.#slots, locations[i] as (typeof locations)[number]),
      );
    const known = new Map(fresh.map(({ checked }) => [latin1(checked.hash), checked]));
    const invalid = await this.#choose(known.keys(), known);
    const index = invalid === undefined ? -1 : fresh.findIndex(({ checked }) => latin1(checked.hash) === invalid.hash);
    const added = fresh.filter(({ header, checked }) => this.precheck.isKnown(header, checked.hash)).length;
    if (invalid === undefined || index < 0) return { added, refused };
    return { added, refused: { index: fresh[index]!.index, code: invalid.error.code, message: invalid.error.message } };
  }

  /** Aborts long-running work and flushes pending writes. */
  async close(): Promise<void> {
    this.#isClosing = true;
    await this.#work;
    await this.#snapshot?.done;
    const { immutable, volatile } = this.blocks;
    immutable.sync();
    immutable.close();
    volatile.close();
    this.#directory.release(true);
  }

  get #slots(): bigint {
    return 10n * BigInt(this.blocks.genesis.k);
  }

  /** Replays the immutable blocks after the snapshot, and saves a new one if they were many. */
  async #replay(): Promise<void> {
    const { immutable } = this.blocks;
    const { clock, log } = this.#options;
    const { tip } = this.#ledger.state;
    let location = immutable.next(tip && immutable.find(tip.slot, tip.hash));
    let shownMs = clock.monotonicMs();
    let blocks = 0;
    for (; location !== undefined; await turn()) {
      const batch: Uint8Array[] = [];
      for (; location !== undefined && batch.length < BATCH; location = immutable.next(location))
        batch.push(immutable.read(location));
      for (const checked of checkBlocks(batch.map(decodeBlock), this.blocks.genesis.magic)) this.#ledger.apply(checked);
      blocks += batch.length;
      this.#finalSinceSnapshot += batch.length;
      if (clock.monotonicMs() - shownMs < PROGRESS_MS) continue;
      shownMs = clock.monotonicMs();
      log.info({ blocks, slot: this.tip?.slot, of: immutable.tip?.slot }, 'replaying the chain');
      // An interrupted replay resumes from here.
      if (this.#isSnapshotDue) await this.#saveState();
    }
    if (blocks >= SNAPSHOT_BLOCKS && this.#finalSinceSnapshot > 0) await this.#saveState();
  }

  /** Loads the VolatileDB and runs the initial chain selection. */
  async #collect(): Promise<void> {
    const { volatile, branches, immutable } = this.blocks;
    const { log } = this.#options;
    const oldest = immutable.tip?.slot ?? 0n;
    const cut = ({ path, bytes }: { path: string; bytes: number }): void =>
      log.warn({ path, bytes }, 'truncated a torn VolatileDB file after its last complete block');
    for (const { header, location } of volatile.blocks(cut)) {
      const block = toVolatileBlock(header, hashOfHeader(header), this.#slots, location);
      // The later copy wins: a block is stored again if a peer had altered a part that no proof covers.
      const earlier = branches.get(block.hash);
      if (earlier !== undefined) volatile.forget([earlier.location]);
      if (block.slot < oldest) volatile.forget([location]);
      else branches.add(block);
    }
    immutable.sync();
    volatile.collect();
    await this.#choose([baseOf(this.blocks)], new Map());
    this.precheck.begin();
    log.info(
      { slot: this.tip?.slot, block: this.tip?.number, final: immutable.tip?.number },
      'opened the chain database',
    );
  }

  /** Switches to the best chain through these blocks if it is preferred. Returns the first invalid block. */
  async #choose(from: Iterable<string>, known: Known): Promise<Invalid | undefined> {
    const starts = [...from];
    let refused: Invalid | undefined;
    for (;;) {
      const path = this.#betterPath(starts);
      if (path === undefined) return refused;
      const invalid = await this.#follow(path, known);
      if (invalid === undefined || this.#isClosing) return refused;
      refused ??= invalid;
    }
  }

  #betterPath(starts: readonly string[]): VolatileBlock[] | undefined {
    const { branches, fragment } = this.blocks;
    const base = baseOf(this.blocks);
    const isChosen = (hash: string): boolean => hash === base || fragment.indexOf(hash) !== undefined;
    for (const end of branches.ends(starts)) {
      if (!isPreferred(end, this.tip)) return undefined;
      const path = branches.pathTo(end, isChosen);
      if (path !== undefined) return path;
    }
    return undefined;
  }

  /** Rolls back to the intersection and applies the path. After an invalid block, the better chain is kept. */
  async #follow(path: readonly VolatileBlock[], known: Known): Promise<Invalid | undefined> {
    const { fragment, branches, volatile } = this.blocks;
    const former = this.tip;
    const shared = (fragment.indexOf((path[0] as VolatileBlock).previous) ?? -1) + 1;
    const rolledBack = fragment.slice(shared);
    this.#takeBack(shared);
    const fork = asTip(this.tip).point;
    const isAhead = (): boolean => this.tip !== undefined && isPreferred(this.tip, former);
    let invalid: Invalid | undefined;
    let isNews = rolledBack.length > 0;
    for (let at = 0; at < path.length && invalid === undefined; at += BATCH) {
      if (this.#isClosing && at > 0 && isAhead()) break;
      invalid = this.#apply(path.slice(at, at + BATCH), known);
      // Do not yield while the chain is worse than before: readers must not see it.
      if (!isAhead()) continue;
      if (isNews) for (const { hash } of rolledBack) this.blocks.forks.set(hash, fork);
      this.#options.onChange?.(isNews ? rolledBack : []);
      isNews = false;
      this.#settle();
      if (at + BATCH < path.length) await turn();
    }
    if (invalid !== undefined) volatile.forget(branches.prune(invalid.hash).map(({ location }) => location));
    if (!isAhead()) {
      this.#takeBack(shared);
      this.#apply(rolledBack, known);
    } else if (rolledBack.length > 0)
      this.#options.log.info({ takenBack: rolledBack.length, slot: this.tip?.slot }, 'switched to a fork');
    return invalid;
  }

  #apply(path: readonly VolatileBlock[], known: Known): Invalid | undefined {
    for (const [i, checked] of this.#checked(path, known).entries()) {
      const block = path[i] as VolatileBlock;
      try {
        const undo = this.#ledger.apply(checked);
        this.#snapshot?.former.note(undo.outputs);
        this.#undos.push(undo);
        this.blocks.fragment.push(block);
      } catch (error) {
        if (!isByronError(error)) throw error;
        this.#options.log.warn({ hash: toHex(hashOf(block.hash)), code: error.code }, `rejected: ${error.message}`);
        return { hash: block.hash, error };
      }
    }
    return undefined;
  }

  #takeBack(length: number): void {
    const { fragment } = this.blocks;
    while (fragment.length > length) {
      this.#ledger.undo(this.#undos.pop() as Undo);
      fragment.pop();
    }
  }

  /** Reads the blocks from disk unless they were just received. */
  #checked(path: readonly VolatileBlock[], known: Known): CheckedBlock[] {
    const read = path.filter(({ hash }) => !known.has(hash));
    const blocks = read.map(({ location }) => decodeBlock(this.blocks.volatile.read(location)));
    const checked = this.precheck.check(blocks);
    const found = new Map(read.map(({ hash }, i) => [hash, checked[i] as CheckedBlock]));
    return path.map(({ hash }) => (known.get(hash) ?? found.get(hash)) as CheckedBlock);
  }

  /**
   * Moves blocks that are k deep to the ImmutableDB.
   * @throws CodedError BYRON_DATABASE_…, in which case they are moved on the next call
   */
  #settle(): void {
    const { fragment, immutable, branches, volatile, genesis } = this.blocks;
    const count = fragment.length - genesis.k;
    if (count <= 0) return;
    try {
      immutable.append(
        fragment.slice(0, count).map((block) => {
          const { headerSize, location } = block;
          return { ...endOf(block), headerSize, stored: volatile.read(location) };
        }),
      );
    } finally {
      const final = (fragment.indexOf(baseOf(this.blocks)) ?? -1) + 1;
      fragment.shift(final);
      this.#undos.splice(0, final);
      this.#finalSinceSnapshot += final;
    }
    const gone = branches.forgetBefore(immutable.tip?.slot ?? 0n);
    if (volatile.forget(gone.map(({ location }) => location))) {
      // From here on the ImmutableDB has the only copy.
      immutable.sync();
      volatile.collect();
    }
    if (this.#isSnapshotDue) void this.#saveState();
  }

  get #isSnapshotDue(): boolean {
    const isPaused = this.#snapshot !== undefined || this.#options.clock.monotonicMs() < this.#nextSnapshotMs;
    return !isPaused && this.#finalSinceSnapshot >= SNAPSHOT_BLOCKS;
  }

  /** Writes a snapshot at the last immutable block that the ledger has applied. A failure is only logged. */
  #saveState(): Promise<void> {
    const { clock, log } = this.#options;
    const startMs = clock.monotonicMs();
    this.#finalSinceSnapshot = 0;
    const former = new PastLedgerView(this.#ledger.state, this.#undos, this.blocks.genesis.k);
    const done = this.#snapshots
      .write(former)
      .catch((error: unknown) =>
        log.warn(
          { error: toErrorRecord(error) },
          'could not save the ledger snapshot; the next start will take longer',
        ),
      )
      .finally(() => {
        const endMs = clock.monotonicMs();
        this.#nextSnapshotMs = endMs + SNAPSHOT_PAUSE_FACTOR * (endMs - startMs);
        this.#snapshot = undefined;
      });
    this.#snapshot = { former, done };
    return done;
  }

  /** Key hashes of the current and scheduled delegates on this chain. */
  #makers(): string[] {
    const delegations = [this.#ledger.state.delegation, ...(this.#undos[0] ? [this.#undos[0].before.delegation] : [])];
    return delegations.flatMap(({ active, scheduled }) => [...active, ...scheduled].map(({ delegate }) => delegate));
  }
}

/** A stored block was valid when it was added, so the rules have probably changed since. */
function withReplayAdvice(error: unknown, path: string): unknown {
  if (!isByronError(error)) return error;
  const advice =
    'Check that PBftSignatureThreshold and RequiresNetworkMagic have the values that this chain was made with.';
  return new CodedError(error.code, `A block in ${path} is invalid. ${error.message} ${advice}`, error.data, {
    cause: error,
  });
}
