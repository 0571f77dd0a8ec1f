import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, before, test } from 'node:test';
import type postgres from 'postgres';
import { indexAllAddresses } from '#actors/pocket/persistence/io/history/account-history.ts';
import { createReaderSchema } from '#actors/pocket/persistence/io/reader/reader-schema.ts';
import { migrateSchema, withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { connect, type TestServer, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { genesisText, send, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { RealLedger } from '#test/support/real-ledger.ts';
import { documentedQueries } from '#test/support/sql-page.ts';
import { assertCursorsWork } from './testing/cursors.ts';
import { healthyPeers, startNode, type TestNode } from './testing/node.ts';

const [ACTORS, CLAIMS, BLOCKS] = [20_000, 24_000, 10_000];
/** The schema version of the last release without these indexes. */
const RELEASED_MIGRATIONS = 10;
/** Bytes that the SQL below derives from a number, as hex. */
const hashOf = (n: number): string => createHash('sha256').update(String(n)).digest('hex');
const addressOf = (n: number): string => hashOf(n).slice(0, 40);
/** The recipient of all transactions. */
const BUSY = 1_000;
const NOBODY = 'f'.repeat(40);

let server: TestServer;
let sql: postgres.Sql;
let node: TestNode;
let releasedClaims: unknown;
const claimsDigest = () =>
  sql`select count(*), md5(string_agg(c::text, '' order by c::text)) from v_claims c`.then((rows) => [...rows]);

/** Fills a database of the released schema, then migrates it. */
before(async () => {
  server = await testServer({
    shared_preload_libraries: 'pg_stat_statements',
    autovacuum: 'off',
    fsync: 'off',
    full_page_writes: 'off',
    shared_buffers: '64MB',
  });
  const key = testKey(1);
  await (await RealLedger.start(server.url, { schema: 'sample', genesis: genesisText([key], []) })).stop();
  sql = connect(server.url);
  await migrateSchema(server.url, 'potoroo', RELEASED_MIGRATIONS);
  await sql`create extension pg_stat_statements`;
  const hash = (n: string) => `sha256((${n})::text::bytea)`;
  const address = (n: string) => `substr(${hash(n)}, 1, 20)`;
  await sql.unsafe(`
    insert into param select * from sample.param;
    insert into pool select * from sample.pool;
    insert into block select n, ${hash('n')}, header, state_hash, parent_hash, proposer, n, null, 2, 0
      from sample.block, generate_series(0, ${BLOCKS}) n;
    insert into tx select n / 2, n % 2, ${hash('n')}, '', 1, 0, '', ${address('n % 1000')}, ${address(String(BUSY))},
      'utility.MessageSend', '\\x${toHex(send(key, key.address, 1n, '1'))}' from generate_series(0, 2 * ${BLOCKS} + 1) n;
    insert into account select ${address('n % 1000')}, n / 1000, n from generate_series(1, 20000) n;
    insert into actor select case when n <= 4 then 4 when n <= 1000 then 1 else 2 end, ${address('n')}, n % 100, ${hash('n')},
      '{0001}', 'host:1', 1, -1, -1, ${address('n')} from generate_series(1, ${ACTORS}) n;
    -- Every tenth claim has a second row, from its proof. The last 6,000 are settled.
    insert into state_value select 'claim', ${hash('n')}, version, repeat('x', 130)::bytea, json_build_object(
      'servicer', encode(${address('1001 + n % 2000')}, 'hex'), 'application', encode(${address('5 + n % 996')}, 'hex'),
      'service', '0001', 'session_height', n, 'root', repeat('a', 96), 'amount', '1000', 'proved', version = 1,
      'settle_height', settle), settle
      from generate_series(1, ${CLAIMS} + 6000) n, generate_series(0, (n % 10 = 0)::int) version,
        lateral (select case when n <= ${CLAIMS} then ${BLOCKS} + 1 + n % 48 else 50 end) s (settle);
    analyze`);
  releasedClaims = await claimsDigest();
  await migrateSchema(server.url, 'potoroo');
  await withDatabase(server.url, 'potoroo', (database) => database.run(Number.POSITIVE_INFINITY, indexAllAddresses));
  // 100 services and 100 servicers' cards with 50 versions each, and 2,000 open reports among 6,000.
  const prices = `'compute_units', 1, 'methods', '[]'::json, 'target', '', 'probability', 1`;
  await sql.unsafe(`
    insert into state_value select 'service', ${hash('n')}, version, '', json_build_object('id', lpad(n::text, 4, '0'),
      'name', 'x', 'owner', '', ${prices}, 'average_relays', '0', 'paid', version::text, 'terms', '[]'::json), ${2n ** 63n - 1n}
      from generate_series(1, 100) n, generate_series(1, 50) version;
    insert into state_value select 'card', ${address('n')}, version, '', json_build_object('servicer', encode(${address('n')}, 'hex'),
      'cards', '[{"service":"0001","reports":1,"samples":1,"correct":1,"score_ppm":1,"pay_ppm":0}]'::json), ${2n ** 63n - 1n}
      from generate_series(1, 100) n, generate_series(1, 50) version;
    insert into state_value select 'report', ${hash('n')}, 1, '', json_build_object(
      'fisherman', encode(${address('n % 100')}, 'hex'), 'servicer', encode(${address('n % 200')}, 'hex'), 'application', '',
      'service', '0001', 'session_height', n, 'samples', 1, 'answered', 1, 'correct', 1, 'latency_p50_ms', 1,
      'latency_p90_ms', 1, 'root', '', 'proved', false), case when n <= 2000 then ${BLOCKS} + 1 else 50 end
      from generate_series(1, 6000) n;
    -- 100 groups with 50 versions each. Two of each group's 50 proposals are open.
    insert into state_value select 'group', ${address('n')}, version, '', json_build_object('address', encode(${address('n')}, 'hex'),
      'members', '[]'::json, 'threshold', 1, 'delay_blocks', 0, 'voting_blocks', 10, 'last_proposal', version,
      'stored_proposals', json_build_array(version - 1, version)), ${2n ** 63n - 1n}
      from generate_series(1, 100) n, generate_series(1, 50) version;
    insert into state_value select 'proposal', ${address('n')} || int8send(id::bigint), id, '', json_build_object('group', '', 'id', id,
      'proposer', '', 'message_type', 'utility.MessageUpgrade', 'message_bytes', '', 'approvals', '[]'::json,
      'last_height', ${BLOCKS} + 1), ${2n ** 63n - 1n} from generate_series(1, 100) n, generate_series(1, 50) id;
    insert into state_value select 'epoch', 'current', 4 * n, '', json_build_object('number', n, 'last_height', 4 * n + 4, 'seed', '',
      'leaders', '[]'::json, 'next_leaders', '[]'::json, 'delegated', '[]'::json), ${2n ** 63n - 1n} from generate_series(0, ${BLOCKS} / 4) n;
    -- 100 accounts with 2 vouchers in 100 versions each.
    insert into ibc_value select 'token', 'balance/' || encode(${address('n')}, 'hex') || '/ibc/' || denom, version, '1'
      from generate_series(1, 100) n, generate_series(1, 2) denom, generate_series(1, 100) version;
    -- 10 open packets among 10,000, and a client with 5,000 consensus states.
    insert into ibc_value select 'token', 'packet/channel-0/' || n, version, case when version = 1 then '\\x01'::bytea end, '{}'
      from generate_series(1, 10000) n, generate_series(1, 1 + (n % 1000 > 0)::int) version;
    insert into ibc_value select 'ibc', 'clients/07-tendermint-0/' || coalesce('consensusStates/0-' || nullif(n, 0), 'clientState'),
      1, '\\x01', '{}' from generate_series(0, 5000) n;
    -- 10,000 transfers that were sent and delivered, and as many changes of vouchers. One account has half of them.
    insert into packet_event select n, n, 0, settled, '', 'out', 'channel-1', n, case settled when 0 then 'pending' else 'delivered' end,
      '', 0, encode(${address(`case when n % 2 = 0 then ${BUSY} else n end`)}, 'hex'), '', '', '', 'upokt', 'upokt', 1
      from generate_series(1, ${BLOCKS}) n, generate_series(0, 1) settled;
    insert into voucher_change select height, 0, 0, 0, '', address, 'ibc/1', 1, 'ibc_receive', '', '' from packet_event where ordinal = 0;
    analyze state_value, ibc_value, ibc_key, packet_event, voucher_change`);
  const peers = healthyPeers();
  peers.persistence.topBalances = async () => ({ height: 0n, balances: new Uint8Array() });
  node = await startNode(peers, { database_connections: 1, statement_timeout_ms: 60_000 }, server.url);
});
after(async () => {
  await node.behaviour.stop();
  await sql.end();
  await server.stop();
});

/** A lookup descends a few indexes and reads its rows. Each large table has several hundred pages. */
const LOOKUP = 100;
/** A total needs one index probe, of at most four pages, for each item that it counts. */
const counting = (items: number): number => LOOKUP + 4 * items;

/** Route, request (null for GET), and the most database pages that it may touch. */
const BUDGETS: readonly [string, object | null, number][] = [
  ['height', null, LOOKUP],
  ['retention', null, LOOKUP],
  ['tx_hashes?from=5000&to=5009', null, LOOKUP],
  ['all_chain_params', null, LOOKUP],
  ['param', { param_name: 'message_send_fee' }, LOOKUP],
  ['governance', {}, LOOKUP],
  ['param_history', { param_name: 'message_send_fee' }, LOOKUP],
  ['sessions', null, LOOKUP],
  ['unconfirmed_txs', {}, LOOKUP],
  ['block', { height: 5_000 }, LOOKUP],
  ['block', { hash: hashOf(5_000) }, LOOKUP],
  ['blocks', { page: 200, per_page: 10 }, 2 * LOOKUP],
  ['block_txs', { height: 5_000 }, LOOKUP],
  ['tx', { hash: hashOf(5_000) }, LOOKUP],
  // Counts the latest 10,000 at most.
  ['txs', {}, 1_000],
  ['account_txs', { address: addressOf(7) }, 4 * LOOKUP],
  ['account_txs', { address: addressOf(7), cursor: '5000-0' }, 4 * LOOKUP],
  ['account_txs', { address: NOBODY }, LOOKUP],
  ['address', { address: addressOf(7) }, LOOKUP],
  ['recipient', { text: addressOf(7) }, 2 * LOOKUP],
  ['account', { address: addressOf(7) }, LOOKUP],
  ['account_balances', { addresses: [addressOf(7), NOBODY], height: 3 }, 2 * LOOKUP],
  ['balance', { address: addressOf(7), height: 3 }, LOOKUP],
  ['balances', { address: addressOf(7) }, 4 * LOOKUP],
  ['balances', { address: addressOf(7), cursor: '10-0' }, 4 * LOOKUP],
  ['voucher_changes', { address: addressOf(BUSY) }, counting(60)],
  ['voucher_changes', { address: addressOf(BUSY), cursor: '5000-0', reverse: true }, counting(60)],
  // Without records, each of its 200 balances is compared with the one before.
  ['voucher_changes', { address: addressOf(7) }, 2 * counting(200)],
  ['search', { prefix: hashOf(5_000).slice(0, 8) }, LOOKUP],
  ['token_balances', { address: addressOf(7) }, 2 * LOOKUP],
  ['balance_changes', { address: addressOf(7) }, 20 * LOOKUP],
  ['balance_changes', { address: addressOf(7), fold_rewards: true, with_balances: true }, 30 * LOOKUP],
  ['account_txs', { address: addressOf(7), with_effects: true }, 6 * LOOKUP],
  ['delegations', { validator: addressOf(1) }, LOOKUP],
  ['referendum', { id: 1 }, LOOKUP],
  ['referendum_votes', { id: 1 }, LOOKUP],
  ['holding', { address: addressOf(7) }, 2 * LOOKUP],
  // At each of 29 heights: the block and the bonds, and then the validator set with its parameters.
  ['validator_performance', null, 2 * LOOKUP + counting(5 * 29) + counting(7 * 29)],
  ['referenda', {}, LOOKUP],
  ['supply', {}, 2 * counting(1_000)],
  ['total_supply', null, 2 * counting(1_000)],
  ['circulating_supply', null, 2 * counting(1_000)],
  ['validator', { address: addressOf(1) }, 2 * LOOKUP],
  ['app', { address: addressOf(500) }, LOOKUP],
  ['servicer', { address: addressOf(5_000), height: 200 }, LOOKUP],
  ['fisherman', { address: NOBODY }, LOOKUP],
  ['validators', {}, 2 * LOOKUP],
  ['epoch', { height: 5_000 }, LOOKUP],
  ['fishermen', {}, LOOKUP],
  ['apps', { sort: 'asc' }, counting(1_100)],
  ['servicers', {}, counting(19_100)],
  ['supported_chains', {}, 2 * counting(19_000)],
  ['gateway', { address: NOBODY }, LOOKUP],
  ['gateways', {}, LOOKUP],
  ['service', { id: '0007' }, LOOKUP],
  ['services', {}, 2 * counting(120)],
  ['group', { address: addressOf(7) }, LOOKUP],
  ['groups', {}, 2 * counting(120)],
  ['group_summaries', { per_page: 5 }, 5 * LOOKUP],
  ['group_summaries', { per_page: 5, has_proposals: true }, 4 * counting(100)],
  ['voting_powers', null, 2 * LOOKUP],
  ['validator_stake', null, 2 * LOOKUP],
  ['top_accounts', null, LOOKUP],
  // All blocks are in one period, of which 200 are read.
  ['activity', { minutes: 43_200 }, counting(300)],
  ['proposal', { group: addressOf(7), id: 50 }, LOOKUP],
  ['proposals', { group: addressOf(7) }, LOOKUP],
  ['report_cards', { servicer: addressOf(7) }, LOOKUP],
  ['report_cards', {}, 2 * counting(120)],
  ['reports', { servicer: addressOf(7) }, 2 * counting(10)],
  ['reports', { fisherman: addressOf(7) }, 2 * counting(20)],
  ['reports', {}, 1.5 * counting(2_000)],
  ['claims', { servicer: NOBODY }, LOOKUP],
  ['claims', { servicer: addressOf(1_002) }, 2 * counting(12)],
  ['claims', { servicer: addressOf(1_002), application: addressOf(6) }, 2 * counting(12)],
  ['claims', { application: addressOf(6) }, 2 * counting(30)],
  // Each lookup also checks its height against the latest.
  ['claims', { servicers: Array.from({ length: 1_000 }, (_, n) => addressOf(ACTORS + n)) }, 4 * counting(1_000)],
  // Counting visits each row once. Only the claims of the first settlement height are probed and parsed.
  ['claims', {}, 1.1 * CLAIMS + counting(550)],
];

/** Only their first request is sure to reach the database. */
const CACHED = ['voting_powers', 'validator_stake', 'validator_performance', 'activity'];

async function pagesTouched(route: string, body: object | null): Promise<number> {
  return pagesTouchedBy(async () => {
    const answer = await (body === null ? node.get(`/v1/query/${route}`) : node.post(`/v1/query/${route}`, body));
    assert.equal(
      answer.status,
      ['fisherman', 'gateway', 'referendum', 'referendum_votes'].includes(route) ? 404 : 200,
      `${route}: ${answer.text}`,
    );
  });
}

async function pagesTouchedBy(work: () => Promise<unknown>): Promise<number> {
  await sql`select pg_stat_statements_reset()`;
  await work();
  const [row] = await sql`
    select sum(shared_blks_hit + shared_blks_read)::int as pages from pg_stat_statements where query not like '%pg_stat_statements%'`;
  return row!.pages;
}

test('every query route reads only the rows that it returns, among 20,000 actors and 24,000 open claims', async () => {
  const { paths } = (await node.get('/v1/openapi.json')).body;
  const routes = Object.keys(paths).flatMap((path) => /^\/v1\/query\/(.*)/.exec(path)?.[1] ?? []);
  assert.deepEqual(new Set(BUDGETS.map(([route]) => route.split('?')[0])), new Set(routes), 'each route has a budget');
  const excess: string[] = [];
  for (const [route, body, budget] of BUDGETS) {
    // The first request fills the catalog caches. From the sixth on, the server may switch to a generic plan.
    const first = await pagesTouched(route, body);
    let pages = CACHED.includes(route) ? first : 0;
    for (let run = 0; run < (budget > 10_000 ? 1 : 6); run++) pages = Math.max(pages, await pagesTouched(route, body));
    if (pages > budget) excess.push(`${route} ${JSON.stringify(body).slice(0, 70)}: ${pages} pages, not ${budget}`);
  }
  assert.deepEqual(excess, []);
});

/** The IBC values of this database are filler, so their decoded fields do not fit the route table. */
async function postUnchecked(path: string, body: object): Promise<Record<string, unknown[]>> {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return (await fetch(node.url + path, request)).json();
}

test('the IBC routes skip closed packets, old consensus states and entries outside their prefix', async () => {
  const keys = Array.from({ length: 10 }, (_, n) => `clients/07-tendermint-0/consensusStates/0-${n + 1}`);
  for (const [route, body, list] of [
    ['state', { tree: 'token', prefix: 'packet/channel-0/' }, 'entries'],
    ['state', { prefix: 'clients/', cursor: keys[3], limit: 10 }, 'entries'],
    ['state', { keys }, 'entries'],
    ['summary', {}, 'packets'],
  ] as const) {
    // From the sixth request on, the server may switch to a generic plan.
    for (let run = 0; run < 7; run++) {
      const pages = await pagesTouchedBy(async () =>
        assert.equal((await postUnchecked(`/v1/ibc/${route}`, body))[list]?.length, 10),
      );
      assert.ok(run === 0 || pages <= counting(10), `${route} ${JSON.stringify(body)}: ${pages} pages`);
    }
  }
});

test('a page of transfers costs the same anywhere among 10,000', async () => {
  const address = addressOf(BUSY);
  for (const body of [
    {},
    { reverse: true },
    { address },
    { address, cursor: '100-0' },
    { address, cursor: '100-0', reverse: true },
  ]) {
    for (let run = 0; run < 7; run++) {
      const pages = await pagesTouchedBy(async () =>
        assert.equal((await postUnchecked('/v1/ibc/transfers', { ...body, per_page: 10 })).transfers?.length, 10),
      );
      // Each transfer takes its two events, its channel, its connection and its client.
      assert.ok(run === 0 || pages <= counting(5 * 11), `${JSON.stringify(body)}: ${pages} pages`);
    }
  }
});

test('the start of a hash finds its transaction at any place in a page of the index', async () => {
  const [{ missed }] = await sql<[{ missed: number }]>`
    select count(*)::int as missed from (select hash from v_transactions order by hash limit 700) t
    where not exists (select from hashes_like(left(t.hash, 8), '') f where f.kind = 'transaction' and f.hash = t.hash)`;
  assert.equal(missed, 0);
  assert.equal(
    (await node.query('search', { prefix: hashOf(15_000).slice(0, 8) })).transactions[0].hash,
    hashOf(15_000),
  );
});

test('a cursor leads through the claims and reports of a party, in both directions', async () => {
  await assertCursorsWork(node, 'claims', 'claims', { application: addressOf(6) });
  await assertCursorsWork(node, 'reports', 'reports', { fisherman: addressOf(7) });
});

test('a cursor reaches past the 10,000 items of numbered pages at the same cost', async () => {
  const address = addressOf(BUSY);
  const [newest, oldest] = [`${BLOCKS}-0`, '100-0'];
  const body = await node.query('account_txs', { address, cursor: oldest, per_page: 1_000 });
  assert.deepEqual(
    [body.total_txs, body.txs.length, body.txs.at(-1).height, body.next_cursor],
    [10_000, 198, 1, undefined],
  );
  for (const cursor of [newest, oldest]) {
    const pages = await pagesTouched('account_txs', { address, cursor, per_page: 10 });
    assert.ok(pages <= 4 * LOOKUP, `${cursor}: ${pages} pages`);
  }
});

test('the documented queries use the indexes through the reader schema', async (t) => {
  await withDatabase(server.url, 'potoroo', (database) =>
    database.transaction(Number.POSITIVE_INFINITY, (tx) => createReaderSchema(tx, 'potoroo')),
  );
  const reader = connect(server.url, 'potoroo_reader');
  t.after(() => reader.end());
  const variables = { address: addressOf(7), servicer: addressOf(1_002), hash: hashOf(5_000), height: 5_000 };
  for (const [title, query] of documentedQueries({ ...variables, time: '1970-01-01 00:00:00.05Z' })) {
    // This one returns all 19,000 servicers.
    if (title.startsWith('Who serves')) continue;
    await reader.unsafe(query);
    const pages = await pagesTouchedBy(() => reader.unsafe(query));
    assert.ok(pages <= 11 * LOOKUP, `${title}: ${pages} pages`);
  }
});

test('the indexed lookups return the same results as the released views', async () => {
  assert.deepEqual(await claimsDigest(), releasedClaims);
  const claims = (filter: object) => node.query('claims', filter);
  assert.equal((await claims({})).total_claims, CLAIMS);
  assert.equal((await claims({ height: 49 })).total_claims, CLAIMS + 6_000);
  const servicers = [addressOf(1_001), addressOf(1_002), `0x${addressOf(1_002).toUpperCase()}`];
  const own = await claims({ servicers });
  assert.deepEqual([own.total_claims, own.claims.filter(({ proved }: { proved: boolean }) => proved).length], [24, 12]);
  assert.equal((await claims({ servicers: ['a,b'] })).code, 'HEX_INVALID');
  for (const wrong of [{ servicers: [] }, { servicers, servicer: NOBODY }]) {
    assert.equal((await claims(wrong)).code, 'INVALID_REQUEST');
  }
  await sql`insert into actor select actor_type, address, 100, public_key, chains, service_url, 0, -1, -1, output_address, 0, 0, true
    from actor where actor_type = 1 and height = 7`;
  for (const height of [50, 100]) {
    const rows = await sql`select address from actors_at(${height}) where actor_type = 'application' order by address`;
    const expected = rows.map(({ address }) => address);
    for (const sort of ['asc', 'desc']) {
      const { apps, total_apps } = await node.query('apps', { height, sort, page: 2, per_page: 100 });
      const ordered = sort === 'asc' ? expected : expected.toReversed();
      assert.deepEqual(
        [total_apps, apps.map(({ address }: { address: string }) => address)],
        [rows.length, ordered.slice(100, 200)],
      );
    }
    assert.equal(
      (await node.post('/v1/query/app', { address: addressOf(7), height })).status,
      height < 100 ? 200 : 404,
    );
  }
});

test('the transactions of a long period are estimated from some of its blocks', async () => {
  const [{ blocks, transactions, estimated }] = (await node.query('activity', { minutes: 60 })).periods;
  assert.deepEqual([blocks, transactions, estimated], [BLOCKS - 1, 2 * (BLOCKS - 1), true]);
});
