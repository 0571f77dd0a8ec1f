/**
 * A Map that evicts its oldest entry when it would exceed `maxSize`. As in any Map, `set` leaves an existing key in its
 * position. Use `setNewest` to evict the least recently written entry instead. Do not use `getOrInsert` or
 * `getOrInsertComputed`: they bypass `set`, and so the limit.
 */
export class BoundedMap<K, V> extends Map<K, V> {
  readonly #maxSize: number;
  /**
   * Points at the oldest key. It is reused because a new iterator scans past every deleted entry, which makes each
   * eviction linear in the size of the map.
   */
  #cursor: Iterator<K> | undefined;
  #deletionsSinceEviction = 0;

  constructor(maxSize: number) {
    super();
    this.#maxSize = maxSize;
  }

  override set(key: K, value: V): this {
    super.set(key, value);
    if (this.size > this.#maxSize) {
      this.#cursor ??= this.keys();
      super.delete(this.#cursor.next().value);
      this.#deletionsSinceEviction = 0;
    }
    return this;
  }

  /** Sets the value and makes the key the last to be evicted. */
  setNewest(key: K, value: V): this {
    this.delete(key);
    return this.set(key, value);
  }

  override delete(key: K): boolean {
    // In V8, an iterator that does not advance retains every table that the map has had since.
    if (++this.#deletionsSinceEviction > this.#maxSize) this.#cursor = undefined;
    return super.delete(key);
  }

  override clear(): void {
    this.#cursor = undefined;
    super.clear();
  }
}
