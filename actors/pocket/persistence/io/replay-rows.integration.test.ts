import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeHeader, encodeHeader } from '#chain/blocks/block.ts';
import { encodeValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { decodeReplayGroup, encodeReplayGroup, type ReplayGroup } from '#chain/state/replay-group.ts';
import {
  decodeSnapshotChunk,
  decodeSnapshotManifest,
  encodeSnapshotChunk,
  encodeSnapshotManifest,
} from '#chain/sync/snapshot.ts';
import { systemClock } from '#runtime/clock.ts';
import { until } from '#test/support/command.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { untilSnapshot } from '../testing/fixtures.ts';
import { address, advance, draft, qcOf, silent, type TestActor, testGenesis } from '../testing/harness.ts';
import { suiteDatabases } from '../testing/suite.ts';
import { deleteHistory } from './pruning/delete-history.ts';
import { withMaintenance } from './pruning/maintenance.ts';
import { rollBack } from './repair/rollback.ts';
import { emptyReplayRows, readReplayGroups } from './replay-rows.ts';

const HEIGHT = 4n;
/** The last valid heights of each block's transfers. 0 never expires. */
const BLOCKS = [[3n, 0n, 5n, 3n], [4n], [], [4n, 9n, 0n, 9n], [6n], []].map((heights) => ({
  payments: heights.map((validUntil) => ({ to: address(2), balance: 1n, validUntil })),
}));
const RECEIPTS = BLOCKS.map(
  (block, index) => draft({ height: BigInt(index), blockHash: new Uint8Array(32) }, block).receipts,
);

/** Requires exactly the unexpired transfers to be in the window. */
async function checkWindow({ ask }: TestActor): Promise<void> {
  const replayKeys = Buffer.concat(RECEIPTS.flat().map(({ replayKey }) => replayKey));
  const { height, replayed } = await ask.read({ replayKeys });
  const expected = RECEIPTS.slice(0, Number(height))
    .flat()
    .filter(({ validUntilHeight }) => validUntilHeight === 0n || validUntilHeight >= height);
  assert.deepEqual(Buffer.concat(replayed), Buffer.concat(expected.map(({ replayKey }) => replayKey)));
}

const databases = await suiteDatabases();

test('a replay window of version 3 survives a restart and a snapshot, and a changed one is refused', async () => {
  const genesis = JSON.stringify({ ...JSON.parse(testGenesis()), protocol_version: 3 });
  const start = (schema: string) =>
    databases.startActor({ schema, genesis, interval: Number(HEIGHT), timeoutMs: 60_000 });
  const origin = await start('origin');
  for (const block of BLOCKS) {
    await advance(origin, block);
    await checkWindow(origin);
  }
  const manifest = decodeSnapshotManifest(await untilSnapshot(origin, HEIGHT));
  assert.deepEqual(
    manifest.chunks.flatMap(({ tree, rows }) =>
      tree === 'replay' || tree === 'transactions' ? `${tree} ${rows}` : [],
    ),
    ['replay 6'],
  );

  const copy = await start('copy');
  const restore = async (change: (groups: ReplayGroup[]) => ReplayGroup[]): Promise<unknown> => {
    const chunks: Uint8Array[] = [];
    const infos = [];
    for (const index of manifest.chunks.keys()) {
      const { tree, values: own } = decodeSnapshotChunk((await origin.ask.chunk({ height: HEIGHT, index })).chunk!);
      const values = tree === 'replay' ? change(own.map(decodeReplayGroup)).map(encodeReplayGroup) : own;
      const chunk = encodeSnapshotChunk({ tree, values });
      chunks.push(chunk);
      infos.push({ tree, hash: sha256(chunk), bytes: chunk.length, rows: values.length });
    }
    const parts = { ...manifest, header: encodeHeader(manifest.header), voters: encodeValidatorSet(manifest.voters) };
    await copy.ask.restoreBegin({ manifest: encodeSnapshotManifest({ ...parts, chunks: infos }) });
    for (const [index, chunk] of chunks.entries()) await copy.ask.restoreChunk({ index, chunk });
    return copy.ask.restoreEnd({});
  };
  type Change = Parameters<typeof restore>[0];
  const changeLast =
    (change: (last: ReplayGroup) => Partial<ReplayGroup>): Change =>
    (groups) =>
      groups.with(-1, { ...groups.at(-1)!, ...change(groups.at(-1)!) });
  const changes: [code: string, Change][] = [
    ['STATE_HASH_MISMATCH', (groups) => groups.slice(1)],
    ['STATE_HASH_MISMATCH', changeLast(({ keys }) => ({ keys: keys.subarray(32) }))],
    ['STATE_HASH_MISMATCH', changeLast(() => ({ lastHeight: 2n ** 64n - 1n }))],
    ['SNAPSHOT_INVALID', changeLast(({ keys }) => ({ keys: keys.subarray(1) }))],
    // The state hash would not reveal an expired leaf, because it is not loaded.
    ['SNAPSHOT_INVALID', (groups) => groups.toSpliced(2, 0, { ...groups[0]!, lastHeight: 3n })],
  ];
  for (const [code, change] of changes) await assert.rejects(restore(change), { code });

  await restore((groups) => groups);
  await checkWindow(copy);
  for (const block of BLOCKS.slice(Number(HEIGHT))) await advance(copy, block);
  await copy.stop();
  const restarted = await start('copy');
  await checkWindow(restarted);
  assert.deepEqual((await restarted.ask.tip({})).stateHash, (await origin.ask.tip({})).stateHash);
});

test('an archive drops expired replay keys, and can still check, read, roll back to and prune to earlier states', async () => {
  const schema = 'archive';
  const text = JSON.stringify({ ...JSON.parse(testGenesis()), protocol_version: 3 });
  const genesis = parseGenesis(text);
  const start = () => databases.startActor({ schema, genesis: text, timeoutMs: 60_000 });
  const [sql, database] = [databases.connect(schema), databases.open(schema)];
  const emptied = async () =>
    (await sql`select height from state_value where tree = 'replay' and value = '' order by 1`).map(
      ({ height }) => height,
    );
  const windowAt = (height: bigint) =>
    database.run(Number.POSITIVE_INFINITY, async (reader) => {
      const values: string[] = [];
      for await (const rows of readReplayGroups(reader, height)) values.push(...rows.map(({ value }) => toHex(value)));
      return values;
    });

  const first = await start();
  for (const heights of [[1n, 5n], [0n, 4n], [5n]]) {
    const payments = Array.from({ length: 64 * heights.length }, (_, index) => {
      return { to: new Uint8Array(20).fill(index), balance: 1n, validUntil: heights[index % heights.length]! };
    });
    await advance(first, { payments });
  }
  const windows = [await windowAt(1n), await windowAt(3n)];
  let parent: Parameters<typeof draft>[0] = await first.ask.tip({});
  const empty = draft(parent);
  for (let height = 4n; height <= 1_000n; height++) {
    const header = encodeHeader({ ...decodeHeader(empty.header), height, parentHash: parent.blockHash });
    const block = height < 10n ? draft(parent) : { ...empty, header };
    const { blockHash } = await first.ask.stage({ ...block, skipsSave: true });
    if (height % 100n === 0n) await first.ask.commit({ blockHash, commitQc: qcOf(blockHash, height) });
    parent = { height, blockHash };
  }
  await first.stop();
  const second = await start();
  await until('the emptied rows', async () => (await emptied()).length > 0);
  await second.stop();
  await rollBack(database, { blocks: 994n, genesis });
  assert.deepEqual(await emptied(), ['1', '1', '2', '3']);
  assert.deepEqual([await windowAt(1n), await windowAt(3n)], windows);
  assert.deepEqual((await databases.check(schema)).faults, []);

  const options = { settings: { url: databases.urlOf(schema), schema }, clock: systemClock, log: silent };
  await withMaintenance({ ...options, signal: new AbortController().signal }, async (maintenance) => {
    await deleteHistory(maintenance, genesis, 2n, () => undefined);
    await emptyReplayRows(maintenance.sql, 0n, 6n);
  });
  assert.deepEqual(await emptied(), ['3']);
  await rollBack(database, { blocks: 3n, genesis });
  assert.deepEqual(await emptied(), []);
  assert.deepEqual(await windowAt(3n), windows[1]);
  assert.deepEqual((await databases.check(schema)).faults, []);
});
