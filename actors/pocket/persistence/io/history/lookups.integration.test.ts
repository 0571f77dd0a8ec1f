import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import { runSteps } from '#runtime/util/steps.ts';
import { until } from '#test/support/command.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { IndexPageBuilder } from '../../core/history/index-pages.ts';
import { planMerge } from '../../core/history/merge-plan.ts';
import { encodeTailBlock, type TailBlock } from '../../core/history/tail-block.ts';
import { migrateSchema } from '../../testing/earlier-rows.ts';
import { addressKey, IndexModel, type Lookup, type ModelBlock, similarAddress } from '../../testing/index-model.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { IndexCheck } from '../repair/check-history.ts';
import { type Runner, Statement } from '../sql/statement.ts';
import { compactIndex, readSegments, runMergeTask } from './merge.ts';
import { addTail, listTail, readTailBlock, sortTail } from './tail.ts';
import { dropHistoryAbove, dropHistoryBelow } from './trim.ts';
import { addBlockPages, addSegment } from './write-pages.ts';

const SCHEMA_OF_0_6 = 27;
const databases = await suiteDatabases();
const builder = new IndexPageBuilder();

/** A schema, and the model of what it holds. */
async function open(schema: string, version?: number) {
  if (version === undefined) await databases.clone(schema);
  else await migrateSchema(await databases.createEmpty(schema), schema, version);
  const [database, sql] = [databases.open(schema), databases.connect(schema)];
  const run: Runner = (work) => database.run(Infinity, work);
  const model = new IndexModel(seededRandom(BigInt(process.env.SEED ?? 1)));
  const store = async (block: ModelBlock, statement: Statement): Promise<void> => {
    await sql`insert into block values (${String(block.height)}, ${block.hash}, '', '', '', '', 0, null, 0, 0)`;
    addBlockPages(statement, [block]);
    await run((writer) => statement.run(writer, 'lazy'));
  };
  return {
    database,
    sql,
    run,
    model,
    async commit(block: ModelBlock): Promise<TailBlock> {
      const [statement, tail] = [new Statement(), encodeTailBlock(block, block.hash)];
      addTail(statement, [tail]);
      await store(block, statement);
      return tail;
    },
    /** As version 0.6.0 does: a segment of level 0, without pairs. */
    async commitAsReleased(block: ModelBlock): Promise<void> {
      const statement = new Statement();
      builder.entries.clear();
      builder.entries.addBlock(block);
      addSegment(statement, [{ ...block, transactions: block.rows.length }], await runSteps(builder.building()));
      await store(block, statement);
      await sql`update index_segment set level = 0`;
    },
    /** From the stored rows, as after a restart. */
    async sort(count: number): Promise<void> {
      const rows = (await run(listTail)).slice(0, count);
      const blocks = await Promise.all(
        rows.map(async ({ height }) => (await run((reader) => readTailBlock(reader, height)))!),
      );
      if (blocks.length > 0) await sortTail(run, blocks, builder);
    },
    async compare(lookups: readonly Lookup[] = Array.from({ length: 25 }, () => model.anyLookup())): Promise<void> {
      const rows = await sql`
        select array_to_string(array(
          select p.height || '-' || p.slot from index_positions_before(decode(key, 'hex'), kind, l.height, l.slot, most) p), ',') as found
        from json_to_recordset(${JSON.stringify(lookups)}::text::json) l (key text, kind integer, height bigint, slot integer, most bigint)`;
      for (const [at, lookup] of lookups.entries())
        assert.equal(rows[at]!.found, model.answer(lookup).join(), JSON.stringify(lookup));
    },
    /** Oldest first, from each lookup's position on. */
    async compareForwards(
      lookups: readonly Lookup[] = Array.from({ length: 15 }, () => model.anyLookup()),
    ): Promise<void> {
      const tip = model.blocks.at(-1)!.height;
      for (const lookup of lookups.filter(({ key, height }) => key.startsWith('01') && BigInt(height) <= tip)) {
        const { key, kind, height, most } = lookup;
        const slot = kind === 0 ? lookup.slot : 0;
        const all = model.answer({ ...lookup, height: String(tip + 1n), most: null }).reverse();
        const expected = all.slice(model.answer({ ...lookup, slot, most: null }).length).slice(0, most ?? undefined);
        const found = await sql`select height || '-' || slot
          from index_positions_from(decode(${key}, 'hex'), ${kind}, ${height}, ${slot}, ${String(tip)}, ${most})`.values();
        assert.equal(found.join(), expected.join(), JSON.stringify(lookup));
      }
    },
    findFaults(): Promise<[bigint, bigint][]> {
      const check = new IndexCheck(model.blocks[0]!.height, model.blocks.at(-1)!.height);
      for (const { height, rows, balances } of model.blocks) check.addBlock(height, rows, balances);
      return database.transaction(Infinity, (tx) => check.findFaults(tx));
    },
  };
}

test('lookups equal a scan of the blocks after an upgrade, and between any steps of sorting, merging, rollback and pruning', async () => {
  const { database, sql, run, model, commit, commitAsReleased, sort, compare, compareForwards, findFaults } =
    await open('mixed', SCHEMA_OF_0_6);
  // The chain passes the last height that fits in a pair.
  let tip = 2n ** 33n - 70n;
  const next = (): ModelBlock => model.add(++tip, [0, 1, 5, 40, 200][model.below(5)]!);
  const prune = async (): Promise<void> => {
    const { height } = model.blocks.shift()!;
    await database.transaction(Infinity, (tx) => dropHistoryBelow(tx(), height));
  };
  for (let count = 0; count < 12; count++) await commitAsReleased(next());
  await migrateSchema(databases.urlOf('mixed'), 'mixed');
  await prune();
  await compare();
  assert.deepEqual(await findFaults(), []);

  for (let round = 1; round <= 50; round++) {
    for (let count = model.below(3); count >= 0; count--) await commit(next());
    await sort(model.below(5));
    const segments = await run(readSegments);
    const task = planMerge(segments);
    if (task !== null) await runMergeTask(run, task, segments, builder);
    if (round % 7 === 0) await prune();
    if (round % 11 === 0) {
      tip -= BigInt(1 + model.below(6));
      model.blocks = model.blocks.filter(({ height }) => height <= tip);
      await database.transaction(Infinity, (tx) => dropHistoryAbove(tx, tip));
      await sql`delete from block where height > ${String(tip)}`;
    }
    await compare();
    await compareForwards();
  }
  assert.ok((await run(readSegments)).some(({ level, state }) => level === 2 && state === 'ready'));
  assert.deepEqual(await findFaults(), []);
});

test('slots that do not fit in a pair are found in the tail, in a segment, and after a merge of several steps', async () => {
  const { database, sql, model, commit, sort, compare, compareForwards, findFaults } = await open('large');
  const block = model.add(1n, 16_500, {
    changed: Array.from({ length: 33_000 }, (_, n) => similarAddress(32_999 - n)),
  });
  await commit(block);
  const keys = [...block.keys[0]!.slice(16_378, 16_390).flat(), ...[0, 231, 232].map(similarAddress).map(addressKey)];
  const lookups = [...new Set(keys)].flatMap((key) =>
    (key.startsWith('00') ? [0] : [0, 1]).map((kind) => ({ key, kind, height: '2', slot: 0, most: null })),
  );
  await compare(lookups);
  await sort(1);
  await compare(lookups);
  await sql`update index_segment set level = 0`;
  await compactIndex(database);
  for (const slot of [0, 9_000, 16_385]) await compareForwards(lookups.map((one) => ({ ...one, height: '1', slot })));
  await compare(lookups);
  assert.deepEqual(await findFaults(), []);
});

test('addresses with one tag are told apart, and the check finds a change in any byte of a tail row', async () => {
  const { sql, model, commit, compare, findFaults } = await open('tags');
  const hash = new Uint8Array(32);
  const twins = [66_272, 92_549].map(similarAddress);
  const [first, second] = twins.map((address) => sha256(Buffer.concat([hash, address])).subarray(0, 4));
  assert.deepEqual(first, second);
  const { data } = await commit(model.add(1n, 1, { hash, changed: twins }));
  await compare(twins.map((address) => ({ key: addressKey(address), kind: 1, height: '2', slot: 0, most: null })));

  for (const [at, byte] of data.entries()) {
    await sql`update index_tail set data = ${data.with(at, byte ^ 1)}`;
    assert.deepEqual((await findFaults())[0], [1n, 1n], `byte ${at}`);
  }
  await sql`update index_tail set data = ${data}`;
  assert.deepEqual(await findFaults(), []);
  await sql`update index_tail set balances = 1`;
  assert.deepEqual((await findFaults())[0], [1n, 1n]);
});

test('sorting does nothing if it is repeated, skips a block, has a rival block, or loses a race with pruning', async () => {
  const { database, sql, run, model, commit, compare, findFaults } = await open('raced');
  const blocks: TailBlock[] = [];
  for (let height = 1n; height <= 4n; height++) blocks.push(await commit(model.add(height, 5)));
  const ranges = async () => (await run(readSegments)).map((one) => [one.first_height, one.last_height]);
  await sortTail(run, blocks.slice(1), builder);
  await sortTail(run, [{ ...blocks[0]!, hash: new Uint8Array(32) }], builder);
  const { sorting } = await database.transaction(Infinity, async (tx) => {
    await dropHistoryBelow(tx(), model.blocks.shift()!.height);
    const started = { sorting: sortTail(run, blocks, builder) };
    await until('a wait', async () => (await sql`select from pg_locks where not granted`).length > 0);
    return started;
  });
  await sorting;
  assert.deepEqual(await ranges(), []);
  for (let count = 0; count < 2; count++) await sortTail(run, blocks.slice(1, 3), builder);
  assert.deepEqual(await ranges(), [[2n, 3n]]);
  await compare();
  assert.deepEqual(await findFaults(), []);
});
