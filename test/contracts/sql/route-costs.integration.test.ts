import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import type postgres from 'postgres';
import { MIN_CACHED_LEAVES } from '#actors/pocket/persistence/io/trie-cache/read-cache.ts';
import { connect, type TestServer, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { submitOf } from '#actors/pocket/utility/testing/holders.ts';
import { broadcastTxSync } from '#api/routes/transactions/broadcast.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { loadKeysOf } from '#test/support/checks/load.ts';
import { routeSamples } from '#test/support/checks/route-samples.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import { enlargeGenesis, type StateSize } from '#test/support/networks/large-genesis.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

/** The larger state has over 200 pages of balances, and as many of positions. */
const SIZES = { small: { accounts: 4_000, delegators: 1_500 }, large: { accounts: 40_000, delegators: 15_000 } };
/** An index may have one more level. */
const GROWTH = 1.5;
/** For the node's periodic checks, and for a block more or less. */
const SLACK_PAGES = 80;
/** The plans of a new node, and those that a server may keep once a statement is common. */
const PLANS = { 'without statistics': 'force_custom_plan', 'with statistics': 'force_generic_plan' };

let server: TestServer;
let sql: postgres.Sql;

before(async () => {
  server = await testServer({ shared_preload_libraries: 'pg_stat_statements', autovacuum: 'off', fsync: 'off' });
  sql = connect(server.url, null);
  await sql`create extension pg_stat_statements`;
});
after(async () => {
  await sql.end();
  await server.stop();
});

async function pagesTouchedBy(work: () => Promise<unknown>): Promise<number> {
  await sql`select pg_stat_statements_reset()`;
  await work();
  const [row] = await sql`
    select coalesce(sum(shared_blks_hit + shared_blks_read), 0)::int as pages from pg_stat_statements
    where query !~ 'pg_|insert into|delete from'`;
  return row!.pages;
}

async function openReferendum(network: TestNetwork): Promise<void> {
  const seed = seedsIn(network.layout.accounts)[0]!;
  const message = submitOf({ address: addressOf(publicKeyOf(seed)) });
  const { networkId } = loadKeysOf(network.layout);
  const { bytes, hash } = signTransaction({ message, nonce: '1', networkId, validUntilHeight: 50n }, seed);
  assert.equal((await network.client(1).call(broadcastTxSync, { raw_hex_bytes: toHex(bytes) })).message, '');
  const found = await network.until(
    'the referendum',
    async () => (await network.client(1).transaction(toHex(hash))) ?? false,
  );
  assert.equal(found.error, '');
}

/** The pages that each sample touches, under each of the conditions that change a plan. */
async function measure(schema: string, size: StateSize): Promise<Map<string, number>> {
  const database = { url: server.url, schema, durable_storage: true, pool_size: 2 };
  const rpc = { database_connections: 1, statement_timeout_ms: 60_000 };
  const network = await TestNetwork.create(temporaryDirectory(), { config: { database, rpc } });
  const costs = new Map<string, number>();
  /** The background work for a trie cache reads the whole state, which must not count for a route. */
  const untilCacheLogs = (text: string): Promise<unknown> =>
    network.until(
      text,
      async () => size.delegators < MIN_CACHED_LEAVES || readFileSync(network.node(1).log, 'utf8').includes(text),
    );
  try {
    enlargeGenesis(network.home(1).genesis, size);
    await network.control('start', 1);
    await network.advanceTo(1);
    await openReferendum(network);
    await network.advance(3);
    const backlog = `select from ${schema}.index_tail union all select from ${schema}.address_queue`;
    await network.until('the end of indexing', async () => (await sql.unsafe(backlog)).length === 0);
    await untilCacheLogs('the delegators are indexed by height');
    for (const [condition, plans] of Object.entries(PLANS)) {
      await sql.unsafe(`alter system set plan_cache_mode = ${plans}`);
      await sql`select pg_reload_conf()`;
      // Some routes keep their answer for a while, and would read nothing in a quick second pass.
      if (costs.size > 0) {
        await network.control('stop', 1);
        await network.control('start', 1);
        await untilCacheLogs('the stored state matches the trie cache');
      }
      const samples = await routeSamples(network.node(1).rpc_url);
      for (const { name, send } of samples) costs.set(`${name}, ${condition}`, await pagesTouchedBy(send));
      await sql`analyze`;
    }
  } finally {
    await network.stop();
  }
  return costs;
}

test('no route reads much more of the database with ten times the accounts and delegators', async () => {
  const small = await measure('small', SIZES.small);
  const large = await measure('large', SIZES.large);
  const grown = [...large].filter(([name, pages]) => pages > GROWTH * small.get(name)! + SLACK_PAGES);
  assert.deepEqual(
    grown.map(([name, pages]) => `${name}: ${small.get(name)} pages, then ${pages}`),
    [],
  );
});
