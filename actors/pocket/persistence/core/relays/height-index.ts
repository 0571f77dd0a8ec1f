/** Keys by the height that they wait for. */
export class HeightIndex {
  readonly #keys = new Map<bigint, Set<string>>();

  add(height: bigint, key: string): void {
    const keys = this.#keys.get(height);
    if (keys === undefined) this.#keys.set(height, new Set([key]));
    else keys.add(key);
  }

  remove(height: bigint, key: string): void {
    const keys = this.#keys.get(height);
    if (keys?.delete(key) && keys.size === 0) this.#keys.delete(height);
  }

  /** Those whose height is reached. There are as many heights as may lie ahead, not as many as there are keys. */
  upTo(height: bigint): string[] {
    return [...this.#keys].filter(([at]) => at <= height).flatMap(([, keys]) => [...keys]);
  }
}
