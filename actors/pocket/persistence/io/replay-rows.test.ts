import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../../../../test/support/command.ts';
import { sha256 } from '../../../../wasm/hash/hash.ts';
import { encodeHeader } from '../../chain/blocks/block.ts';
import { encodeValidatorSet } from '../../chain/consensus/validators.ts';
import { decodeReplayGroup, encodeReplayGroup, type ReplayGroup } from '../../chain/state/replay-group.ts';
import {
  decodeSnapshotChunk,
  decodeSnapshotManifest,
  encodeSnapshotChunk,
  encodeSnapshotManifest,
} from '../../chain/state/snapshots/snapshot.ts';
import { address, advance, draft, startActor, type TestActor, testGenesis, testServer } from '../testing/harness.ts';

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
  const { height, replayed } = await ask.read({ at: null, accounts: [], pools: [], replayKeys });
  const expected = RECEIPTS.slice(0, Number(height))
    .flat()
    .filter(({ validUntilHeight }) => validUntilHeight === 0n || validUntilHeight >= height);
  assert.deepEqual(Buffer.concat(replayed), Buffer.concat(expected.map(({ replayKey }) => replayKey)));
}

test('a replay window of version 3 survives a restart and a snapshot, and a changed one is refused', async (t) => {
  const server = await testServer();
  const actors: TestActor[] = [];
  t.after(async () => {
    for (const actor of actors) await actor.stop();
    await server.stop();
  });
  const genesis = JSON.stringify({ ...JSON.parse(testGenesis()), protocol_version: 3 });
  const start = async (schema: string): Promise<TestActor> => {
    actors.push(await startActor(server.url, { schema, genesis, interval: Number(HEIGHT), timeoutMs: 60_000 }));
    return actors.at(-1)!;
  };
  const origin = await start('origin');
  for (const block of BLOCKS) {
    await advance(origin, block);
    await checkWindow(origin);
  }
  const manifest = decodeSnapshotManifest(
    await until('the snapshot', async () => (await origin.ask.manifest({ height: HEIGHT })).manifest ?? false),
  );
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
  const changeLast = (change: (last: ReplayGroup) => Partial<ReplayGroup>) =>
    restore((groups) => [...groups.slice(0, -1), { ...groups.at(-1)!, ...change(groups.at(-1)!) }]);
  const mismatch = { code: 'STATE_HASH_MISMATCH' };
  const invalid = { code: 'SNAPSHOT_INVALID' };
  await assert.rejects(
    restore((groups) => groups.slice(1)),
    mismatch,
  );
  await assert.rejects(
    changeLast(({ keys }) => ({ keys: keys.subarray(32) })),
    mismatch,
  );
  await assert.rejects(
    changeLast(() => ({ lastHeight: 2n ** 64n - 1n })),
    mismatch,
  );
  await assert.rejects(
    changeLast(({ keys }) => ({ keys: keys.subarray(1) })),
    invalid,
  );
  // The state hash would not reveal an expired leaf, because it is not loaded.
  await assert.rejects(
    restore((groups) => groups.toSpliced(2, 0, { ...groups[0]!, lastHeight: 3n })),
    invalid,
  );

  await restore((groups) => groups);
  await checkWindow(copy);
  for (const block of BLOCKS.slice(Number(HEIGHT))) await advance(copy, block);
  await actors.pop()!.stop();
  const restarted = await start('copy');
  await checkWindow(restarted);
  assert.deepEqual((await restarted.ask.tip({})).stateHash, (await origin.ask.tip({})).stateHash);
});
