import assert from 'node:assert/strict';
import { test } from 'node:test';
import { genesisText, NETWORK, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { decodeValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import {
  type Checkpoint,
  checkpointOf,
  checkpointSet,
  encodeCheckpointSet,
  encodeSignedHeader,
} from '#chain/ibc/checkpoint.ts';
import type { CheckpointVote } from '#chain/ibc/checkpoint-vote.ts';
import { testVote } from '#chain/ibc/testing/checkpoints.ts';
import { falseCheckpointTransaction } from '#chain/transactions/transaction.ts';
import { pruneAll, RealLedger } from '#test/support/real-ledger.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { rollBack } from '../repair/rollback.ts';
import { deleteIbcCheckpoints } from './write.ts';

const KEYS = [1, 2, 3, 4].map(testKey);
const [alice, bob] = KEYS as [TestKey, TestKey];
const GENESIS = genesisText(KEYS, [], { protocol_version: 3, max_block_bytes: 2_000_000, features: ['ibc'] });
/** The block that slashes bob, and so changes the validator set. */
const CHANGE = 6n;
const TIP = 26n;

const databases = await suiteDatabases();

// Each step continues the chain of the one before it.
test('checkpoints on the real database', async (t) => {
  const database = databases.open();
  let ledger = await RealLedger.start(databases.url, { genesis: GENESIS, interval: 4 });
  const restored = await RealLedger.start(await databases.clone('restored'), { schema: 'restored', genesis: GENESIS });
  t.after(() => restored.stop());
  const checkpoints = new Map<bigint, Checkpoint>();

  const ask = () => ledger.persistence.ask;
  const faults = async () => (await databases.check()).faults;
  const stored = async () =>
    (await database.run(Infinity, (sql) => sql`select height from ibc_checkpoint order by 1`)).map(
      ({ height }) => height,
    );
  const evidence = (vote: CheckpointVote) => falseCheckpointTransaction(vote, NETWORK, 15n);

  async function advance(...transactions: Uint8Array[]): Promise<Uint8Array> {
    const block = await ledger.advance(transactions);
    const { height } = await ask().tip({});
    const header = decodeHeader((await ask().headers({ from: height, count: 1 })).headers[0]!.header);
    const setAt = async (at: bigint) => checkpointSet(decodeValidatorSet((await ask().voters({ height: at })).voters));
    checkpoints.set(height, checkpointOf(header, await setAt(height), await setAt(height + 1n)));
    return block;
  }

  function signedHeader(checkpoint: Checkpoint): Uint8Array {
    const votes = KEYS.map((key) => [key.hex, testVote(key, checkpoint.content, NETWORK).signature] as const);
    return encodeSignedHeader(checkpoint, new Map(votes));
  }

  async function save(...heights: bigint[]): Promise<void> {
    for (const checkpoint of heights.map((height) => checkpoints.get(height)!)) {
      const sets = [checkpoint.validators, checkpoint.nextValidators].map(encodeCheckpointSet);
      await ask().saveCheckpoint({ signedHeader: signedHeader(checkpoint), sets });
    }
  }

  await t.test('a node that was restored from a snapshot decides evidence like the others', async () => {
    for (let height = 1n; height < CHANGE - 1n; height++) await advance();
    const fifth = await advance();
    await restored.restoreFrom(ledger, 4n);
    await restored.follow(fifth);
    const { content } = checkpoints.get(2n)!;
    const lie = { ...content, headerHash: new Uint8Array(32) };
    const refusals: [CheckpointVote, RegExp][] = [
      ...[2n, 5n].map((height): [CheckpointVote, RegExp] => [
        testVote(bob, checkpoints.get(height)!.content, NETWORK),
        /EVIDENCE_NOT_FALSE/,
      ]),
      [testVote(bob, lie, 'another-network'), /EVIDENCE_SIGNATURE_INVALID/],
      [testVote({ ...bob, seed: alice.seed }, lie, NETWORK), /EVIDENCE_SIGNATURE_INVALID/],
    ];
    for (const node of [ledger, restored]) {
      for (const [vote, reason] of refusals) await assert.rejects(node.submit([evidence(vote)]), reason);
    }
    await restored.follow(await advance(evidence(testVote(bob, lie, NETWORK))));
    assert.ok(!(await restored.voters()).includes(bob.hex));
  });

  await t.test(
    'a lagging node admits a true vote of a later height, but never proposes it once it has that block',
    async () => {
      const block = await advance();
      await restored.submit([evidence(testVote(alice, checkpoints.get(CHANGE + 1n)!.content, NETWORK))]);
      await restored.follow(block);
      await restored.advance();
      assert.ok((await restored.voters()).includes(alice.hex));
    },
  );

  await t.test(
    'stores only checkpoints of its own blocks, and finds the changes of the set that lack one',
    async () => {
      while (!checkpoints.has(TIP)) await advance();
      assert.deepEqual(await ask().checkpointRange({}), { first: 1n, tip: TIP });
      assert.deepEqual(await ask().checkpoint({ height: 0n }), { height: 0n, signedHeader: null });
      const foreign = checkpoints.get(3n)!;
      const header = { ...foreign.header, dataHash: new Uint8Array(32) };
      await ask().saveCheckpoint({ signedHeader: signedHeader({ ...foreign, header }), sets: [] });
      await save(1n, 2n, 2n, 8n, TIP - 1n, TIP);
      assert.deepEqual(await stored(), [1n, 2n, 8n, TIP - 1n, TIP]);
      const newest = await ask().checkpoint({ height: 0n });
      assert.equal(toHex(newest.signedHeader!), toHex(signedHeader(checkpoints.get(TIP)!)));
      assert.deepEqual(await ask().missedChanges({ from: 1n }), { heights: [CHANGE], next: null });
      await save(CHANGE);
      assert.deepEqual(await ask().missedChanges({ from: 1n }), { heights: [], next: null });
    },
  );

  await t.test('db check finds a damaged checkpoint, and a rollback removes it', async () => {
    await ledger.stop();
    assert.deepEqual(await faults(), []);
    const message = 'the IBC checkpoint does not match the block';
    for (const damage of ["overlay(signed_header placing 'abcd' from length(signed_header) - 8)", "'abcd'"]) {
      await database.run(Infinity, (sql) =>
        sql.unsafe(`update ibc_checkpoint set signed_header = ${damage} where height = ${TIP}`),
      );
      assert.deepEqual(await faults(), [{ part: 'blocks', from: TIP, to: TIP, message }]);
    }
    await rollBack(database, { blocks: 1n, genesis: parseGenesis(GENESIS) });
    assert.deepEqual(await faults(), []);
  });

  await t.test('a client can still follow after old checkpoints and blocks are deleted', async (t) => {
    await database.run(Infinity, (sql) => deleteIbcCheckpoints(sql, 20n));
    const blocksFrom = await pruneAll(databases.url, 'potoroo', GENESIS);
    assert.ok(blocksFrom > CHANGE + 2n);
    assert.deepEqual(await stored(), [1n, CHANGE, TIP - 1n]);
    assert.deepEqual(await faults(), []);
    ledger = await RealLedger.start(databases.url, { genesis: GENESIS });
    t.after(() => ledger.stop());
    for (const [height, { validators }] of checkpoints) {
      assert.equal(toHex((await ask().checkpointSet({ height })).validators), toHex(encodeCheckpointSet(validators)));
    }
    await assert.rejects(ask().checkpointSet({ height: TIP + 1n }), { code: 'BLOCK_NOT_FOUND' });
    await assert.rejects(restored.persistence.ask.checkpointSet({ height: 2n }), { code: 'HEIGHT_PRUNED' });
  });
});
