/** A first-in, first-out list. `Array.shift` takes linear time once an array has about 16,000 items. */
export class Queue<T> {
  #items: (T | undefined)[] = [];
  #head = 0;

  get size(): number {
    return this.#items.length - this.#head;
  }

  get first(): T | undefined {
    return this.#items[this.#head];
  }

  push(item: T): void {
    this.#items.push(item);
  }

  shift(): T | undefined {
    const items = this.#items;
    // A short array is shifted in place, which allocates nothing.
    if (this.#head === 0 && items.length < 1_024) return items.shift();
    const item = items[this.#head];
    items[this.#head++] = undefined;
    if (2 * this.#head >= items.length) this.#items = this.#takeRest();
    return item;
  }

  takeAll(): T[] {
    const rest = this.#takeRest();
    this.#items = [];
    return rest;
  }

  #takeRest(): T[] {
    const rest = this.#items.slice(this.#head) as T[];
    this.#head = 0;
    return rest;
  }
}
