import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compactIndex } from '#actors/pocket/persistence/io/history/merge.ts';
import { withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { suiteDatabases } from '#actors/pocket/persistence/testing/suite.ts';
import { healthyPeers, nodesOfEachTest } from '#actors/pocket/rpc/testing/node.ts';
import { until } from '#test/support/command.ts';
import { measurePages, readChanges } from './change-pages.ts';
import { measureQuery, obviousQueries, type QueryCost } from './queries.ts';
import { SyntheticChain, timeOf } from './synthetic-chain.ts';
import { untilRowsFilled } from './views.ts';

const [BLOCKS, TRANSACTIONS] = [15, 100];
/** Two to find a segment, and three to search it. */
const PROBE_BUFFERS = 5;
const databases = await suiteDatabases();
const startNode = nodesOfEachTest();

test('no lookup reads twice as much on a chain that is ten times as long', async (t) => {
  const chain = new SyntheticChain(150);
  const sql = databases.connect();
  const start = () => databases.startActor({ genesis: chain.genesis, sqlRows: true });
  const extendAndMeasure = async (blocks: number): Promise<Map<string, QueryCost>> => {
    let actor = await start();
    await chain.extend(actor, blocks, TRANSACTIONS).finally(actor.stop);
    // The number of index segments rises with commits and falls with merges. A start merges those of the last commits.
    actor = await start();
    const isMerged = async () => (await sql`select from index_tail`).length === 0;
    await Promise.all([untilRowsFilled(sql), until('a merge', isMerged)]).finally(actor.stop);
    await withDatabase(databases.url, 'potoroo', compactIndex);
    await sql`vacuum analyze`;
    const costs = await measurePages(databases.url, chain, Math.floor(chain.count / TRANSACTIONS / 2));
    for (const [name, query] of await obviousQueries(sql, chain)) costs.set(name, await measureQuery(sql, query));
    return costs;
  };
  const short = await extendAndMeasure(BLOCKS);
  const long = await extendAndMeasure(9 * BLOCKS);
  assert.equal(long.size, 36);
  const { length: segments } = await sql`select from index_segment where state = 'ready'`;
  t.diagnostic(`${segments} segments`);
  for (const [name, { rows, buffers }] of long) {
    const before = short.get(name)!;
    t.diagnostic(`${name}: ${before.buffers} and ${buffers} buffers`);
    assert.equal(rows, before.rows, name);
    assert.equal(rows === 0, name.includes('unknown'), name);
    // Finding nothing takes little else than a probe of each segment. Their number grows with the logarithm of the length.
    const probes = name.startsWith('API: an unknown') ? segments * PROBE_BUFFERS : 0;
    assert.ok(buffers <= 2 * before.buffers + probes, `${name}: from ${before.buffers} to ${buffers} buffers`);
  }
});

test('a search for balance changes stops at its limit, and its cursors lose nothing of a large block', async () => {
  const chain = new SyntheticChain(150);
  await chain.extend(await databases.startActor({ genesis: chain.genesis, schema: 'large' }), 1, 2_200);
  const node = await startNode(healthyPeers(), {}, { url: databases.urlOf('large'), schema: 'large' });
  const page = await node.query('balance_changes', { reason: 'fee', direction: 'in' });
  assert.deepEqual([page.changes, typeof page.next_cursor], [[], 'string']);
  for (const sort of ['asc', 'desc'] as const) {
    const credits = await readChanges(node.url, { height: 1, reason: 'transfer', direction: 'in', sort });
    // Of 200 transactions, one fails and one is no transfer.
    assert.deepEqual([credits.length, new Set(credits.map(({ hash }) => hash)).size], [2_178, 2_178]);
  }
});

test('the summaries for explorers agree with the views, over several statements and pages', async () => {
  const chain = new SyntheticChain(6_000);
  const actor = await databases.startActor({ genesis: chain.genesis, schema: 'summed' });
  await chain.extend(actor, 70, 5);
  const peers = healthyPeers();
  Object.assign(peers.persistence, { topBalances: actor.ask.topBalances });
  const sql = databases.connect('summed');
  const node = await startNode(peers, {}, { url: databases.urlOf('summed'), schema: 'summed' });
  const accounts =
    await sql`select address, a.amount::text from v_accounts a order by a.amount desc, address collate "C" limit 100`;
  assert.deepEqual((await node.get('/v1/query/top_accounts')).body, { height: 70, accounts: [...accounts] });

  const { periods } = await node.query('activity', { minutes: 60 });
  const last = { timestamp_ms: timeOf(70), duration_ms: 60_000, blocks: 6, transactions: 30, estimated: false };
  assert.deepEqual([periods.length, periods[0].blocks, periods.at(-1)], [12, 3, last]);
  assert.equal((await node.query('activity', { minutes: 10 })).periods.length, 60);
  assert.equal((await node.query('activity', { minutes: 11 })).code, 'INVALID_REQUEST');

  await sql`insert into state_value select 'group', decode(lpad(n::text, 40, '0'), 'hex'), 1, '', '{"stored_proposals":[]}', 100
    from generate_series(1, 300) n`;
  const search = (cursor?: string) => node.query('group_summaries', { has_proposals: true, cursor });
  const next_cursor = '250'.padStart(40, '0');
  assert.deepEqual([await search(), await search(next_cursor)], [{ groups: [], next_cursor }, { groups: [] }]);
});
