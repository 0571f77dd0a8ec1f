/** An item knows its list, so that it can leave from anywhere in constant time. */
export interface Listed<T extends Listed<T>> {
  /** Orders the items. */
  readonly id: number;
  list: OrderedList<T> | undefined;
  previous: T | undefined;
  next: T | undefined;
}

/** A doubly linked list, oldest first. An array would move all items at each `shift`. */
export class OrderedList<T extends Listed<T>> {
  first: T | undefined;
  #last: T | undefined;

  /** Fast for the newest item, and for one of the oldest, such as a job that returns from an instance. */
  insert(item: T): void {
    let next = this.#last !== undefined && item.id < this.#last.id ? this.first : undefined;
    while (next !== undefined && next.id < item.id) next = next.next;
    item.list = this;
    this.#join(next === undefined ? this.#last : next.previous, item);
    this.#join(item, next);
  }

  remove(item: T): void {
    this.#join(item.previous, item.next);
    item.list = item.previous = item.next = undefined;
  }

  takeAll(): T[] {
    const items: T[] = [];
    for (let item = this.first; item !== undefined; item = this.first) {
      this.remove(item);
      items.push(item);
    }
    return items;
  }

  #join(before: T | undefined, after: T | undefined): void {
    if (before === undefined) this.first = after;
    else before.next = after;
    if (after === undefined) this.#last = before;
    else after.previous = before;
  }
}
