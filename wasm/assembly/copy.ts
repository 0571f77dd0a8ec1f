/** Copies in ascending order. For less than a hash block, V8's call for `memory.copy` costs more than the copy. */
export function copyShort(target: usize, source: usize, bytes: usize): void {
  const end = source + bytes;
  for (; source + 8 <= end; source += 8) {
    store<u64>(target, load<u64>(source));
    target += 8;
  }
  for (; source < end; source++) store<u8>(target++, load<u8>(source));
}
