import type { ValueChange } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import {
  REFERENDUM_INDEX_KEY,
  type Referendum,
  type ReferendumHeights,
  type ReferendumIndex,
  referendumHeights,
  referendumKey,
} from '#chain/state/referenda/referendum.ts';
import type { ReferendumEvent } from '#chain/state/referenda/referendum-event.ts';
import { CodedError, invariant } from '#runtime/errors.ts';
import type { RecordOverlay } from './record-overlay.ts';
import type { UndoLog } from './undo-log.ts';

const INDEX_KEY = toHex(REFERENDUM_INDEX_KEY);
const EMPTY_INDEX: ReferendumIndex = { kind: 'index', lastId: 0n, open: [] };

/** The referenda during a block. It keeps the index in step with them. */
export class ReferendumOverlay {
  readonly events: ReferendumEvent[] = [];
  /** The IDs of those whose messages have failed in this block. Undoing a transaction does not clear it. */
  readonly failed = new Set<bigint>();
  readonly #records: RecordOverlay<'referendum'>;
  readonly #height: bigint;
  readonly #undoLog: UndoLog;

  constructor(records: RecordOverlay<'referendum'>, height: bigint, undoLog: UndoLog) {
    this.#records = records;
    this.#height = height;
    this.#undoLog = undoLog;
  }

  get index(): ReferendumIndex {
    const record = this.#records.get(INDEX_KEY);
    return record?.kind === 'index' ? record : EMPTY_INDEX;
  }

  /** The deadlines of an open referendum. It need not have been read. @throws REFERENDUM_UNKNOWN */
  heightsOf(id: bigint): ReferendumHeights {
    const { open, lastId } = this.index;
    const period = open.find((one) => one.id === id);
    if (period !== undefined) return referendumHeights(period);
    const reason = id > lastId ? 'does not exist' : 'has ended';
    throw new CodedError('REFERENDUM_UNKNOWN', `Referendum ${id} ${reason}.`, { referendum: id });
  }

  /** The votes whose referendum is tallied in this block or later. */
  stillVoting<V extends { readonly id: bigint }>(votes: readonly V[]): V[] {
    const { open } = this.index;
    return votes.filter(({ id }) => open.some((one) => one.id === id && referendumHeights(one).end >= this.#height));
  }

  get(id: bigint): Referendum {
    const record = this.#records.get(toHex(referendumKey(id)));
    invariant(record?.kind === 'referendum', 'every referendum in the index has a record');
    return record;
  }

  put(referendum: Referendum): void {
    const { id, height, blocks, delayBlocks } = referendum;
    const { lastId, open } = this.index;
    this.#records.put(referendum);
    if (id > lastId)
      this.#records.put({ kind: 'index', lastId: id, open: [...open, { id, height, blocks, delayBlocks }] });
  }

  remove(id: bigint): void {
    this.#records.removeKey(toHex(referendumKey(id)));
    this.#records.put({ ...this.index, open: this.index.open.filter((one) => one.id !== id) });
  }

  record(event: ReferendumEvent): void {
    this.events.push(event);
    this.#undoLog.record(() => this.events.pop());
  }

  changes(): ValueChange[] {
    return this.#records.changes();
  }
}
