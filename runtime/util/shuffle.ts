/**
 * A shuffled copy (Fisher-Yates).
 * @param fraction returns random numbers in [0, 1)
 */
export function shuffled<T>(items: readonly T[], fraction: () => number): T[] {
  const list = [...items];
  for (let last = list.length - 1; last > 0; last--) {
    const other = Math.floor(fraction() * (last + 1));
    [list[last], list[other]] = [list[other]!, list[last]!];
  }
  return list;
}
