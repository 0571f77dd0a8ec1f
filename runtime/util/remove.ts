/** Removes an item from a list that others refer to. Does nothing if it is absent. */
export function remove<T>(list: T[], item: T): void {
  const index = list.indexOf(item);
  if (index >= 0) list.splice(index, 1);
}
