import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import type { Param } from '#chain/state/state-values.ts';
import type { Fees } from '../render.ts';

/** Consecutive heights whose states have the same parameters, and what has been read of them. */
interface Span {
  readonly first: bigint;
  last: bigint;
  readonly params: Slot<readonly Param[]>;
  readonly fees: Slot<Fees>;
  /** The block that changes a fee still charges the old one. */
  readonly firstFees: Slot<Fees>;
}

interface Slot<T> {
  value?: Promise<T> | undefined;
  /** Once it has been read. */
  known?: T;
}

/** Keeps the parameters and fees that SQL has returned, until a block changes one or a block is missed. */
export class ParamCache {
  readonly #tip: SharedTip;
  #span: Span | null = null;

  constructor(tip: SharedTip) {
    this.#tip = tip;
  }

  onCommit(height: bigint, hasChanged: boolean): void {
    if (!hasChanged && this.#span?.last === height - 1n) this.#span.last = height;
    else this.#span = spanAt(height);
  }

  clear(): void {
    this.#span = null;
  }

  /** The parameters in the state of a stored height. */
  params(height: bigint, read: () => Promise<readonly Param[]>): Promise<readonly Param[]> {
    const span = this.#spanOf(height);
    return span === null ? read() : fill(span.params, read);
  }

  /** The fees that the block of a height charges. */
  fees(height: bigint, read: () => Promise<Fees>): Promise<Fees> {
    const span = this.#spanOf(height);
    return span === null ? read() : fill(feesOf(span, height), read);
  }

  /** The same, if they need no read. */
  knownFees(height: bigint): Fees | undefined {
    const span = this.#spanOf(height);
    return span === null ? undefined : feesOf(span, height).known;
  }

  #spanOf(height: bigint): Span | null {
    if (this.#span === null && height === this.#tip.height) this.#span = spanAt(height);
    const span = this.#span;
    return span !== null && span.first <= height && height <= span.last ? span : null;
  }
}

function feesOf(span: Span, height: bigint): Slot<Fees> {
  return height === span.first ? span.firstFees : span.fees;
}

function spanAt(height: bigint): Span {
  return { first: height, last: height, params: {}, fees: {}, firstFees: {} };
}

/** Concurrent callers share one read. A failure is not kept. */
function fill<T>(slot: Slot<T>, read: () => Promise<T>): Promise<T> {
  slot.value ??= read().then(
    (value) => {
      slot.known = value;
      return value;
    },
    (error: unknown) => {
      slot.value = undefined;
      throw error;
    },
  );
  return slot.value;
}
