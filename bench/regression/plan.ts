import type { Side } from '../support/comparison.ts';

/** The candidate's validators in each network. Places differ in stake and start order, so each pair swaps them all. */
const CANDIDATE_PLACES = [
  [1, 2],
  [0, 3],
  [1, 3],
  [0, 2],
  [2, 3],
  [0, 1],
];

/** The build of each of the four validators. @param network counted from 0 */
export function placeBuilds(network: number): Side[] {
  const places = CANDIDATE_PLACES[network % CANDIDATE_PLACES.length]!;
  return [0, 1, 2, 3].map((place) => (places.includes(place) ? 'candidate' : 'baseline'));
}

export function hasEnoughNetworks(count: number, isDecided: boolean): boolean {
  return count >= CANDIDATE_PLACES.length || (count % 2 === 0 && isDecided);
}
