import { type IbcChange, type IbcEntry, type IbcKey, type IbcTree, ibcTrieKey } from '../../../chain/ibc/entries.ts';
import { RECEIPT } from '../../../chain/ibc/values.ts';
import type { IbcRequest, IbcSeries } from '../../protocol.ts';
import type { StateTries } from '../tries.ts';

/** Receipts and acknowledgements stay for ever, so only the trie and the database hold them. */
const RECEIPTS = 'receipts/';
const ACKS = 'acks/';
/** The key of a consensus state: the prefix of its series, and its height. */
const SERIES_KEY = /^(clients\/[^/]+\/consensusStates\/\d+-)(\d+)$/;

/** The values of the tries `ibc` and `token` that executing a block can need, which the tries hold only as digests. */
export class IbcState {
  /** The state below this one, or null for the committed state. */
  readonly #base: IbcState | null;
  /** Null hides a value of the base. */
  readonly #values: Record<IbcTree, Map<string, Uint8Array | null>> = { ibc: new Map(), token: new Map() };
  /** The ascending heights of each series. A branch copies a list of its base when it first changes it. */
  readonly #series = new Map<string, bigint[]>();

  /** @param base makes this the state of a staged branch, which is valid until the base changes */
  constructor(base: IbcState | null = null) {
    this.#base = base;
  }

  apply(changes: readonly IbcChange[]): void {
    for (const { tree, key, value } of changes) {
      if (key.startsWith(RECEIPTS) || key.startsWith(ACKS)) continue;
      if (value === null && this.#base === null) this.#values[tree].delete(key);
      // A view would keep its whole message in memory.
      else this.#values[tree].set(key, value && new Uint8Array(value));
      const member = SERIES_KEY.exec(key);
      if (member !== null) this.#setMember(member[1]!, BigInt(member[2]!), value !== null);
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

  #get(tree: IbcTree, key: string): Uint8Array | null {
    if (key.startsWith(ACKS)) throw new RangeError(`${key}: acknowledgements are not kept in memory`);
    const own = this.#values[tree].get(key);
    return own === undefined && this.#base !== null ? this.#base.#get(tree, key) : (own ?? null);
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
    const heights = this.#series.get(prefix) ?? [...this.#heights(prefix)];
    this.#series.set(prefix, heights);
    const at = countBelow(heights, height);
    if (isPresent && heights[at] !== height) heights.splice(at, 0, height);
    if (!isPresent && heights[at] === height) heights.splice(at, 1);
  }
}

/** The number of heights below one, by binary search. */
function countBelow(heights: readonly bigint[], height: bigint): number {
  let low = 0;
  for (let high = heights.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (heights[middle]! < height) low = middle + 1;
    else high = middle;
  }
  return low;
}
