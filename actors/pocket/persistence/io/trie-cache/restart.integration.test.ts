import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pino } from 'pino';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { encodeReplayGroup, MAX_GROUP_KEYS } from '#chain/state/replay-group.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { DelegatorMap } from '../../core/delegation/delegator-map.ts';
import { replayRow } from '../../core/relays/value-rows.ts';
import { comparable, restore } from '../../testing/fixtures.ts';
import { advance, decide, silent, type TestActor, testGenesis } from '../../testing/harness.ts';
import { delegatorValue, holder } from '../../testing/holders.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { readDelegators } from '../delegation/read-delegators.ts';
import { loadState, readValuesAt } from '../load-state.ts';
import { rollBack } from '../repair/rollback.ts';
import { readReplayGroups } from '../replay-rows.ts';
import { writeRows } from '../write-block.ts';
import { MIN_CACHED_LEAVES } from './read-cache.ts';

const HOLDERS = MIN_CACHED_LEAVES + 10;
const GENESIS = JSON.stringify({ ...JSON.parse(testGenesis()), protocol_version: 3 });
const DAMAGE = [
  `update checkpoint_page set data = set_byte(data, 30, 1) where length(data) < 3960`,
  `delete from checkpoint_page where first > '\\xfb'`,
  'update block_page set data = set_byte(data, 20, 99) where kind = 1',
  'update block_page set data = substr(data, 2) where kind = 1',
  'delete from block_page where kind = 1',
  ...['value = set_byte(value, 40, 99)', `value = ''`, `value = '\\x12'`, 'key = key || key', 'gone_height = 0'].map(
    (change) => `update state_value set ${change} where tree = 'delegator' and key < '\\x0040'`,
  ),
];

const databases = await suiteDatabases();

/** @returns `hashed`: for each trie that came from its cache, the number of leaves that were hashed */
async function start(schema: string, trieCache: string, interval = 0) {
  const hashed: Record<string, number> = {};
  const write = (line: string): void => {
    const fields = JSON.parse(line) as { tree: string; hashed?: number };
    if (fields.hashed !== undefined) hashed[fields.tree] = fields.hashed;
  };
  const options = { schema, trieCache, interval, genesis: GENESIS, log: pino({}, { write }), timeoutMs: 300_000 };
  return { ...(await databases.startActor(options)), hashed };
}

/** Sets the balance and the delegator of some holders, and removes other delegators. */
function change(actor: TestActor, holders: number[], version: number, removed: number[] = []): Promise<void> {
  return decide(actor, {
    accounts: holders.map((index) => ({ address: holder(index), amount: 1_000n ** BigInt(version) })),
    values: [
      ...holders.map((index) => delegatorValue(index, version)),
      ...removed.map((index) => ({ tree: 'delegator' as const, key: holder(index), value: null })),
    ],
  });
}

/** Stops an actor, and returns what the next one must have. */
async function finalState({ ask, stop }: TestActor): Promise<string> {
  const accounts = Buffer.concat([0, 1, 9, HOLDERS].map(holder));
  const state = [
    (await ask.tip({})).stateHash,
    (await ask.params({ at: null })).stateBytes,
    await ask.balances({ accounts }),
  ];
  await stop();
  return comparable(state);
}

test('a start hashes only what differs from the cache, and still finds damaged rows', async () => {
  const directory = temporaryDirectory();
  const restart = async (schema: string, state: string, account: number, delegator: number): Promise<void> => {
    const actor = await start(schema, directory);
    assert.deepEqual(actor.hashed, { account, delegator });
    assert.equal(await finalState(actor), state);
  };
  const origin = await start('origin', temporaryDirectory(), 2);
  await change(origin, [...Array(HOLDERS).keys()], 0);
  await change(origin, [0, HOLDERS], 7, [5]);
  await advance(origin);

  const joined = await start('joined', directory);
  await restore(origin, joined, 2n);
  await change(joined, [1, 5, HOLDERS + 1], 9, [2, 3]);
  await restart('joined', await finalState(joined), 3, 3);

  // The cache of another node, whose tables have another order. Then one that is ahead of the chain.
  await restart('origin', await finalState(origin), 0, 0);
  await rollBack(databases.open('origin'), { blocks: 2n, genesis: parseGenesis(GENESIS) });
  assert.deepEqual((await start('origin', directory)).hashed, { account: 1, delegator: 2 });

  const database = databases.open('joined');
  const loadAfter = (statement: string) =>
    database.longTransaction(async (tx) => {
      assert.ok((await tx().unsafe(statement)).count > 0, statement);
      (await loadState(tx, parseGenesis(GENESIS), { cache: { directory, log: silent } })).tip.tries.release();
    });
  for (const statement of DAMAGE) await assert.rejects(loadAfter(statement), { code: 'STATE_CORRUPT' }, statement);
});

test('small replay groups are read thousands at a time, and large ones 4 MiB at a time', async () => {
  await databases.clone('replay');
  const rows = Array.from({ length: 3_020 }, (_, part) => {
    const keys = new Uint8Array(32 * (part < 20 ? MAX_GROUP_KEYS : 1));
    return replayRow(encodeReplayGroup({ lastHeight: 5n, blockHeight: 1n, part, keys }));
  });
  const counts: number[] = [];
  await databases.open('replay').longTransaction(async (tx) => {
    await writeRows(tx, 1n, { table: 'state_value', rows });
    for await (const { length } of readReplayGroups(tx(), 1n)) counts.push(length);
  });
  assert.deepEqual(counts, [16, 2_048, 956]);
});

test('a short history of delegators is scanned, a long one is skipped, and both give the latest values', async () => {
  await databases.clone('versions');
  await databases.open('versions').longTransaction(async (tx) => {
    // Some of the ten versions of each key remove it.
    await tx()`insert into state_value (tree, key, height, value, facts, gone_height)
      select 'delegator', substr(sha256(int4send(i)), 1, 20), h, sha256(int4send(i * h)), 'null', case (i + h) % 7 when 0 then h else 99 end
      from generate_series(1, 2100) i, generate_series(1, 10) h order by 4`;
    const countFetched = async (): Promise<number> =>
      Number(
        (
          await tx()`select seq_tup_read + idx_tup_fetch as n from pg_stat_xact_user_tables where relid = 'state_value'::regclass`
        )[0]!.n,
      );
    const expected = await readValuesAt(tx(), 'delegator', 9n);
    for (const [maxBytes, maxFetched] of [
      [2 ** 30, 42_000],
      [1_000, 2_200],
    ] as const) {
      const [table, before] = [new DelegatorMap(), await countFetched()];
      for await (const rows of readDelegators(tx, 9n, maxBytes)) table.load(rows);
      const fetched = (await countFetched()) - before;
      assert.ok(fetched <= maxFetched, `${fetched} rows`);
      assert.equal(table.addresses.size, expected.length);
      for (const { key, value } of expected) assert.equal(toHex(table.getEncoded(toHex(key))!), toHex(value));
    }
  });
});
