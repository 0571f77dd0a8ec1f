/** A keyed object whose state is a list of anything. */
export default class List {
  items: unknown[] = [];

  add(item: unknown): number {
    return this.items.push(item);
  }

  read(): unknown[] {
    return this.items;
  }
}
