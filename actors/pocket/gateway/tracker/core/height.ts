/**
 * A block number, or undefined for no block. That is below every number: a backend without a report has no block, and
 * every backend meets a requirement for none.
 */
export type Height = bigint | undefined;

export function reaches(height: Height, required: Height): boolean {
  return required === undefined || (height !== undefined && height >= required);
}

export function exceeds(height: Height, other: Height): boolean {
  return !reaches(other, height);
}

export function higher<T extends Height>(a: T, b: Height): T | bigint {
  return b === undefined || reaches(a, b) ? a : b;
}

export function lower(a: Height, b: Height): Height {
  return reaches(a, b) ? b : a;
}

/** The height that many blocks earlier, if the chain is that long. */
export function before(height: Height, blocks: bigint): Height {
  return height === undefined || height < blocks ? undefined : height - blocks;
}
