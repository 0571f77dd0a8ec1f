import { latin1 } from '#actors/byron/chain/hashes.ts';
import type { PendingState } from '#actors/byron/ledger/core/pending-state.ts';
import type { Unsigned } from '#actors/byron/ledger/core/transactions.ts';
import { CodedError } from '#runtime/errors.ts';
import { addItem, type Item, verifyOnDemand } from './mempool-item.ts';

/** Block space reserved for the header, the wrappers, certificates and an update. */
const BLOCK_OVERHEAD_BYTES = 1_686n;
/** Mempool capacity, in blocks. */
const BLOCKS = 2;
const ALL_SIGNED: Unsigned = new Set();

export interface PendingItem {
  readonly item: Item;
  /** Increases with every item added. */
  readonly ticket: bigint;
}

/** The space available for a block's body. */
export function bodyBytes({ parameters }: PendingState): number {
  return Math.max(0, Number(parameters.maxBlockSize - BLOCK_OVERHEAD_BYTES));
}

/**
 * Pending items in arrival order. They are valid when applied in that order to the selected chain, and each fits a
 * block, so the oldest never holds up the others.
 */
export class Mempool {
  readonly #magic: number;
  #draft: PendingState;
  #pending: PendingItem[] = [];
  #byId = new Map<string, Item>();
  #bytes = 0;
  #ticket = 0n;

  constructor(draft: PendingState, magic: number) {
    this.#magic = magic;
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

  fitsBlock({ bytes }: Item): boolean {
    return bytes.length <= bodyBytes(this.#draft);
  }

  /** Adds a new item that fits a block. @throws CodedError with the reason for the rejection */
  add(item: Item): void {
    addItem(this.#draft, item, verifyOnDemand(item, this.#magic));
    this.#ticket++;
    this.#keep({ item, ticket: this.#ticket });
  }

  /**
   * Revalidates the items after a chain change, and returns those it removed, most of which are now in a block.
   * @param draft the state at the new tip
   * @param returned items from rolled-back blocks, which go first
   * @param discarded the ids of items to remove even if they are valid
   */
  renew(draft: PendingState, returned: readonly Item[], discarded: readonly Uint8Array[] = []): Item[] {
    const unwanted = new Set(discarded.map(latin1));
    const before = this.#pending;
    const hasSameRules = draft.parameters === this.#draft.parameters;
    this.#draft = draft;
    this.#pending = [];
    this.#byId = new Map();
    this.#bytes = 0;
    for (const item of returned) {
      if (!this.hasRoomFor(item) || !this.fitsBlock(item)) continue;
      // Its block may have been verified by the wider rule for historical signatures.
      if (!isValid(draft, item, false, verifyOnDemand(item, this.#magic))) continue;
      this.#ticket++;
      this.#keep({ item, ticket: this.#ticket });
    }
    const removed: Item[] = [];
    for (const one of before) {
      if (this.get(one.item.id) !== undefined) continue;
      const isWanted = this.fitsBlock(one.item) && !unwanted.has(latin1(one.item.id));
      if (isWanted && isValid(draft, one.item, hasSameRules)) this.#keep(one);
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
  select(draft: PendingState): Item[] {
    const hasSameRules = draft.parameters === this.#draft.parameters;
    const taken: Item[] = [];
    let room = bodyBytes(draft);
    let hasProposal = false;
    for (const { item } of this.#pending) {
      if (item.kind === 2 && hasProposal) continue;
      if (item.bytes.length > room) break;
      if (!isValid(draft, item, hasSameRules)) continue;
      taken.push(item);
      room -= item.bytes.length;
      hasProposal ||= item.kind === 2;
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
function isValid(draft: PendingState, item: Item, hasSameRules: boolean, unsigned = ALL_SIGNED): boolean {
  if (item.kind === 0 && hasSameRules) return draft.addAgain(item.transaction, item.id);
  try {
    addItem(draft, item, unsigned);
    return true;
  } catch (error) {
    if (error instanceof CodedError) return false;
    throw error;
  }
}
