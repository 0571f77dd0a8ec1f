/**
 * A list of free records. One free record in fifteen lists fourteen others, so taking a record rarely waits for memory.
 * With a link in every record, each would be a cache miss that depends on the one before.
 *
 * A list is the address of a word that holds its first page, or 0. A page: 0 next page u32 · 4 count u32 · 8 addresses
 * u32.
 */
const PAGE_RECORDS: u32 = 14;

/** The record has at least 64 bytes. */
export function pushFree(list: usize, record: usize): void {
  const page = <usize>load<u32>(list);
  const count = page === 0 ? PAGE_RECORDS : load<u32>(page, 4);
  if (count < PAGE_RECORDS) {
    store<u32>(page + ((<usize>count) << 2), <u32>record, 8);
    store<u32>(page, count + 1, 4);
    return;
  }
  store<u32>(record, <u32>page);
  store<u32>(record, 0, 4);
  store<u32>(list, <u32>record);
}

/** The list must not be empty. */
export function popFree(list: usize): usize {
  const page = <usize>load<u32>(list);
  const count = load<u32>(page, 4);
  if (count === 0) {
    store<u32>(list, load<u32>(page));
    return page;
  }
  store<u32>(page, count - 1, 4);
  return load<u32>(page + ((<usize>count) << 2), 4);
}
