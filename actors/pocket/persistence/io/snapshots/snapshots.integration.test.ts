import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, before, describe, it } from 'node:test';
import { blockHash, bodyRoot, decodeBlock, decodeHeader, encodeHeader, type Header } from '#chain/blocks/block.ts';
import { trustHeader, verifyHeader } from '#chain/blocks/light-client.ts';
import { type ConsensusMessage, decodeQc, MESSAGE_VOTE, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { decodeValidatorSet, encodeValidatorSet, validatorSet, validatorSetHash } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { encodeAccount } from '#chain/state/account.ts';
import { ACTOR_APP, ACTOR_VALIDATOR, type Actor } from '#chain/state/actor.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import {
  decodeSnapshotChunk,
  decodeSnapshotManifest,
  encodeSnapshotChunk,
  encodeSnapshotManifest,
  type SnapshotChunk,
  type SnapshotManifest,
} from '#chain/sync/snapshot.ts';
import { evidenceOf } from '#chain/transactions/evidence.ts';
import { evidenceTransaction } from '#chain/transactions/transaction.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { bundledProgram, until } from '#test/support/command.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { indexEntry } from '../../core/index-entry.ts';
import { StateTries } from '../../core/tries.ts';
import { commit, comparable, download, pay, restore, staked, untilSnapshot } from '../../testing/fixtures.ts';
import { address, advance, connect, draft, qcOf, type TestActor, testGenesis } from '../../testing/harness.ts';
import { commitmentKey, IBC_HISTORY, RECEIPT_KEY, verifyIbcProof } from '../../testing/ibc-history.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { SnapshotDirectory, verifyState } from './snapshot-directory.ts';
import { chunkFile, manifestFile } from './snapshot-files.ts';

const RESTORER = bundledProgram('restorer');
/** Enough that a restore takes long enough for the process to be killed during it. */
const ACCOUNTS = 1_500;
const GENESIS = testGenesis({ accounts: ACCOUNTS, window: 4 });
const INTERVAL = 4;
const HEIGHT = 4n;

/** Its counters must survive a snapshot. */
const validator = (number: number, stakedAmount: bigint): Actor =>
  staked(number, { stakedAmount, chains: [], missedBlocks: 3n, punishedHeight: 2n });

/** A vote at height 1 for the block whose hash repeats this byte. Persistence does not check its signature. */
const commitVote = (byte: number): ConsensusMessage => ({
  type: MESSAGE_VOTE,
  height: 1n,
  round: 0,
  step: STEP_COMMIT,
  blockHash: new Uint8Array(32).fill(byte),
  block: null,
  justify: null,
  proof: null,
  timeout: null,
  address: address(99),
  signature: new Uint8Array(64),
  networkId: 'test',
});

/** The contents of each height: transfers with every kind of validity, and validators that stake and unstake. */
const BLOCKS: Parameters<typeof draft>[1][] = [
  {
    payments: [pay(2, 5n, 3n), pay(7, 0n, 5n), pay(3, 6n, 0n)],
    removedActors: [{ type: ACTOR_APP, address: address(99) }],
  },
  { payments: [pay(2, 7n, 4n)], actors: [validator(50, 9n)] },
  { payments: [pay(2, 8n, 7n), pay(7_001, 9n, 6n)] },
  { payments: [pay(3, 1n, 4n), pay(5, 2n, 8n)], removedActors: [{ type: ACTOR_VALIDATOR, address: address(50) }] },
  { payments: [pay(2, 3n, 9n)], actors: [validator(51, 8n)] },
  { payments: [pay(6, 4n, 9n), pay(7, 1n, 0n)] },
  {},
  { payments: [pay(6, 6n, 12n)] },
  { payments: [pay(6, 7n, 12n)] },
];

/** The externally visible state of a node at its tip. */
async function stateOf(actor: TestActor) {
  const { voters, commitQc: _, ...tip } = await actor.ask.tip({});
  const { actors } = (await actor.ask.read({ at: tip.blockHash, validators: true })).validators!;
  const keys = BLOCKS.flatMap((options, index) =>
    draft({ height: BigInt(index), blockHash: new Uint8Array(32) }, options).receipts.map(({ replayKey }) => replayKey),
  );
  const accounts = [1, 2, 3, 5, 6, 7, 7_001, 50, ACCOUNTS].map(address);
  const read = await actor.ask.read({ accounts, pools: [POOL_DAO], replayKeys: Buffer.concat(keys) });
  // The voters' service URLs are not needed.
  const decided = voters.map(({ address: voter, power }) => `${toHex(voter)} ${power}`);
  const amounts = read.accounts.map((row) => `${toHex(row.address)} ${row.amount}`).sort();
  const replayed = read.replayed.map(toHex).sort();
  return comparable({ tip, decided, actors, amounts, replayed, pools: read.pools });
}

const databases = await suiteDatabases();

describe('snapshots', () => {
  const directory = temporaryDirectory();
  let nodes = 0;
  const started: Node[] = [];
  afterEach(async () => {
    const own = started.splice(0).filter(({ schema }) => schema !== origin.schema);
    await Promise.all(own.map(({ actor }) => actor.stop()));
    for (const { schema } of own) await databases.drop(schema);
  });

  interface Node {
    actor: TestActor;
    readonly schema: string;
    readonly snapshots: string;
  }
  const start = async (storage?: { schema: string; snapshots: string }, interval = INTERVAL): Promise<Node> => {
    nodes += 1;
    const { schema, snapshots } = storage ?? { schema: `node_${nodes}`, snapshots: join(directory, `node-${nodes}`) };
    const actor = await databases.startActor({ schema, snapshots, interval, genesis: GENESIS, timeoutMs: 60_000 });
    started.push({ actor, schema, snapshots });
    return { actor, schema, snapshots };
  };
  const restart = async (node: Node): Promise<Node> => {
    await node.actor.stop();
    return start(node);
  };
  /** Commits the blocks from the tip up to a height. */
  const grow = async (actor: TestActor, to: bigint): Promise<void> => {
    for (let tip = await actor.ask.tip({}); tip.height < to;) {
      tip = await advance(actor, BLOCKS[Number(tip.height)]);
    }
  };
  /** Waits for a metric, because a snapshot exists before it is counted. */
  const untilMetric = (actor: TestActor, sample: RegExp) =>
    until(`${sample}`, async () => sample.test(await actor.metrics.metrics()));
  const chunkOf = async (actor: TestActor, index: number): Promise<Uint8Array> =>
    (await actor.ask.chunk({ height: HEIGHT, index })).chunk as Uint8Array;

  let origin: Node;
  let manifest: Uint8Array;
  let read: SnapshotManifest;

  before(async () => {
    origin = await start();
    await grow(origin.actor, HEIGHT + 1n);
    manifest = await untilSnapshot(origin.actor, HEIGHT);
    read = decodeSnapshotManifest(manifest);
  });

  it('are identical on all nodes, regardless of the certificates that they hold', async () => {
    const other = await start();
    for (let tip = await other.actor.ask.tip({}); tip.height <= HEIGHT; tip = await other.actor.ask.tip({})) {
      const { blockHash: hash } = await other.actor.ask.stage(draft(tip, BLOCKS[Number(tip.height)]));
      // Another round of the same decision.
      await other.actor.ask.commit({ blockHash: hash, commitQc: qcOf(hash, tip.height + 1n, 3) });
    }
    assert.deepEqual(toHex(await untilSnapshot(other.actor, HEIGHT)), toHex(manifest));
    for (const index of read.chunks.keys()) {
      assert.ok(Buffer.from(await chunkOf(origin.actor, index)).equals(await chunkOf(other.actor, index)));
    }
    assert.deepEqual(
      [...new Set(read.chunks.map(({ tree }) => tree))],
      ['account', 'params', 'pool', 'transactions', 'val'],
    );
  });

  it('restore an empty node to the same state, from which it continues like the others', async () => {
    const twin = await start(undefined, 0);
    await grow(twin.actor, HEIGHT);
    let fresh = await start();
    const tip = await restore(origin.actor, fresh.actor, HEIGHT);
    assert.equal(tip.height, HEIGHT);
    assert.equal(toHex(decodeQc(tip.commitQc as Uint8Array).blockHash), toHex(tip.blockHash));
    assert.deepEqual(fresh.actor.committed, [HEIGHT]);
    assert.equal(await stateOf(fresh.actor), await stateOf(twin.actor));
    fresh = await restart(fresh);
    assert.equal(await stateOf(fresh.actor), await stateOf(twin.actor));
    for (const to of [5n, 6n, 8n]) {
      for (const { actor } of [twin, fresh]) await grow(actor, to);
      assert.equal(await stateOf(fresh.actor), await stateOf(twin.actor));
      fresh = await restart(fresh);
      assert.equal(await stateOf(fresh.actor), await stateOf(twin.actor));
    }
    await grow(fresh.actor, 9n);
    await grow(origin.actor, 9n);
    assert.deepEqual(toHex(await untilSnapshot(fresh.actor, 8n)), toHex(await untilSnapshot(origin.actor, 8n)));
    // A third node restores the snapshot that the second node made from its own restored state.
    const third = await start();
    await restore(fresh.actor, third.actor, 8n);
    await grow(third.actor, 9n);
    assert.equal(await stateOf(third.actor), await stateOf(origin.actor));
  });

  it('restore open IBC packets, whose proofs the node serves and which it can then close', async () => {
    const node = await start();
    for (const block of IBC_HISTORY.slice(0, 5)) await advance(node.actor, block);
    await untilSnapshot(node.actor, HEIGHT);
    await verifyState(await SnapshotDirectory.open(join(node.snapshots, String(HEIGHT))));
    let fresh = await start();
    const tip = await restore(node.actor, fresh.actor, HEIGHT);
    const keys = [commitmentKey(1n), commitmentKey(2n), commitmentKey(3n), RECEIPT_KEY];
    const { proofs } = await fresh.actor.ask.proveIbc({ height: 0n, keys });
    for (const [at, proof] of proofs.entries()) verifyIbcProof(tip.stateHash, keys[at]!, proof);
    assert.deepEqual(
      proofs.map(({ value }) => value?.[0]),
      [undefined, 2, 3, 1],
    );

    // The next block closes packet 2. It is staged, and the node restarts before the commit.
    const { blockHash: staged } = await fresh.actor.ask.stage(draft(tip, IBC_HISTORY[4]));
    fresh = await restart(fresh);
    const present = async (at: Uint8Array | null) => {
      const ibc = { keys: keys.map((key) => ({ tree: 'ibc' as const, key })), series: [] };
      return (await fresh.actor.ask.read({ at, ibc })).ibc!.map(({ key }) => key);
    };
    assert.deepEqual([await present(null), await present(staged)], [keys.slice(1), keys.slice(2)]);
    await fresh.actor.ask.commit({ blockHash: staged, commitQc: qcOf(staged, HEIGHT + 1n) });
    assert.deepEqual(await present(null), keys.slice(2));
    assert.equal(await stateOf(fresh.actor), await stateOf(node.actor));
    for (const { actor } of [node, fresh]) await actor.stop();
  });

  it('keep evidence that is valid for longer than the transaction window, as a restart does', async () => {
    let node = await start();
    const evidence = evidenceTransaction(evidenceOf(commitVote(1), commitVote(2))!, 'test', 1_000n);
    const { hash, replayKey, validUntilHeight } = indexEntry(evidence);
    const nobody = new Uint8Array();
    const receipt = { hash, replayKey, validUntilHeight, code: 0, error: '', signer: nobody, recipient: nobody };
    const empty = draft(await node.actor.ask.tip({}));
    const staged = await node.actor.ask.stage({
      header: encodeHeader({ ...decodeHeader(empty.header), bodyRoot: bodyRoot([evidence]) }),
      transactions: [evidence],
      changes: empty.changes,
      receipts: [{ ...receipt, messageType: 'utility.MessageDoubleSign' }],
    });
    await commit(node.actor, staged);
    for (let height = 2; height <= 9; height++) await advance(node.actor);
    const fresh = await start();
    await restore(node.actor, fresh.actor, 8n);
    node = await restart(node);
    for (const { actor } of [node, fresh]) {
      const { replayed } = await actor.ask.read({ replayKeys: replayKey });
      assert.deepEqual(replayed.map(toHex), [toHex(replayKey)]);
      await actor.stop();
    }
  });

  it('can be restored on a node with blocks, which reports history it cannot know as unavailable', async () => {
    const behind = await start(undefined, 0);
    await behind.actor.ask.restoreBegin({ manifest });
    await grow(behind.actor, 2n);
    const tip = await restore(origin.actor, behind.actor, HEIGHT);
    await grow(behind.actor, 6n);
    const { ask } = behind.actor;
    assert.deepEqual(await ask.snapshots({}), { heights: [HEIGHT], earliest: HEIGHT + 1n });
    const heights = async (from: bigint) =>
      (await ask.blocks({ from, count: 9, maxBytes: 1_000_000 })).blocks.map(
        ({ block }) => decodeBlock(block).header.height,
      );
    assert.deepEqual([await heights(1n), await heights(HEIGHT), await heights(5n)], [[], [], [5n, 6n]]);
    assert.equal((await ask.block({ blockHash: tip.blockHash })).block, null);
    const headers = async (from: bigint) =>
      (await ask.headers({ from, count: 9 })).headers.map(({ header }) => decodeHeader(header).height);
    assert.deepEqual([await headers(1n), await headers(3n), await headers(HEIGHT)], [[2n], [4n], [4n, 5n, 6n]]);
    const sql = databases.connect(behind.schema);
    assert.deepEqual(
      [...(await sql`select state_from, blocks_from, latest from v_extent`)],
      [{ state_from: '4', blocks_from: '5', latest: '6' }],
    );
    assert.deepEqual([...(await sql`select count(*)::int as n from block_page where height <= 4`)], [{ n: 0 }]);
  });

  it('include headers that a light client can follow from genesis across validator set changes', async () => {
    const { headers } = await origin.actor.ask.headers({ from: 1n, count: 300 });
    const sql = databases.connect(origin.schema);
    const [genesis] = await sql<{ header: Uint8Array }[]>`select header from block where height = 0`;
    let trusted = trustHeader(decodeHeader((genesis as { header: Uint8Array }).header));
    let validators = genesisValidators(parseGenesis(GENESIS));
    const changes: bigint[] = [];
    for (const stored of headers) {
      const header = decodeHeader(stored.header);
      if (validators.list.length === 1) trusted = verifyHeader(trusted, header, stored.commitQc, validators);
      // One validator signs for all in these tests: the set of two is shown, but has no quorum.
      else trusted = trustHeader(header);
      if (stored.validators.length === 0) continue;
      validators = decodeValidatorSet(stored.validators);
      assert.equal(toHex(validatorSetHash(validators)), toHex(header.nextValSetHash));
      changes.push(header.height);
    }
    assert.deepEqual(changes.slice(0, 3), [2n, 4n, 5n]);
    assert.equal((await origin.actor.ask.headers({ from: 2n, count: 2 })).headers.length, 2);
    for (const range of [
      { from: 1_000n, count: 5 },
      { from: 1n, count: 0 },
    ]) {
      assert.deepEqual((await origin.actor.ask.headers(range)).headers, []);
    }
    assert.equal((await origin.actor.ask.manifest({ height: 3n })).manifest, null);
    for (const index of [-1, 0.5, 99, 1e9]) {
      assert.equal((await origin.actor.ask.chunk({ height: HEIGHT, index })).chunk, null);
    }
  });

  it('are rejected if a part does not match its hash, header or network', async () => {
    const { actor } = await start();
    const begin = (bytes: Uint8Array) => actor.ask.restoreBegin({ manifest: bytes });
    await assert.rejects(actor.ask.restoreEnd({}), { code: 'SNAPSHOT_NOT_BEGUN' });
    await assert.rejects(begin(manifest.subarray(1)), { code: 'SNAPSHOT_MALFORMED' });
    await assert.rejects(begin(encoded(read, { networkId: 'other' })), { code: 'SNAPSHOT_WRONG_NETWORK' });
    await begin(manifest);
    await assert.rejects(actor.ask.restoreEnd({}), { code: 'SNAPSHOT_INCOMPLETE' });
    const first = await chunkOf(origin.actor, 0);
    const flipped = Uint8Array.from(first, (byte, at) => (at === 100 ? byte ^ 1 : byte));
    for (const [index, chunk] of [
      [0, flipped],
      [1, first],
      [0, first.subarray(1)],
      [-1, first],
      [read.chunks.length, first],
    ] as const) {
      await assert.rejects(actor.ask.restoreChunk({ index, chunk }), { code: 'SNAPSHOT_CHUNK_MISMATCH' });
    }
    await restore(origin.actor, actor, HEIGHT);
    await assert.rejects(begin(manifest), { code: 'SNAPSHOT_NOT_NEEDED' });
    const near = await start();
    await grow(near.actor, HEIGHT - 1n);
    await assert.rejects(near.actor.ask.restoreBegin({ manifest }), { code: 'SNAPSHOT_NOT_NEEDED' });
  });

  it('are not restored from a chunk that was damaged on disk, or with other validators than the header names', async () => {
    const { actor, snapshots } = await start();
    await download(origin.actor, actor, HEIGHT);
    writeFileSync(chunkFile(join(snapshots, 'incoming'), 0), 'damaged');
    await assert.rejects(actor.ask.restoreEnd({}), { code: 'SNAPSHOT_INCOMPLETE' });
    const { missing } = await actor.ask.restoreBegin({
      manifest: encoded(read, { nextValSetHash: new Uint8Array(32) }),
    });
    for (const index of missing) await actor.ask.restoreChunk({ index, chunk: await chunkOf(origin.actor, index) });
    await assert.rejects(actor.ask.restoreEnd({}), { code: 'SNAPSHOT_INVALID', message: /validator set/ });
  });

  it("change nothing and leave nothing behind if their rows do not match the header's state", async (t) => {
    const created = t.mock.method(StateTries, 'empty');
    const node = await start();
    const untouched = await stateOf(node.actor);
    const atStart = created.mock.callCount();
    const lies: [string, string, (chunk: SnapshotChunk) => void][] = [
      ['STATE_HASH_MISMATCH', 'account', ({ values }) => values.splice(3, 1)],
      [
        'STATE_HASH_MISMATCH',
        'account',
        ({ values }) => values.splice(0, 1, encodeAccount({ address: new Uint8Array(20), amount: 1n })),
      ],
      ['STATE_HASH_MISMATCH', 'transactions', ({ values }) => values.pop()],
      ['SNAPSHOT_INVALID', 'account', ({ values }) => values.reverse()],
      ['SNAPSHOT_INVALID', 'account', ({ values }) => values.splice(1, 0, values[0] as Uint8Array)],
      ['SNAPSHOT_INVALID', 'params', ({ values }) => values.push(Uint8Array.of(1))],
      ['SNAPSHOT_INVALID', 'val', (chunk) => Object.assign(chunk, { tree: 'servicer' })],
    ];
    for (const [code, tree, lie] of lies) {
      const chunks = await Promise.all(read.chunks.map((_, index) => chunkOf(origin.actor, index)));
      const index = read.chunks.findIndex((info) => info.tree === tree);
      const chunk = decodeSnapshotChunk(chunks[index] as Uint8Array);
      lie(chunk);
      chunks[index] = encodeSnapshotChunk(chunk);
      const info = { hash: sha256(chunks[index]), bytes: chunks[index].length, rows: chunk.values.length };
      const listed = read.chunks.map((one, at) => (at === index ? { ...one, ...info } : one));
      await node.actor.ask.restoreBegin({ manifest: encoded({ ...read, chunks: listed }) });
      for (const [at, bytes] of chunks.entries()) await node.actor.ask.restoreChunk({ index: at, chunk: bytes });
      await assert.rejects(node.actor.ask.restoreEnd({}), { code });
      assert.equal(await stateOf(node.actor), untouched);
      assert.deepEqual(readdirSync(node.snapshots), []);
    }
    // Each of the refused states has 1,500 accounts, of some 170 bytes.
    const memories = created.mock.calls.map(({ arguments: [memory] }) => memory!);
    assert.equal(new Set(memories).size, 1 + 3, 'each state has a memory of its own');
    for (const { usage } of memories.slice(atStart)) assert.equal(usage.leaves, 0, 'their tries are released');
    await advance(node.actor);
    await restore(origin.actor, (await restart(node)).actor, HEIGHT);
  });

  it('resume downloading after a restart, unless the snapshot is a different one', async () => {
    let node = await start();
    const all = [...read.chunks.keys()];
    assert.deepEqual((await node.actor.ask.restoreBegin({ manifest })).missing, all);
    for (const index of [1, 3]) {
      await node.actor.ask.restoreChunk({ index, chunk: await chunkOf(origin.actor, index) });
    }
    node = await restart(node);
    await assert.rejects(node.actor.ask.restoreEnd({}), { code: 'SNAPSHOT_NOT_BEGUN' });
    const rest = all.filter((index) => index !== 1 && index !== 3);
    assert.deepEqual((await node.actor.ask.restoreBegin({ manifest })).missing, rest);
    // A chunk whose content was lost on disk.
    writeFileSync(join(node.snapshots, 'incoming', 'chunk-00003'), 'torn');
    node = await restart(node);
    assert.deepEqual((await node.actor.ask.restoreBegin({ manifest })).missing, [...rest, 3].sort());
    const other = encoded({ ...read, commitQc: qcOf(blockHash(read.header), HEIGHT, 9) });
    assert.deepEqual((await node.actor.ask.restoreBegin({ manifest: other })).missing, all);
    assert.deepEqual((await node.actor.ask.restoreBegin({ manifest })).missing, all);
    await restore(origin.actor, node.actor, HEIGHT);
    // Nothing is left to do, and the snapshot serves others.
    assert.deepEqual(readdirSync(node.snapshots), ['4']);
    assert.deepEqual(toHex(await untilSnapshot(node.actor, HEIGHT)), toHex(manifest));
  });

  it('are recreated if unfinished, retained two at a time, and removed if they belong to another chain', async () => {
    let node = await start(undefined, 2);
    await grow(node.actor, 4n);
    await untilSnapshot(node.actor, 2n);
    await node.actor.stop();
    rmSync(join(node.snapshots, '2'), { recursive: true });
    mkdirSync(join(node.snapshots, '2.new'));
    node = await start(node, 2);
    await untilSnapshot(node.actor, 2n);
    assert.deepEqual(readdirSync(node.snapshots), ['2']);
    await grow(node.actor, 5n);
    await untilSnapshot(node.actor, 4n);
    await grow(node.actor, 7n);
    await untilSnapshot(node.actor, 6n);
    assert.deepEqual((await node.actor.ask.snapshots({})).heights, [4n, 6n]);
    await untilMetric(node.actor, /potoroo_persistence_snapshot_height 6/);
    await node.actor.stop();
    const restarted = await start({ schema: `${node.schema}_other`, snapshots: node.snapshots }, 0);
    assert.deepEqual((await restarted.actor.ask.snapshots({})).heights, []);
    assert.deepEqual(readdirSync(node.snapshots), []);
  });

  it('are never served damaged, but counted and replaced', async () => {
    const { actor, snapshots } = await start();
    await grow(actor, HEIGHT + 1n);
    await untilSnapshot(actor, HEIGHT);
    const own = join(snapshots, String(HEIGHT));
    let count = 0;
    const isReplaced = async (isManifest: boolean, fault: string, position: number) => {
      const index = position % read.chunks.length;
      const file = isManifest ? manifestFile(own) : chunkFile(own, index);
      const serve = async () =>
        isManifest ? (await actor.ask.manifest({ height: HEIGHT })).manifest : chunkOf(actor, index);
      const bytes = readFileSync(file);
      const at = position % bytes.length;
      if (fault === 'lose') rmSync(file);
      else writeFileSync(file, fault === 'cut' ? bytes.subarray(0, at) : bytes.with(at, bytes[at]! ^ 1));
      assert.deepEqual(await Promise.all([serve(), serve()]), [null, null]);
      await untilSnapshot(actor, HEIGHT);
      assert.deepEqual(await serve(), bytes);
      assert.match(await actor.metrics.metrics(), new RegExp(`damaged_total.kind="snapshot". ${++count}\n`));
    };
    const faults = fc.constantFrom('flip', 'cut', 'lose');
    await fc.assert(fc.property(fc.boolean(), faults, fc.nat(), isReplaced), { numRuns: 12, endOnFailure: true });
  });

  it('do not affect a node that has nowhere to store them', async () => {
    const snapshots = join(directory, 'a-file');
    writeFileSync(snapshots, '');
    const { actor } = await start({ schema: 'unwritable', snapshots });
    await grow(actor, HEIGHT + 2n);
    assert.deepEqual(await actor.ask.snapshots({}), { heights: [], earliest: 1n });
    // One failure for the directory itself, and one for the snapshot of height 4.
    await untilMetric(actor, /snapshot_failures_total 2/);
    await grow(actor, 8n);
  });

  it('block no readers, and allow no concurrent commit', async () => {
    const { actor, schema } = await start();
    const untouched = await stateOf(actor);
    const block = draft(await actor.ask.tip({}), BLOCKS[0]);
    const { blockHash: hash } = await actor.ask.stage(block);
    await download(origin.actor, actor, HEIGHT);
    const lock = await lockTable(schema, 'journal');
    const end = actor.ask.restoreEnd({});
    await lock.waitedFor();
    assert.equal(await stateOf(actor), untouched);
    await assert.rejects(actor.ask.stage(draft({ height: 1n, blockHash: hash })), { code: 'SNAPSHOT_RESTORING' });
    await assert.rejects(commit(actor, { blockHash: hash }), { code: 'SNAPSHOT_RESTORING' });
    await assert.rejects(actor.ask.restoreEnd({}), { code: 'SNAPSHOT_RESTORING' });
    await lock.release();
    assert.equal((await end).height, HEIGHT);
    await assert.rejects(actor.ask.stage(draft({ height: 1n, blockHash: hash })), { code: 'PARENT_UNKNOWN' });
    await grow(actor, 6n);
  });

  describe('when the process is killed', () => {
    /** The kill point: an output line of the restorer, or the table that its transaction waits for. */
    const points: { at: string; waits?: string; restored: boolean }[] = [
      { at: 'begun', restored: false },
      { at: 'chunk 2', restored: false },
      { at: 'ending', waits: 'checkpoint_page', restored: false },
      { at: 'ending', waits: 'journal', restored: false },
      { at: 'ended', restored: true },
    ];
    for (const { at, waits, restored } of points) {
      it(`after "${at}"${waits ? `, where it writes ${waits}` : ''}: the state is the old or the new one`, async () => {
        const storage = await emptyNode();
        const lock = waits === undefined ? null : await lockTable(storage.schema, waits);
        const child = await restorer(storage, at);
        await lock?.waitedFor();
        await child.end('SIGKILL');
        const starting = start(storage);
        await lock?.release();
        const { actor } = await starting;
        assert.equal((await actor.ask.tip({})).height, restored ? HEIGHT : 0n);
        if (!restored) await restore(origin.actor, actor, HEIGHT);
        await grow(actor, HEIGHT + 1n);
      });
    }

    it('at any point in the transaction: the state is the old or the new one', async () => {
      for (const delayMs of [5, 50, 200]) {
        const storage = await emptyNode();
        const child = await restorer(storage, 'ending');
        await new Promise((resolve) => setTimeout(resolve, delayMs));
        await child.end('SIGKILL');
        const { actor } = await start(storage);
        const { height } = await actor.ask.tip({});
        assert.ok(height === 0n || height === HEIGHT, `height ${height}`);
        if (height === 0n) {
          const { missing } = await actor.ask.restoreBegin({ manifest });
          assert.deepEqual(missing, []);
          await actor.ask.restoreEnd({});
        }
        await grow(actor, HEIGHT + 1n);
        await actor.stop();
      }
    });
  });

  /** A stopped node at genesis. */
  async function emptyNode(): Promise<{ schema: string; snapshots: string }> {
    const { actor, ...storage } = await start();
    await actor.stop();
    return storage;
  }

  /** A process that restores a snapshot, run until it prints the given line. */
  async function restorer(storage: { schema: string; snapshots: string }, line: string): Promise<RunningProcess> {
    const genesis = join(directory, 'genesis.json');
    writeFileSync(genesis, GENESIS);
    // The origin may be writing to its own directory, and opening a store removes unfinished snapshots.
    const source = join(directory, 'source');
    if (!readdirSync(directory).includes('source')) await copySnapshot(source);
    const parameters = [
      databases.urlOf(storage.schema),
      storage.schema,
      storage.snapshots,
      source,
      String(HEIGHT),
      genesis,
    ];
    const child = new RunningProcess([process.execPath, RESTORER, ...parameters]);
    await child.waitForOutput(new RegExp(`^${line}$`, 'm'));
    return child;
  }

  async function copySnapshot(source: string): Promise<void> {
    const directory = join(source, String(HEIGHT));
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'manifest'), manifest);
    for (const index of read.chunks.keys()) {
      writeFileSync(chunkFile(directory, index), await chunkOf(origin.actor, index));
    }
  }

  /** Locks a table so that writers wait and readers do not. */
  async function lockTable(schema: string, table: string) {
    const [holder, watcher] = [connect(databases.urlOf(schema), schema), connect(databases.urlOf(schema), schema)];
    await holder`begin`;
    await holder`lock table ${holder(table)} in exclusive mode`;
    const waiting = () =>
      watcher`select 1 from pg_locks where not granted and relation = ${`${schema}.${table}`}::regclass`;
    return {
      waitedFor: () => until('a waiting writer', async () => (await waiting()).length > 0),
      async release(): Promise<void> {
        await holder`rollback`;
        await Promise.all([holder.end(), watcher.end()]);
      },
    };
  }
});

/** A manifest with replaced parts. A replaced header gets a matching certificate. */
function encoded(manifest: SnapshotManifest, change: Partial<Header> = {}): Uint8Array {
  const header = { ...manifest.header, ...change };
  const commitQc = Object.keys(change).length === 0 ? manifest.commitQc : qcOf(blockHash(header), header.height);
  const voters = encodeValidatorSet(validatorSet(manifest.voters.list));
  return encodeSnapshotManifest({ header: encodeHeader(header), commitQc, voters, chunks: manifest.chunks });
}
