import { openSql } from '#test/support/checks/chain-audit.ts';

interface Height {
  readonly height: string;
  readonly hash: string;
  readonly state_hash: string;
  /** uPOKT of all accounts and pools. */
  readonly total: string;
  /** uPOKT that servicers have staked. */
  readonly staked: string;
  /** The excess of two pools over their stakes and their unpaid claims. */
  readonly app_excess: string;
  readonly servicer_excess: string;
}

export interface Balances {
  readonly heights: readonly Height[];
  /** uPOKT by address, for all accounts. */
  readonly accounts: ReadonlyMap<string, bigint>;
}

/** The balances at each stored height from `first`, read through the public SQL functions. */
export async function readBalances(databaseUrl: string, first: number): Promise<Balances> {
  const sql = openSql(databaseUrl);
  try {
    const heights = await sql<Height[]>`
      -- Materialized, or the functions could be called for heights that the node lacks, before those are filtered out.
      with blocks as materialized (
        select * from v_blocks where height >= greatest((select state_from from v_extent), ${first}))
      select b.height, b.hash, b.state_hash, a.total + p.total as total, s.servicers as staked,
        p.app - s.applications - c.claimed as app_excess, p.servicer - s.servicers as servicer_excess
      from blocks b
      cross join lateral (select sum(amount) as total from accounts_at(b.height)) a
      cross join lateral (select sum(amount) as total, sum(amount) filter (where name = 'AppStakePool') as app,
        sum(amount) filter (where name = 'ServicerStakePool') as servicer from pools_at(b.height)) p
      cross join lateral (select sum(staked_amount) filter (where actor_type = 'application') as applications,
        sum(staked_amount) filter (where actor_type = 'servicer') as servicers from actors_at(b.height)) s
      cross join lateral (select coalesce(sum(amount), 0) as claimed from claims_at(b.height)) c
      order by b.height`;
    const accounts = await sql<{ address: string; amount: string }[]>`select address, amount from v_accounts`;
    return { heights, accounts: new Map(accounts.map(({ address, amount }) => [address, BigInt(amount)])) };
  } finally {
    await sql.end();
  }
}

/** The heights at which funds were created, or lost other than by slashing servicers. */
export function findBalanceFaults({ heights }: Balances): string[] {
  return heights.flatMap((one, index) => {
    const before = heights[index - 1];
    const faults: string[] = [];
    if (before && BigInt(one.total) - BigInt(before.total) !== BigInt(one.staked) - BigInt(before.staked)) {
      faults.push(`the total went from ${before.total} to ${one.total}`);
    }
    if (one.app_excess !== '0') faults.push(`AppStakePool has ${one.app_excess} more than stakes and claims`);
    if (one.servicer_excess !== '0') faults.push(`ServicerStakePool has ${one.servicer_excess} more than stakes`);
    return faults.map((fault) => `height ${one.height}: ${fault}`);
  });
}

/** The heights at which this node's block or state differs from the reference. */
export function findStateFaults({ heights }: Balances, others: readonly Height[]): string[] {
  const known = new Map(others.map((one) => [one.height, one]));
  const isOther = ({ height, hash, state_hash }: Height): boolean => {
    const other = known.get(height);
    return other !== undefined && (other.hash !== hash || other.state_hash !== state_hash);
  };
  return heights.filter(isOther).map(({ height }) => `height ${height}: another state than node 1`);
}
