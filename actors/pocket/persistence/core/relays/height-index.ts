/** Indexes keys by the height at which they are due. */
export class HeightIndex {
  readonly #keys = new Map<bigint, Set<string>>();

  add(height: bigint, key: string): void {
    this.#keys.getOrInsertComputed(height, () => new Set()).add(key);
  }

  remove(height: bigint, key: string): void {
    const keys = this.#keys.get(height);
    if (keys?.delete(key) && keys.size === 0) this.#keys.delete(height);
  }

  /** The keys that are due at or before `height`. The cost depends on the number of pending heights, not of keys. */
  upTo(height: bigint): string[] {
    return [...this.#keys].filter(([at]) => at <= height).flatMap(([, keys]) => [...keys]);
  }
}
