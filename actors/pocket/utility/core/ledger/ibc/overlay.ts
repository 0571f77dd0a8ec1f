import { equalBytes } from '#chain/encoding/hex.ts';
import type { IbcChange, IbcTree } from '#chain/ibc/entries.ts';
import { ibcEntryBytes } from '#chain/state/state-size.ts';
import { missedRead } from '../overlays/overlay.ts';
import type { UndoLog } from '../overlays/undo-log.ts';
import { TransferLog } from './transfer-log.ts';

/** The values that were read, by key. Null means that the key was read and is absent. */
export type TrieView = ReadonlyMap<string, Uint8Array | null>;

/** The consensus states of one client that were read. */
export interface HeightsView {
  /** Ascending. */
  readonly heights: readonly bigint[];
  /** The heights whose neighbours are among them. */
  readonly around: ReadonlySet<bigint>;
}

/** The parent's IBC state, as far as a block's messages can reach it. */
export interface IbcView extends Readonly<Record<IbcTree, TrieView>> {
  /** By client ID. It lacks the clients that do not exist. */
  readonly clients: ReadonlyMap<string, HeightsView>;
}

/** A block's changes to one trie, overlaid on the parent's state. */
export class TrieOverlay {
  readonly #tree: IbcTree;
  readonly #parent: Map<string, Uint8Array | null>;
  readonly #written = new Map<string, Uint8Array | null>();
  readonly #undoLog: UndoLog;

  constructor(tree: IbcTree, parent: TrieView, undoLog: UndoLog) {
    this.#tree = tree;
    this.#parent = new Map(parent);
    this.#undoLog = undoLog;
  }

  get(key: string): Uint8Array | null {
    const value = this.#written.get(key);
    return value === undefined ? this.getBefore(key) : value;
  }

  /** The value in the parent's state. */
  getBefore(key: string): Uint8Array | null {
    const value = this.#parent.get(key);
    if (value === undefined) throw missedRead(key);
    return value;
  }

  /** @param value null deletes the key */
  set(key: string, value: Uint8Array | null): void {
    const before = this.#written.get(key);
    this.#undoLog.record(
      () => (before === undefined ? this.#written.delete(key) : this.#written.set(key, before)),
      () => ibcEntryBytes(key, value) - ibcEntryBytes(key, before === undefined ? this.#parent.get(key) : before),
    );
    this.#written.set(key, value);
  }

  /** Sets a key that cannot exist yet, such as one with a new ID or sequence. It need not have been read. */
  create(key: string, value: Uint8Array): void {
    this.#parent.set(key, null);
    this.set(key, value);
  }

  /** The values that differ from the parent's. */
  changes(): IbcChange[] {
    const differs = ([key, value]: [string, Uint8Array | null]): boolean => {
      const before = this.#parent.get(key);
      return before && value ? !equalBytes(before, value) : before !== value;
    };
    return [...this.#written].filter(differs).map(([key, value]) => ({ tree: this.#tree, key, value }));
  }
}

/** The IBC state during a block. */
export class IbcOverlay {
  readonly ibc: TrieOverlay;
  readonly token: TrieOverlay;
  readonly log: TransferLog;
  readonly #clients: IbcView['clients'];
  /** The ascending heights of the consensus states read or written, by client ID. Some may be deleted since. */
  readonly #heights = new Map<string, bigint[]>();
  readonly #undoLog: UndoLog;

  constructor(view: IbcView, undoLog: UndoLog) {
    this.#undoLog = undoLog;
    this.ibc = new TrieOverlay('ibc', view.ibc, undoLog);
    this.token = new TrieOverlay('token', view.token, undoLog);
    this.log = new TransferLog(undoLog);
    this.#clients = view.clients;
  }

  /** Ascending heights where a client may have a consensus state: at least the oldest, and those near `height`. */
  heightsAround(clientId: string, height: bigint): readonly bigint[] {
    const read = this.#clients.get(clientId);
    if (read !== undefined && !read.around.has(height)) throw missedRead(`the neighbours of ${height} in ${clientId}`);
    return this.#heightsOf(clientId);
  }

  /** Records that a consensus state is written. */
  addHeight(clientId: string, height: bigint): void {
    const heights = this.#heightsOf(clientId);
    const at = heights.findLastIndex((other) => other < height) + 1;
    if (heights[at] === height) return;
    heights.splice(at, 0, height);
    this.#undoLog.record(() => heights.splice(at, 1));
  }

  changes(): IbcChange[] {
    return [...this.ibc.changes(), ...this.token.changes()];
  }

  #heightsOf(clientId: string): bigint[] {
    const heights = this.#heights.get(clientId) ?? [...(this.#clients.get(clientId)?.heights ?? [])];
    this.#heights.set(clientId, heights);
    return heights;
  }
}
