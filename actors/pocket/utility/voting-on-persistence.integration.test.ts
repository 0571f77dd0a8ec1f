import assert from 'node:assert/strict';
import { it } from 'node:test';
import { decodeBlock, decodeHeader, encodeBlock } from '#chain/blocks/block.ts';
import { encodeQc, STEP_COMMIT, voteSignBytes } from '#chain/consensus/consensus.ts';
import { decodeValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signKeyProof } from '#chain/transactions/key-proof.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { checkAndRollBack, pruneAll, type RealLedger } from '#test/support/real-ledger.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import { actorMessageOf, doubleSign, stakeOf } from './testing/chain.ts';
import { testDatabase } from './testing/database.ts';
import {
  changeOf,
  genesisText,
  NETWORK,
  SHORT_SESSIONS,
  signMessage,
  type TestKey,
  testKey,
  upgradeOf,
} from './testing/fixtures.ts';
import { policyOf, propose, TestGroup } from './testing/groups.ts';
import { batchMessageOf } from './testing/holders.ts';

const STAKE = 15_000_000_000n;
const validators = [1, 2, 3, 4].map(testKey);
const [owner, far] = [testKey(5), validators[3]!];
const database = await testDatabase();

function genesisOf(version: number): string {
  const params = { ...SHORT_SESSIONS, acl_owner: owner.hex, validator_maximum_missed_blocks: '100' };
  const funded = [owner, ...validators].map((key): [TestKey, bigint] => [key, 2n * STAKE]);
  return genesisText(validators, funded, { protocol_version: version, params });
}

const start = (schema: string, version = 4) => database.startLedger(schema, genesisOf(version), { interval: 9 });

/** What decides the leaders and the quorum: the powers at the tip and after it, and the missed blocks. */
async function votingOf({ persistence }: RealLedger) {
  const tip = await persistence.ask.tip({});
  const [voters, next] = [tip.voters, tip.validators].map((set) => [...new Set(set.map(({ power }) => power))]);
  const at = tip.validators.findIndex(({ address }) => toHex(address) === far.hex);
  return { voters, next, missed: tip.missedBlocks?.[at] };
}

/** The COMMIT vote of `far` for the parent of this block. */
function lateVote(child: Uint8Array, { seed }: TestKey = far): Uint8Array {
  const { height, parentHash: blockHash } = decodeBlock(child).header;
  const vote = { height: height - 1n, round: 0, step: STEP_COMMIT, blockHash };
  const signature = sign(seed, voteSignBytes({ ...vote, networkId: NETWORK }));
  return encodeQc({ ...vote, signatures: [{ address: far.address, signature }] });
}

it('a change of the vote weight and late votes have the same effect after a restart, a snapshot and a rollback', async () => {
  let ledger = await start('first');
  const change = signMessage(changeOf('vote_weight', 'stake', owner), owner);
  let last = await ledger.advance([change], [far]);
  for (let height = 2; height <= 9; height++) last = await ledger.advance([], [far]);
  const switched = { voters: [1n], next: [STAKE], missed: 8 };
  assert.deepEqual(await votingOf(ledger), switched);

  const tenth = await ledger.advance([], [far], undefined, lateVote(last));
  const joined = await start('joined');
  await joined.restoreFrom(ledger, 9n);
  assert.deepEqual(await votingOf(joined), switched);
  const { headers } = await ledger.persistence.ask.changes({ from: 1n });
  const shown = headers.map((one) => [decodeHeader(one.header).height, decodeValidatorSet(one.validators).totalPower]);
  assert.deepEqual(shown, [[9n, 4n * STAKE]], 'signers and light clients learn the new powers');

  const { header } = decodeBlock(tenth);
  const forged = encodeBlock({ header: { ...header, lateVotes: lateVote(last, owner) }, transactions: [] });
  await assert.rejects(joined.execute(forged), { code: 'BLOCK_INVALID', message: /late votes/ });
  await joined.follow(tenth);
  const excused = { voters: [STAKE], next: [STAKE], missed: 0 };
  assert.deepEqual(await votingOf(joined), excused);

  await database.stop(ledger);
  ledger = await start('first');
  assert.deepEqual(await votingOf(ledger), excused);
  await database.stop(ledger);
  await checkAndRollBack(database.urlOf('first'), 'first', genesisOf(4), 2n);
  assert.deepEqual(await votingOf(await start('first')), { voters: [1n], next: [1n], missed: 7 });
});

it('before version 4 a block with late votes is invalid, and missed blocks do not affect the leaders', async () => {
  const [ledger, other] = [await start('older', 3), await start('older_other', 3)];
  const blocks = [await ledger.advance([], [far]), await ledger.advance([], [far]), await ledger.advance()];
  for (const block of blocks.slice(0, 2)) await other.follow(block);
  const header = { ...decodeBlock(blocks[2]!).header, lateVotes: lateVote(blocks[1]!) };
  await assert.rejects(other.execute(encodeBlock({ header, transactions: [] })), /late votes need protocol version 4/);
  assert.equal((await votingOf(ledger)).missed, undefined);
});

it('epochs, slashes and rewards are the same after a snapshot, a rollback across the upgrade, and pruning', async () => {
  const genesis = genesisOf(4);
  const epochOf = async ({ persistence }: RealLedger) => (await persistence.ask.tip({})).epoch;
  const ledger = await start('epochs');
  const proposer = testKey(6);
  const stake = stakeOf(proposer, STAKE, { signer: owner, output: owner });
  const pauses = validators.map((key) => signMessage(actorMessageOf('Pause', key), key));
  await ledger.advance([signMessage(upgradeOf(5, 10n, owner), owner), signMessage(stake, owner), ...pauses]);
  assert.deepEqual(await ledger.voters(), [proposer.hex]);
  for (let height = 2; height <= 8; height++) await ledger.advance();
  assert.equal(await epochOf(ledger), undefined);
  const blocks = [await ledger.advance()];
  assert.equal((await epochOf(ledger))!.number, 0n, 'consensus learns of the first epoch a block ahead');
  blocks.push(await ledger.advance([doubleSign(far, 9n, 8n)]));
  const epoch = await epochOf(ledger);
  assert.equal(toHex(epoch!.seed), toHex(decodeBlock(blocks[1]!).header.beacon!.previous));
  for (let height = 11; height <= 18; height++) blocks.push(await ledger.advance());
  const [before] = await ledger.balances(owner);
  const change = signMessage(changeOf('validator_epoch_blocks', '4', owner), owner, { validUntilHeight: 19n });
  blocks.push(await ledger.advance([change]));

  const expectSameState = async (schema: string, height = 19n) => {
    const node = await start(schema);
    assert.deepEqual(await epochOf(node), epoch);
    assert.deepEqual((await node.balances(owner, proposer)).slice(0, 2), [before! - 9_000n, undefined]);
    await assert.rejects(node.submit([doubleSign(far, height, 8n)]), /EVIDENCE_PUNISHED/);
  };
  const joined = await start('epochs_joined');
  await joined.restoreFrom(ledger, 18n);
  await joined.follow(blocks.at(-1)!);
  for (const node of [ledger, joined]) await database.stop(node);
  await expectSameState('epochs_joined');

  await checkAndRollBack(database.urlOf('epochs'), 'epochs', genesis, 11n);
  const rolledBack = await start('epochs');
  assert.equal(await epochOf(rolledBack), undefined);
  for (const block of blocks) await rolledBack.follow(block);
  for (let height = 20; height <= 45; height++) await rolledBack.advance();
  await database.stop(rolledBack);
  assert.ok((await pruneAll(database.urlOf('epochs'), 'epochs', genesis)) > 11n);
  await expectSameState('epochs', 45n);
});

it('admission refuses a missing owner from version 4 on, and a stake without consent from version 5 on', async () => {
  const [listed, payer] = [testKey(6), testKey(7)];
  const [group, missing] = [new TestGroup(payer, policyOf([payer], 1)), new TestGroup(owner, policyOf([owner], 1))];
  const list = [...validators, listed].map(({ hex }) => hex).sort();
  const params = { ...SHORT_SESSIONS, acl_owner: owner.hex, validator_allow_list: list.join() };
  for (const version of [4, 5]) {
    const funded = [owner, payer].map((key): [TestKey, bigint] => [key, 3n * STAKE]);
    const genesis = genesisText(validators, funded, { protocol_version: version, groups: [group.entry], params });
    const ledger = await database.startLedger(`listed_${version}`, genesis, { interval: 9 });
    const submit = (message: Message, key = payer) => ledger.submit([signMessage(message, key)]);
    await submit(changeOf('message_send_fee_owner', group.hex, owner), owner);
    await assert.rejects(submit(changeOf('acl_owner', missing.hex, owner), owner), /There is no group/);
    await assert.rejects(submit(propose(payer, group.change('acl_owner', missing.hex))), /There is no group/);
    for (const { address: output } of [payer, group]) {
      const wrap = (message: Message): Message => (output === group.address ? propose(payer, message) : message);
      const stake = { ...stakeOf(listed, STAKE), output, signer: output };
      const proven = { ...stake, keyProof: signKeyProof(listed.seed, { networkId: NETWORK, output, height: 1n }) };
      if (version === 4) await assert.rejects(submit(wrap(proven)), /TX_UNKNOWN_MESSAGE/);
      else await assert.rejects(submit(wrap(stake)), /KEY_PROOF_INVALID/);
      const batch = batchMessageOf({ address: output }, [proven, stake]);
      await assert.rejects(submit(wrap(batch)), version === 4 ? /TX_UNKNOWN_MESSAGE/ : /KEY_PROOF_INVALID/);
      await submit(wrap(version === 4 ? stake : proven));
    }
    await ledger.advance();
    assert.equal((await ledger.persistence.ask.tip({})).validators.length, list.length);
  }
});
