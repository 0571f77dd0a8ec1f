import type { Rewards } from '#api/routes/holders/explorer.ts';

/** The most requests that one click sends. */
export const REWARD_REQUESTS = 100;
const DAY_MS = 86_400_000;
/** In a shorter period, a single block decides the rate. */
const MIN_RATE_MS = 600_000;

/** The uPOKT per day, to two digits, of a sum that does not reach back to genesis. Null for any other. */
export function dailyRate({ amount, after_height, after_time_ms }: Rewards, untilMs: number): bigint | null {
  const durationMs = untilMs - after_time_ms;
  if (after_height === 0 || durationMs < MIN_RATE_MS || Number(amount) <= 0) return null;
  return BigInt(Math.round(Number(((Number(amount) * DAY_MS) / durationMs).toPrecision(2))));
}

/**
 * Adds earlier periods to a sum of rewards, and reports each new sum.
 * @param read the rewards of the period that ends at a height
 * @returns whether the node may have further periods
 */
export async function addEarlierRewards(
  latest: Rewards,
  read: (height: number) => Promise<Rewards>,
  onSum: (sum: Rewards) => void,
): Promise<boolean> {
  let sum = latest;
  for (let sent = 0; sent < REWARD_REQUESTS && sum.after_height > 0; sent++) {
    const earlier = await read(sum.after_height);
    if (earlier.after_height >= sum.after_height) return false;
    sum = { ...earlier, amount: String(BigInt(sum.amount) + BigInt(earlier.amount)) };
    onSum(sum);
  }
  return sum.after_height > 0;
}
