import { Queue } from '../util/queue.ts';

/** Lets the items of one key run one at a time, in order. A key is known only while one of its items waits or is awaited. */
export class Turns<T> {
  /** The first item of each line has the turn. */
  readonly #lines = new Map<string, Queue<T>>();

  /** True if the item may run now. Otherwise it waits until `pass` returns it. */
  admit(key: string, item: T): boolean {
    const line = this.#lines.get(key);
    if (line === undefined || line.first === item) return true;
    line.push(item);
    return false;
  }

  /** For an admitted item that has not finished at once. */
  hold(key: string, item: T): void {
    if (!this.#lines.has(key)) this.#lines.getOrInsert(key, new Queue()).push(item);
  }

  /** Ends the turn of an admitted item, and returns the item that has it next. */
  pass(key: string): T | undefined {
    const line = this.#lines.get(key);
    line?.shift();
    if (line?.size === 0) this.#lines.delete(key);
    return line?.first;
  }
}
