import type { StakedActor } from '#api/routes/actors.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { actorOptionsJson, parseActorOptionsJson } from '#chain/state/actor-options.ts';
import { isAnyPoolAddress } from '#chain/state/pools.ts';
import type { Param } from '#chain/state/state-values.ts';
import { CodedError } from '#runtime/errors.ts';
import { type CursorRange, cutRows } from '../../core/cursor.ts';
import type { Serializable } from '../../core/json.ts';
import type { Fees } from '../../core/render.ts';
import type { Balances } from '../../core/tip/balance-copy.ts';
import type { Database, Sql } from '../database.ts';
import type { HeightQueries } from './heights.ts';
import type { Listed } from './list-rows.ts';
import { firstRow } from './rows.ts';
import type { TipMemory } from './tip-memory.ts';

export interface PoolRecord {
  readonly address: string;
  readonly name: string;
  readonly amount: string;
}

/** A staked actor as read from the database. Lists are JSON. */
interface ActorRow extends Omit<Serializable<StakedActor>, 'chains' | 'output_addr' | 'gateways' | 'revenue_shares'> {
  chains: string;
  output_address: string;
  gateways: string;
  revenue_shares: string;
}

/** The SQL for the state at a height: accounts, staked actors and parameters. */
export function stateQueries(database: Database, { tip, resolve }: HeightQueries, memory: TipMemory) {
  /** Null unless the height is that of the tip, or 0, and memory can answer. */
  const readAtTip = async (addresses: Uint8Array, height: bigint) => {
    if (!memory.isTip(height)) return null;
    const found = await memory.balances.read(addresses);
    return height === 0n || found?.height === height ? found : null;
  };

  const storedBalances = async (addresses: readonly string[], height: bigint): Promise<Balances> => {
    const rows = await database.query(
      addresses.length === 1 ? 'balance' : 'account_balances',
      (sql) => sql<{ amounts: string }[]>`
      select string_agg(coalesce((select amount from account_at(wanted, ${height})), 0)::text, ',' order by n) as amounts
      from unnest(string_to_array(${addresses.join()}, ',')) with ordinality a (wanted, n)`,
    );
    return { height, amounts: firstRow(rows).amounts.split(',').map(BigInt) };
  };

  const accountBalances = async (addresses: readonly string[], height: bigint): Promise<Balances> => {
    const copied = memory.copiedBalances(addresses, height);
    if (copied !== null) return copied;
    if (memory.isTip(height)) memory.copy.onMiss();
    return (await readAtTip(fromHex(addresses.join('')), height)) ?? storedBalances(addresses, await resolve(height));
  };

  const poolsAt = (at: bigint) =>
    database.query(
      'pools',
      (sql) => sql<PoolRecord[]>`select address, name, amount from pools_at(${at}) order by name`,
    );

  /** The ledger keeps pools apart from accounts. */
  const withPools = async (addresses: readonly string[], found: Balances): Promise<Balances> => {
    if (!addresses.some(isAnyPoolAddress)) return found;
    const pools = new Map((await poolsAt(found.height)).map(({ address, amount }) => [address, BigInt(amount)]));
    return { height: found.height, amounts: addresses.map((address, at) => pools.get(address) ?? found.amounts[at]!) };
  };

  /** All parameters at a stored height, by name, each with the height that set it. */
  const paramsAt = (at: bigint): Promise<readonly Param[]> =>
    memory.params.params(at, () =>
      database.query(
        'params',
        (sql) => sql<Param[]>`select name, value, height from params_at(${at}) order by name collate "C"`,
      ),
    );

  return {
    paramsAt,
    params: async (): Promise<readonly Param[]> => paramsAt(await tip()),

    /** Balances of accounts and pools at one height; 0 for an address that never received anything. */
    async balances(addresses: readonly string[], height: bigint): Promise<Balances> {
      return withPools(addresses, await accountBalances(addresses, height));
    },

    /** One balance at a height that is resolved, so 0 is genesis. */
    async balanceAt(address: string, at: bigint): Promise<bigint> {
      const found = await (at === 0n ? storedBalances : accountBalances)([address], at);
      return (await withPools([address], found)).amounts[0]!;
    },

    async supply(height: bigint): Promise<{ pools: PoolRecord[]; accounts: bigint }> {
      // The total comes with the balance of any address.
      const known = await readAtTip(new Uint8Array(ADDRESS_BYTES), height);
      const at = known?.height ?? (await resolve(height));
      const pools = await poolsAt(at);
      if (known !== null) return { pools, accounts: known.total };
      // After an upgrade, persistence takes a while to record the totals of the earlier blocks.
      const sums = await database.query(
        'supply',
        (sql) => sql<{ amount: string }[]>`
        select coalesce((select amount from account_total where height <= ${at} order by height desc limit 1),
          (select sum(amount) from accounts_at(${at})), 0) as amount
        where require_state(${at})`,
      );
      return { pools, accounts: BigInt(firstRow(sums).amount) };
    },

    /** A page of the actors of a type at a height, by address. */
    async actors(
      type: string,
      height: bigint,
      sort: 'asc' | 'desc',
      page: CursorRange,
    ): Promise<Omit<Listed<Serializable<StakedActor>>, 'total'>> {
      const { cursor, isReversed } = page;
      const isAfter = (sql: Sql, key: string) =>
        sort === 'asc' ? sql`address collate "C" > ${key}` : sql`address collate "C" < ${key}`;
      const rows = await database.query(
        'actors',
        (sql) => sql<ActorRow[]>`
        select ${actorColumns(sql)} from actors_of(${type}, ${height}, ${(sort === 'desc') !== isReversed})
        where ${cursor === undefined ? sql`true` : sql`(${isAfter(sql, cursor)}) <> ${isReversed}`}
        limit ${page.limit} offset ${page.offset}`,
      );
      return cutRows(rows.map(toStakedActor), page, ({ address }) => address);
    },

    async actorCount(type: string, height: bigint): Promise<number> {
      const rows = await database.query(
        'actor_count',
        (sql) => sql<{ count: number }[]>`
        select actor_count(${type}, ${height})::int as count`,
      );
      return firstRow(rows).count;
    },

    async actor(type: string, address: string, at: bigint): Promise<Serializable<StakedActor>> {
      const [row] = await database.query(
        'actor',
        (sql) => sql<ActorRow[]>`
        select ${actorColumns(sql)} from actor_at(${type}, ${address}, ${at})`,
      );
      if (row !== undefined) return toStakedActor(row);
      throw new CodedError('ACTOR_NOT_FOUND', `no ${type} with this address is staked at height ${at}`, { address });
    },

    /** Message fees in the block of a height, by parameter name. */
    fees(height: bigint): Promise<Fees> {
      return memory.params.fees(height, async () => {
        const rows = await database.query(
          'fees',
          (sql) => sql<{ name: string; value: string }[]>`
          select name, value from fees_at(${height})`,
        );
        return new Map(rows.map(({ name, value }) => [name, BigInt(value)]));
      });
    },

    /** @throws PARAM_NOT_FOUND */
    async param(name: string, height: bigint): Promise<{ value: string; height: bigint }> {
      const at = await resolve(height);
      const row = (await paramsAt(at)).find((param) => param.name === name);
      if (row !== undefined) return row;
      throw new CodedError('PARAM_NOT_FOUND', `the network has no parameter ${name} at height ${at}`, { name });
    },

    /** The relay chains that a servicer serves at a height. */
    async supportedChains(height: bigint): Promise<string[]> {
      const at = await resolve(height);
      const rows = await database.query(
        'supported_chains',
        (sql) => sql<{ chain: string }[]>`
        select distinct unnest(chains) as chain from actors_of('servicer', ${at})
        where paused_height < 0 and unstaking_height < 0 order by chain`,
      );
      return rows.map(({ chain }) => chain);
    },
  };
}

function actorColumns(sql: Sql) {
  return sql`address, actor_type, public_key, to_json(chains)::text as chains, service_url,
    staked_amount::text as staked_amount, paused_height, unstaking_height, output_address, missed_blocks,
    punished_height, to_json(gateways)::text as gateways, geo_zone, revenue_shares::text as revenue_shares`;
}

function toStakedActor(stored: ActorRow): Serializable<StakedActor> {
  const { chains, output_address, gateways, geo_zone, revenue_shares, ...row } = stored;
  const options = actorOptionsJson(parseActorOptionsJson({ geo_zone, revenue_shares: JSON.parse(revenue_shares) }));
  const answer = { ...row, chains: JSON.parse(chains) as string[], output_addr: output_address, ...options };
  return row.actor_type === 'application' ? { ...answer, gateways: JSON.parse(gateways) as string[] } : answer;
}
