import assert from 'node:assert/strict';
import { it } from 'node:test';
import { bodyRoot, decodeBlock, decodeHeader, encodeBlock } from '#chain/blocks/block.ts';
import { decodeValidatorSet, validatorSetHash } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { actorMessageOf, doubleSign, stakeOf } from './testing/chain.ts';
import { testDatabase } from './testing/database.ts';
import { genesisText, signMessage, type TestKey, testKeys } from './testing/fixtures.ts';

const STAKE = 15_000_000_000n;
const MAX_AGE = 3n;
const [alice, bob, carol, dave, owner] = testKeys(1, 2, 3, 4, 5);
const GENESIS = genesisText(
  [alice, bob, carol],
  [dave, owner].map((key): [TestKey, bigint] => [key, 3n * STAKE]),
  {
    params: {
      validator_unstaking_blocks: String(MAX_AGE),
      validator_maximum_missed_blocks: '2',
      validator_max_evidence_age_in_blocks: String(MAX_AGE),
    },
  },
);

const database = await testDatabase();
const start = (schema: string) => database.startLedger(schema, GENESIS);

it('validators stake, unstake and are slashed; a restarted node and a node that executes immediately reach the same state', async () => {
  let ledger = await start('first');
  const hex = (keys: readonly TestKey[]) => keys.map((key) => key.hex).sort();
  const blocks = [await ledger.advance([signMessage(stakeOf(dave, STAKE, { output: owner }), dave)])];
  assert.deepEqual(await ledger.voters(), hex([alice, bob, carol, dave]), 'it decides the next height');
  const restart = async () => {
    const { stateHash } = await ledger.persistence.ask.tip({});
    const voters = await ledger.voters();
    await database.stop(ledger);
    ledger = await start('first');
    assert.deepEqual(Buffer.from((await ledger.persistence.ask.tip({})).stateHash), Buffer.from(stateHash));
    assert.deepEqual(await ledger.voters(), voters);
  };
  await restart();

  blocks.push(await ledger.advance([signMessage(actorMessageOf('Unstake', dave, owner), owner)]));
  assert.deepEqual(await ledger.voters(), hex([alice, bob, carol]));
  await restart();
  blocks.push(await ledger.advance([doubleSign(bob, 2n, MAX_AGE)], [carol]));
  assert.deepEqual(await ledger.voters(), hex([alice, carol]));
  const [, before] = await ledger.balances(dave, owner);
  blocks.push(await ledger.advance([], [carol]));
  blocks.push(await ledger.advance());
  const { actors } = (await ledger.persistence.ask.read({ validators: true })).validators!;
  assert.deepEqual(
    actors.map(({ address, pausedHeight, unstakingHeight }) => [toHex(address), pausedHeight, unstakingHeight]),
    [
      [alice.hex, -1n, -1n],
      [bob.hex, 3n, 6n],
      [carol.hex, 5n, 8n],
    ].sort(([a], [b]) => (a! < b! ? -1 : 1)),
    'bob signed twice, carol missed two blocks, dave is gone',
  );
  const [, after, pool] = await ledger.balances(dave, owner);
  assert.equal(after, before! + STAKE);
  assert.equal(
    pool,
    actors.reduce((sum, { stakedAmount }) => sum + stakedAmount, 0n),
  );
  await restart();

  const other = await start('second');
  // Evidence against a validator staked in the same block is unverifiable: the parent state lacks its key.
  const { header, transactions } = decodeBlock(blocks[0]!);
  const accusing = [...transactions, doubleSign({ ...dave, seed: alice.seed }, 1n, MAX_AGE)];
  const forged = { header: { ...header, bodyRoot: bodyRoot(accusing) }, transactions: accusing };
  await assert.rejects(other.execute(encodeBlock(forged)), /EVIDENCE_OFFENDER_UNKNOWN/);
  const third = decodeBlock(blocks[2]!);
  const wrongState = encodeBlock({ ...third, header: { ...third.header, stateHash: third.header.prevStateHash } });
  assert.equal(await other.executeRun(blocks.with(2, wrongState)), 2, 'a run ends before a block with a false state');
  assert.equal(await other.executeRun(blocks.with(3, Uint8Array.of(1))), 3, 'or before a malformed one');
  assert.equal(await other.executeRun(blocks), blocks.length);
  let last: { blockHash: Uint8Array } | undefined;
  for (const block of blocks) last = await other.execute(block);
  const tip = await ledger.persistence.ask.tip({});
  assert.deepEqual(Buffer.from(last!.blockHash), Buffer.from(tip.blockHash), 'on staged parents as on committed ones');
  const headers = blocks.map((block) => decodeBlock(block).header);
  for (const [i, header] of headers.slice(1).entries()) {
    assert.deepEqual(header.valSetHash, headers[i]!.nextValSetHash, 'a change counts from the next height on');
  }
  assert.equal(new Set(headers.map(({ nextValSetHash }) => toHex(nextValSetHash))).size, 4);

  const changes = headers.filter(({ valSetHash, nextValSetHash }) => !equalBytes(valSetHash, nextValSetHash));
  const shown = await ledger.persistence.ask.changes({ from: 1n });
  assert.equal(shown.next, null);
  assert.deepEqual(
    shown.headers.map((one) => decodeHeader(one.header).height),
    changes.map(({ height }) => height),
    'what a signer has to be shown: the headers that changed who decides, and no others',
  );
  for (const [i, { validators }] of shown.headers.entries()) {
    assert.deepEqual(validatorSetHash(decodeValidatorSet(validators)), changes[i]!.nextValSetHash);
  }
  const later = await ledger.persistence.ask.changes({ from: changes[1]!.height });
  assert.equal(later.headers.length, changes.length - 1);
});
