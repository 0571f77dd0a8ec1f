/** How the supply is counted, for the routes that give it as a number and for the page. */

/** The pools whose tokens belong to no holder yet. */
const UNCIRCULATED_POOLS: readonly string[] = ['DAO', 'ProposerReward', 'FeeCollector'];

export interface Supply {
  readonly total: bigint;
  readonly circulating: bigint;
}

/** In uPOKT. @param accounts the sum of all accounts */
export function countSupply(accounts: bigint, pools: readonly { name: string; amount: string | bigint }[]): Supply {
  const sum = (counted: typeof pools): bigint =>
    counted.reduce((total, { amount }) => total + BigInt(amount), accounts);
  return { total: sum(pools), circulating: sum(pools.filter(({ name }) => !UNCIRCULATED_POOLS.includes(name))) };
}
