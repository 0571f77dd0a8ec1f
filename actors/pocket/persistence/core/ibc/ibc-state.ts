import { type IbcChange, type IbcEntry, type IbcKey, type IbcTree, ibcTrieKey } from '#chain/ibc/entries.ts';
import { RECEIPT } from '#chain/ibc/values.ts';
import { ENTRY_BYTES, ibcEntryBytes, isIbcValueInMemory } from '#chain/state/state-size.ts';
import type { IbcRequest, IbcSeries } from '../../protocol.ts';
import type { StateTries } from '../tries.ts';

const RECEIPTS = 'receipts/';
/** The key of a consensus state: the prefix of its series, and its height. */
const SERIES_KEY = /^(clients\/[^/]+\/consensusStates\/\d+-)(\d+)$/;

/** The values of the tries `ibc` and `token` that executing a block can need, which the tries hold only as digests. */
export class IbcState {
  /** The state below this one, or null for the committed state. */
  readonly #base: IbcState | null;
  /** One character per byte: a string has a tenth of the overhead of a byte array. Null hides a value of the base. */
  readonly #values: Record<IbcTree, Map<string, string | null>> = { ibc: new Map(), token: new Map() };
  /** The sizes of the values that are not in memory, if they count for more than an entry. They never change. */
  readonly #largeBytes = new Map<string, number>();
  /** The ascending heights of each series. A branch copies a list of its base when it first changes it. */
  readonly #series = new Map<string, bigint[]>();

  /** @param base makes this the state of a staged branch, which is valid until the base changes */
  constructor(base: IbcState | null = null) {
    this.#base = base;
  }

  apply(changes: readonly IbcChange[]): void {
    for (const { tree, key, value } of changes) {
      if (!isIbcValueInMemory(key)) {
        const bytes = ibcEntryBytes(key, value);
        if (bytes > ENTRY_BYTES) this.#largeBytes.set(detached(key), bytes);
        else this.#largeBytes.delete(key);
        continue;
      }
      if (value === null && this.#base === null) this.#values[tree].delete(key);
      else this.#values[tree].set(detached(key), value && Buffer.from(value).toString('latin1'));
      const member = SERIES_KEY.exec(key);
      if (member !== null) this.#setMember(detached(member[1]!), BigInt(member[2]!), value !== null);
    }
  }

  /**
   * The requested entries that exist, each once.
   * @param tries those of the same state
   */
  read({ keys, series }: IbcRequest, tries: Pick<StateTries, 'digest'>): IbcEntry[] {
    const entries = new Map<string, IbcEntry>();
    for (const { tree, key } of [...keys, ...series.flatMap((one) => this.#select(one))]) {
      const isReceipt = key.startsWith(RECEIPTS);
      const value = isReceipt ? tries.digest(tree, ibcTrieKey(key)) && RECEIPT : this.#get(tree, key);
      if (value !== null) entries.set(`${tree}/${key}`, { tree, key, value });
    }
    return [...entries.values()];
  }

  /** What an entry adds to `state_bytes`. @param tries those of the same state */
  bytesOf({ tree, key }: IbcKey, tries: Pick<StateTries, 'digest'>): number {
    if (isIbcValueInMemory(key)) return ibcEntryBytes(key, this.#get(tree, key));
    if (tries.digest(tree, ibcTrieKey(key)) === null) return 0;
    return this.#largeBytes.get(key) ?? this.#base?.bytesOf({ tree, key }, tries) ?? ENTRY_BYTES;
  }

  #get(tree: IbcTree, key: string): Uint8Array | null {
    if (!isIbcValueInMemory(key)) throw new RangeError(`the value of ${key} is not kept in memory`);
    const own = this.#values[tree].get(key);
    if (own === undefined) return this.#base === null ? null : this.#base.#get(tree, key);
    return own === null ? null : new Uint8Array(Buffer.from(own, 'latin1'));
  }

  #heights(prefix: string): readonly bigint[] {
    return this.#series.get(prefix) ?? (this.#base === null ? [] : this.#base.#heights(prefix));
  }

  #select({ prefix, lowest, around }: IbcSeries): IbcKey[] {
    const heights = this.#heights(prefix);
    const near = around.flatMap((height) => {
      const at = countBelow(heights, height);
      return heights.slice(Math.max(0, at - 1), at + (heights[at] === height ? 2 : 1));
    });
    const selected = [...heights.slice(0, lowest), ...near, ...heights.slice(-1)];
    return selected.map((height) => ({ tree: 'ibc', key: `${prefix}${height}` }));
  }

  #setMember(prefix: string, height: bigint, isPresent: boolean): void {
    const heights = this.#series.getOrInsertComputed(prefix, () => [...this.#heights(prefix)]);
    const at = countBelow(heights, height);
    if (isPresent && heights[at] !== height) heights.splice(at, 0, height);
    if (!isPresent && heights[at] === height) heights.splice(at, 1);
  }
}

/** A copy. A part of a string keeps the whole in memory, and a decoded key may be a part of its message's text. */
function detached(text: string): string {
  return Buffer.from(text).toString();
}

/** The number of heights below one, by binary search. */
function countBelow(heights: readonly bigint[], height: bigint): number {
  let low = 0;
  for (let high = heights.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (heights[middle]! < height) low = middle + 1;
    else high = middle;
  }
  return low;
}
