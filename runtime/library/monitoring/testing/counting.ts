export function* count(end: number, error?: string): Generator<number, string> {
  for (let item = 0; item < end; item++) yield item;
  if (error !== undefined) throw new RangeError(error);
  return 'done';
}
