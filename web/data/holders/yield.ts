/**
 * Each block pays out 1 / `blocks_per_session` of the reward pool, so the pool takes about one session to fill. After
 * this many sessions, that delay lowers a measured yield by less than a twentieth.
 */
const SETTLING_SESSIONS = 20;

/**
 * Whether measured yields are still below what the treasury's present rate gives.
 * @param rates the values of `treasury_reward_ppm`, newest first
 */
export function isYieldRising(
  rates: readonly { height: number; parameter_value: string }[],
  sessionBlocks: number,
  height: number,
): boolean {
  const [latest, before] = rates;
  if (latest === undefined || height - latest.height >= SETTLING_SESSIONS * sessionBlocks) return false;
  return Number(latest.parameter_value) > Number(before?.parameter_value ?? 0);
}

/** Null without values. */
export function medianOf(values: readonly number[]): number | null {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted.length === 0 ? null : (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}
