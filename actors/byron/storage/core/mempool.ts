import { CodedError } from '../../../../runtime/errors.ts';
import { latin1 } from '../../chain/hashes.ts';
import type { PendingState } from '../../ledger/core/pending-state.ts';
import { addItem, type Item } from './mempool-item.ts';

/** Block space reserved for the header, the wrappers, certificates and an update. */
const BLOCK_OVERHEAD_BYTES = 1_686n;
/** Mempool capacity, in blocks. */
const BLOCKS = 2;
const ALL_SIGNED: ReadonlySet<object> = new Set();

export interface PendingItem {
  readonly item: Item;
  /** Increases with every item added. */
  readonly ticket: bigint;
}

/** The space available for a block's body. */
export function bodyBytes({ parameters }: PendingState): number {
  return Number(parameters.maxBlockSize - BLOCK_OVERHEAD_BYTES);
}

/** Pending items in arrival order. They are valid when applied in that order to the selected chain. */
export class Mempool {
  #draft: PendingState;
  #pending: PendingItem[] = [];
  #byId = new Map<string, Item>();
  #bytes = 0;
  #ticket = 0n;

  constructor(draft: PendingState) {
    this.#draft = draft;
  }

  get capacity(): number {
    return BLOCKS * bodyBytes(this.#draft);
  }

  get bytes(): number {
    return this.#bytes;
  }

  get count(): number {
    return this.#pending.length;
  }

  get ticket(): bigint {
    return this.#ticket;
  }

  /** The ledger state after all items. */
  get draft(): PendingState {
    return this.#draft;
  }

  get(id: Uint8Array): Item | undefined {
    return this.#byId.get(latin1(id));
  }

  hasRoomFor({ bytes }: Pick<Item, 'bytes'>): boolean {
    return this.#bytes + bytes.length <= this.capacity;
  }

  /** Adds a new item. @throws CodedError with the reason for the rejection */
  add(item: Item, unsigned: ReadonlySet<object>): void {
    addItem(this.#draft, item, unsigned);
    this.#ticket++;
    this.#keep({ item, ticket: this.#ticket });
  }

  /**
   * Revalidates the items after a chain change, and returns those it removed, most of which are now in a block.
   * @param draft the state at the new tip
   * @param returned items from rolled-back blocks, which go first
   */
  renew(draft: PendingState, returned: readonly Item[]): Item[] {
    const before = this.#pending;
    const hasSameRules = draft.parameters === this.#draft.parameters;
    this.#draft = draft;
    this.#pending = [];
    this.#byId = new Map();
    this.#bytes = 0;
    for (const item of returned) {
      if (!this.hasRoomFor(item) || !isValid(draft, item, false)) continue;
      this.#ticket++;
      this.#keep({ item, ticket: this.#ticket });
    }
    const removed: Item[] = [];
    for (const one of before) {
      if (this.get(one.item.id) !== undefined) continue;
      if (isValid(draft, one.item, hasSameRules)) this.#keep(one);
      else removed.push(one.item);
    }
    return removed;
  }

  /** Items that came after a ticket. */
  after(ticket: bigint, limit: number): PendingItem[] {
    const found = this.#pending.filter((one) => one.ticket > ticket);
    return found.sort((a, b) => Number(a.ticket - b.ticket)).slice(0, limit);
  }

  /**
   * Selects a block's items in order, up to the first that does not fit. A block has at most one proposal.
   * @param draft the block's state, to which the selected items are applied
   */
  behind(draft: PendingState, fits: (item: Item) => boolean): Item[] {
    const hasSameRules = draft.parameters === this.#draft.parameters;
    const taken: Item[] = [];
    let proposals = 0;
    for (const { item } of this.#pending) {
      if (item.kind === 2 && ++proposals > 1) continue;
      if (!fits(item)) break;
      if (isValid(draft, item, hasSameRules)) taken.push(item);
    }
    return taken;
  }

  #keep(one: PendingItem): void {
    this.#pending.push(one);
    this.#byId.set(latin1(one.item.id), one.item);
    this.#bytes += one.item.bytes.length;
  }
}

/** Reapplies a previously valid item. Returns false if it is no longer valid. */
function isValid(draft: PendingState, item: Item, hasSameRules: boolean): boolean {
  if (item.kind === 0 && hasSameRules) return draft.addAgain(item.transaction, item.id);
  try {
    addItem(draft, item, ALL_SIGNED);
    return true;
  } catch (error) {
    if (error instanceof CodedError) return false;
    throw error;
  }
}
