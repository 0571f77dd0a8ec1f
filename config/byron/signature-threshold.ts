/** The PBFT signature threshold of the public networks. */
const STANDARD_THRESHOLD = 0.22;

/** The threshold of a local network, whose chain keeps growing with half of the nodes down. */
export function localnetThreshold(keys: number, k: number): number {
  return Math.min(1, 2 / keys + 1 / k);
}

/** The likely threshold of a network. Its chain halts below 1/keys + 1/k, so few keys need a higher one. */
export function defaultThreshold(keys: number, k: number): number {
  return 1 / keys + 1 / k <= STANDARD_THRESHOLD ? STANDARD_THRESHOLD : localnetThreshold(keys, k);
}
