import assert from 'node:assert/strict';
import { cpSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { pino } from 'pino';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { encodeReplayGroup, MAX_GROUP_KEYS } from '#chain/state/replay-group.ts';
import { nodeConfigSchema } from '#config/schema.ts';
import { systemClock } from '#runtime/clock.ts';
import { hasCode } from '#runtime/errors.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { finishSteps } from '#runtime/util/steps.ts';
import { until } from '#test/support/command.ts';
import { DelegatorMap } from '../../core/delegation/delegator-map.ts';
import { packLeafRows } from '../../core/leaves/leaf-rows.ts';
import { TABLE_TREES, type TableTree } from '../../core/leaves/leaf-table.ts';
import { replayRow } from '../../core/relays/value-rows.ts';
import { MIN_KEEP_BLOCKS } from '../../core/retention.ts';
import { comparable, restore } from '../../testing/fixtures.ts';
import { advance, decide, silent, type TestActor, testGenesis } from '../../testing/harness.ts';
import { delegatorValue, holder } from '../../testing/holders.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import type { Transaction } from '../database.ts';
import { hasHeightIndex } from '../delegation/later-delegators.ts';
import { readDelegators, walkDelegators } from '../delegation/read-delegators.ts';
import { loadState, readValuesAt } from '../load-state.ts';
import { prune } from '../pruning/prune.ts';
import { rollBack } from '../repair/rollback.ts';
import { readReplayGroups } from '../replay-rows.ts';
import { writeRows } from '../write-block.ts';
import { cachePath, TRAILER_BYTES } from './cache-file.ts';
import { findDifferingTables } from './check-rows.ts';
import { loadAccounts } from './load-tables.ts';
import { type CacheOptions, MIN_CACHED_LEAVES } from './read-cache.ts';

const HOLDERS = MIN_CACHED_LEAVES + 10;
const GENESIS = JSON.stringify({ ...JSON.parse(testGenesis()), protocol_version: 3 });
const VALUE_DAMAGE = [
  'value = set_byte(value, 40, 99)',
  `value = ''`,
  `value = '\\x12'`,
  'key = key || key',
  'gone_height = 0',
];
/** Each with the table in which the background check finds it. Null for the rows above the cache, which a start reads. */
const DAMAGE: readonly (readonly [string, TableTree | null])[] = [
  ['update checkpoint_page set data = set_byte(data, 30, 1) where length(data) < 3960', 'account'],
  ['update checkpoint_page set data = set_byte(data, 10, 1) where length(data) < 3960', 'account'],
  [`delete from checkpoint_page where first > '\\xfb'`, 'account'],
  ['update block_page set data = set_byte(data, 20, 99) where kind = 1', null],
  ['update block_page set data = substr(data, 2) where kind = 1', null],
  ['delete from block_page where kind = 1', null],
  ...VALUE_DAMAGE.flatMap((change) => [
    [`update state_value set ${change} where tree = 'delegator' and key < '\\x0040'`, 'delegator'] as const,
    [`update state_value set ${change} where tree = 'delegator' and height = 3 and value <> ''`, null] as const,
  ]),
  [`delete from state_value where tree = 'delegator' and key < '\\x0040'`, 'delegator'],
  [
    `insert into state_value select tree, '\\x${'00'.repeat(20)}', height, value, facts, gone_height from state_value
      where tree = 'delegator' and height = 2 limit 1`,
    'delegator',
  ],
];

const databases = await suiteDatabases();

/**
 * @returns `hashed`: for each trie that came from its cache, the number of leaves that were hashed. `resumed`: those
 * whose rows were not read
 */
async function start(schema: string, trieCache: string, interval = 0) {
  const hashed: Record<string, number> = {};
  const resumed: string[] = [];
  const messages: string[] = [];
  const write = (line: string): void => {
    const fields = JSON.parse(line) as { tree: string; msg: string; hashed?: number; from_height?: number };
    if (fields.hashed !== undefined) hashed[fields.tree] = fields.hashed;
    if (fields.from_height !== undefined) resumed.push(fields.tree);
    messages.push(fields.msg);
  };
  const untilLogged = (text: string) => until(text, () => messages.some((message) => message.includes(text)));
  const options = { schema, trieCache, interval, genesis: GENESIS, log: pino({}, { write }), timeoutMs: 300_000 };
  return { ...(await databases.startActor(options)), hashed, resumed, untilLogged };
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

/** Restarts a node, and expects a state. @returns how it was loaded */
async function restart(schema: string, directory: string, state: string) {
  const actor = await start(schema, directory);
  if (actor.resumed.length > 0) await actor.untilLogged('matches the trie cache');
  assert.deepEqual([await finalState(actor), actor.failures], [state, []]);
  return { hashed: actor.hashed, resumed: actor.resumed };
}

/** A copy of the files that `joined` wrote at height 2. */
function copyCache(): string {
  const directory = temporaryDirectory();
  cpSync(joinedCache, directory, { recursive: true });
  return directory;
}

const joinedCache = temporaryDirectory();
const origin = await start('origin', temporaryDirectory(), 2);
await change(origin, [...Array(HOLDERS).keys()], 0);
await change(origin, [0, HOLDERS], 7, [5]);
await advance(origin);
const joined = await start('joined', joinedCache);
await restore(origin, joined, 2n);
await change(joined, [1, 5, HOLDERS + 1], 9, [2, 3]);
await joined.untilLogged('indexed by height');
const [originState, joinedState] = [await finalState(origin), await finalState(joined)];

test('a start reads only the rows above the cache, and hashes only those', async () => {
  const expected = { hashed: { account: 3, delegator: 5 }, resumed: ['account', 'delegator'] };
  assert.deepEqual(await restart('joined', copyCache(), joinedState), expected);
});

test('a file of 2.0.0 still saves the hashing, and a damaged one only costs time', async () => {
  const directory = copyCache();
  const [account, delegator] = [cachePath(directory, 'account'), cachePath(directory, 'delegator')];
  truncateSync(delegator, statSync(delegator).size - TRAILER_BYTES);
  const bytes = readFileSync(account);
  writeFileSync(account, bytes.with(30, bytes[30]! ^ 1));
  assert.deepEqual(await restart('joined', directory, joinedState), { hashed: { delegator: 3 }, resumed: [] });
});

test('a damaged row stops the start, or is found after it and stops the next one', async () => {
  const database = databases.open('joined');
  const directory = copyCache();
  const load = async (tx: Transaction, cache?: CacheOptions) => {
    const { tip, index, relays, cached } = await loadState(tx, parseGenesis(GENESIS), { cache });
    tip.tries.release();
    const tables = { account: index.accounts, delegator: relays.delegators };
    return { tables, trees: cached.unchecked, tip: { height: tip.header.height, hash: tip.hash } };
  };
  for (const [statement, tree] of DAMAGE) {
    const damaged = database.longTransaction(async (tx) => {
      await tx()`set transaction isolation level repeatable read`;
      assert.ok((await tx().unsafe(statement)).count > 0, statement);
      if (tree !== null) {
        const loaded = await load(tx, { directory, log: silent });
        assert.deepEqual(await findDifferingTables(tx, { ...loaded, pause: async () => undefined }), [tree]);
      }
      await load(tx, tree === null ? { directory, log: silent } : undefined);
    });
    await assert.rejects(damaged, { code: 'STATE_CORRUPT' }, statement);
  }

  const sql = databases.connect('joined');
  const flip = () => sql`
    update checkpoint_page set data = set_byte(data, 30, get_byte(data, 30) # 1) where length(data) < 3960`;
  await flip();
  const actor = await start('joined', directory);
  await until('the actor fails', () => actor.failures.length > 0);
  assert.ok(hasCode(actor.failures[0], 'DATABASE_DIVERGED'));
  await actor.stop();
  await assert.rejects(start('joined', directory), { code: 'STATE_CORRUPT' });
  await flip();
});

test('the cache of another node serves, and the heights of the balances still come from the rows', async () => {
  const directory = copyCache();
  const database = databases.open('origin');
  const expected = { hashed: { account: 0, delegator: 0 }, resumed: ['account'] };
  assert.deepEqual(await restart('origin', directory, originState), expected);
  await database.longTransaction(async (tx) => {
    await tx()`set transaction isolation level repeatable read`;
    const stored = await loadAccounts(tx, 3n);
    const { tip, index, relays } = await loadState(tx, parseGenesis(GENESIS), { cache: { directory, log: silent } });
    assert.equal(index.accounts.isDated, false);
    const tables = { account: index.accounts, delegator: relays.delegators };
    const options = { tables, tip: { height: 3n, hash: tip.hash }, pause: async () => undefined };
    assert.deepEqual(await findDifferingTables(tx, { ...options, trees: TABLE_TREES }), []);
    assert.deepEqual(finishSteps(index.accounts.sorting()), finishSteps(stored.sorting()));
  });
});

test('a cache that is ahead of the chain, or of another fork, saves only the hashing', async () => {
  const directory = copyCache();
  await rollBack(databases.open('origin'), { blocks: 2n, genesis: parseGenesis(GENESIS) });
  const behind = await start('origin', directory);
  assert.deepEqual([behind.hashed, behind.resumed], [{ account: 1, delegator: 2 }, []]);
  await change(behind, [9], 4);
  await advance(behind);
  const database = databases.open('origin');
  await until('the index', () => database.run(Number.POSITIVE_INFINITY, hasHeightIndex));
  const expected = { hashed: { account: 2, delegator: 3 }, resumed: [] };
  assert.deepEqual(await restart('origin', directory, await finalState(behind)), expected);
});

test('a start resumes across a later checkpoint, and survives the pruning of a removal', async () => {
  const actor = await start('joined', copyCache());
  for (let block = 0n; block <= MIN_KEEP_BLOCKS; block++) await advance(actor);
  const state = await finalState(actor);
  const settings = {
    ...nodeConfigSchema.parse({ version: 1 }).database,
    url: databases.urlOf('joined'),
    schema: 'joined',
  };
  const target = { settings, genesis: parseGenesis(GENESIS), snapshots: temporaryDirectory(), isEmbedded: false };
  const { signal } = new AbortController();
  const options = { clock: systemClock, log: silent, signal, onProgress: () => undefined };
  const { blocksFrom } = await prune(target, { ...options, keep: 2n, isRunning: false, mode: 'once' });
  assert.ok(blocksFrom > 3n);
  const expected = { hashed: { account: 3, delegator: 3 }, resumed: ['account'] };
  assert.deepEqual(await restart('joined', copyCache(), state), expected);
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
    const walked = Buffer.concat(await Array.fromAsync(walkDelegators(tx, 9n)));
    assert.equal(toHex(walked), toHex(packLeafRows([...expected].reverse())));
  });
});
