import assert from 'node:assert/strict';
import postgres from 'postgres';
import { TYPES } from '#actors/pocket/rpc/io/pool.ts';
import { balanceChangeQueries } from '#actors/pocket/rpc/io/queries/balance-changes/pages.ts';
import { readChangePages } from '#api/client/balance-changes.ts';
import { Connection } from '#api/client/connection.ts';
import { type BalanceEntry, listBalanceChanges } from '#api/routes/holders/balance-changes.ts';
import type { RequestOf } from '#api/routes/route.ts';
import { collect } from '#sdk/client/testing/collect.ts';
import { measureQuery, type QueryCost } from './queries.ts';
import { type SyntheticChain, timeOf } from './synthetic-chain.ts';

export async function readChanges(url: string, request: RequestOf<typeof listBalanceChanges>): Promise<BalanceEntry[]> {
  const pages = await collect(readChangePages(new Connection(url), { sort: 'asc', per_page: 1_000, ...request }));
  return pages.flatMap(({ changes }) => changes);
}

/** Asserts that the API lists the rows of `v_balance_changes`, in small pages and both orders. */
export async function assertApiEqualsView(url: string, sql: postgres.Sql, addresses: readonly string[]): Promise<void> {
  const rows = await sql<BalanceEntry[]>`
    select *, (extract(epoch from time) * 1000)::bigint as timestamp_ms from v_balance_changes`;
  const lines = (changes: readonly BalanceEntry[]): string[] =>
    changes
      .map(({ height, index, timestamp_ms, hash, address, reason, amount, counterparty, detail, burned }) =>
        [height, index, timestamp_ms, hash, address, reason, amount, counterparty, detail, burned].join(),
      )
      .sort();
  const withoutOpenings = rows.filter(({ reason }) => reason !== 'opening_balance');
  assert.deepEqual(lines(await readChanges(url, { allow_pruned: true })), lines(withoutOpenings));
  for (const address of [undefined, ...addresses]) {
    const expected = rows.filter((row) => address === undefined || row.address === address);
    const per_page = Math.ceil((expected.length + 1) / 12);
    const request = { address, per_page, allow_pruned: true, with_opening_balances: true };
    const changes = await readChanges(url, request);
    assert.deepEqual(lines(changes), lines(expected), address);
    assert.deepEqual(await readChanges(url, { ...request, sort: 'desc' }), changes.toReversed(), address);
    const filters: [field: 'reason' | 'counterparty' | 'foreign_address' | 'memo', value: string | null | undefined][] =
      [
        ['reason', 'fee'],
        ['reason', 'transfer'],
        ['counterparty', changes.findLast((change) => change.counterparty)?.counterparty],
        ['foreign_address', changes.findLast((change) => change.foreign_address)?.foreign_address],
        ['memo', changes.findLast((change) => change.memo)?.memo],
      ];
    for (const [field, value] of filters.filter(([, value]) => value)) {
      const wanted = changes.filter((change) => change[field] === value);
      const filtered = { ...request, [field]: value };
      assert.deepEqual(await readChanges(url, filtered), wanted, `${address} ${field}`);
      assert.deepEqual(
        await readChanges(url, { ...filtered, sort: 'desc' }),
        wanted.toReversed(),
        `${address} ${field}`,
      );
    }
  }
}

/** What all statements of a page cost, for the kinds of page that users ask for. @param height the middle of the chain */
export async function measurePages(
  url: string,
  { busy, quiet }: SyntheticChain,
  height: number,
): Promise<Map<string, QueryCost>> {
  const requests = {
    'a busy address': { address: busy },
    'a quiet address': { address: quiet },
    'an unknown address': { address: '5e'.repeat(20) },
    'an address from a cursor': { address: busy, cursor: `${height}-50-0` },
    'an address in a minute': { address: busy, from_time_ms: timeOf(height), to_time_ms: timeOf(height + 6) },
    'credits of an address': { address: busy, direction: 'in' },
    'a block': { height },
    'all accounts': {},
  };
  const statements: [string, postgres.ParameterOrJSON<never>[]][] = [];
  const sql = postgres(url, {
    max: 1,
    infer: true,
    types: TYPES,
    connection: { search_path: 'potoroo', jit: 'off' },
    debug: (_, text, values) => statements.push([text, values]),
  });
  const { balanceChanges } = balanceChangeQueries({ query: (_, run) => run(sql) });
  const measure = async (request: object): Promise<QueryCost> => {
    const parsed = listBalanceChanges.request!.parse(request);
    // The first run also reads the catalog.
    await balanceChanges(parsed);
    statements.length = 0;
    const startMs = performance.now();
    const cost = { rows: (await balanceChanges(parsed)).changes.length, ms: performance.now() - startMs, buffers: 0 };
    for (const [text, values] of statements.splice(0)) cost.buffers += (await measureQuery(sql, text, values)).buffers;
    return cost;
  };
  const costs = new Map<string, QueryCost>();
  try {
    for (const [name, request] of Object.entries(requests))
      for (const sort of ['asc', 'desc']) costs.set(`API: ${name}, ${sort}`, await measure({ ...request, sort }));
  } finally {
    await sql.end();
  }
  return costs;
}
