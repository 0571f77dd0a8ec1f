import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { Weight } from '#chain/state/epoch.ts';
import { POOL_PROPOSER_REWARD } from '#chain/state/pools.ts';
import { actorMessageOf, doubleSign, editOf, stakeOf } from '../../testing/chain.ts';
import { changeOf, genesisText, SHORT_SESSIONS, type TestKey, testKeys, upgradeOf } from '../../testing/fixtures.ts';
import { delegateOf, profileOf } from '../../testing/holders.ts';
import { applyBlock } from '../../testing/ledger.ts';
import { MessageChain } from '../../testing/service-chain.ts';
import { prepareTransaction } from './prepared-transaction.ts';

const STAKE = 15_000_000_000n;
const VALIDATOR_SLASHED = 431;
const [a, b, newcomer, owner] = testKeys(1, 2, 3, 4);

function genesisOf(version: number, params: Record<string, string> = {}): string {
  const funded = [a, b, owner].map((key): [TestKey, bigint] => [key, 100n * STAKE]);
  const staking = { validator_minimum_stake: '1', validator_unstaking_blocks: '8' };
  const all = { ...SHORT_SESSIONS, ...staking, acl_owner: owner.hex, ...params };
  return genesisText([a, b], funded, { protocol_version: version, vote_weight: 'stake', params: all });
}

/** Epochs end at the heights 1, 5, 9 and so on. */
const shortEpochs = () => new MessageChain(genesisOf(5, { validator_epoch_blocks: '4' }));
const byAddress = (list: readonly Weight[]) => Object.fromEntries(list.map((one) => [toHex(one.address), one.weight]));
const evidence = (key: TestKey, height: bigint) => prepareTransaction(doubleSign(key, height, 8n));
const slash = (chain: MessageChain, key: TestKey) => chain.next({ transactions: [evidence(key, chain.height)] });
const FOUNDERS = { [a.hex]: STAKE, [b.hex]: STAKE };

function addToPool(chain: MessageChain, pool: Uint8Array, amount: bigint): void {
  chain.view = { ...chain.view, pools: new Map(chain.view.pools).set(toHex(pool), chain.pool(pool) + amount) };
}

test('weights are fixed a whole epoch before their seed, and stay when a validator leaves', () => {
  const chain = shortEpochs().to(4n);
  chain.do(stakeOf(newcomer, 7n, { signer: owner, output: owner }));
  const second = chain.view.epoch!;
  assert.deepEqual([second.number, second.lastHeight, second.seed], [2n, 9n, chain.hashOf(4n)]);
  assert.deepEqual(byAddress(second.leaders), FOUNDERS);
  assert.deepEqual(byAddress(second.nextLeaders), { ...FOUNDERS, [newcomer.hex]: 7n });
  chain.do(actorMessageOf('Pause', a));
  assert.equal(chain.to(8n).view.epoch, second, 'only the last block writes the record');
  const third = chain.to(9n).view.epoch!;
  assert.deepEqual(third.leaders, second.nextLeaders);
  assert.deepEqual(byAddress(third.nextLeaders), { [b.hex]: STAKE, [newcomer.hex]: 7n });
});

test("an epoch's last block applies its change of the vote weight, but not of the epoch's length", () => {
  const chain = shortEpochs().to(8n);
  const changes = [changeOf('validator_epoch_blocks', '6', owner), changeOf('vote_weight', 'validator', owner)];
  assert.deepEqual(chain.do(...changes), [0, 0]);
  assert.deepEqual(byAddress(chain.view.epoch!.nextLeaders), { [a.hex]: 1n, [b.hex]: 1n });
  assert.equal(chain.view.epoch!.lastHeight, 13n);
  assert.equal(chain.to(13n).view.epoch!.lastHeight, 19n);
});

test('versions 2, 3 and 4 have no epochs, and upgrade directly', () => {
  for (const version of [2, 3, 4]) {
    assert.throws(() => parseGenesis(genesisOf(version, { validator_epoch_blocks: '4' })), /protocol_version to 5/);
    const chain = new MessageChain(genesisOf(version));
    chain.do(upgradeOf(5, 10n, owner));
    assert.equal(chain.to(9n).view.epoch, undefined);
    chain.do(actorMessageOf('Pause', a));
    const { number, lastHeight, leaders, nextLeaders } = chain.view.epoch!;
    assert.deepEqual([number, lastHeight, byAddress(leaders)], [1n, 1_210n, FOUNDERS]);
    assert.deepEqual(byAddress(nextLeaders), { [b.hex]: STAKE });
    assert.equal(chain.params.get('validator_epoch_blocks_owner'), owner.hex);
  }
});

test("a bond's tokens count from an epoch's end unless they are few, and are slashed with the stake", () => {
  const chain = new MessageChain(
    genesisOf(5, { validator_epoch_blocks: '4', minimum_delegation: '1', proposer_percentage_of_fees: '0' }),
  );
  const least = (2n * STAKE) / 1_000n;
  chain.do(profileOf(a), delegateOf(owner, a, least - 1n));
  assert.deepEqual(chain.to(1n).view.epoch!.delegated, []);
  chain.do(delegateOf(owner, a, 2n));
  assert.deepEqual(byAddress(chain.to(5n).view.epoch!.nextLeaders), { ...FOUNDERS, [a.hex]: STAKE + least + 1n });
  slash(chain, a);
  assert.equal(chain.view.bonds![0]!.tokens, (least * 95n) / 100n);
  chain.do(actorMessageOf('Unstake', a));
  assert.deepEqual(byAddress(chain.to(14n).view.epoch!.delegated), { [a.hex]: least + 1n });
  assert.deepEqual(chain.to(15n).view.epoch!.delegated, [], 'the payout removes them');
});

test('a slash covers 100,000 blocks, in which the stake cannot be raised', () => {
  const chain = shortEpochs().to(1n);
  slash(chain, a);
  const codeAt = (height: bigint, transaction: ReturnType<typeof evidence>) => {
    const { view, block } = chain.execute({});
    const later = { ...block, height, transactions: [transaction] };
    return applyBlock({ ...view, stakes: chain.stakesFor(later) }, later, chain.rules).receipts[0]!.code;
  };
  const report = (offence: bigint) => codeAt(100_003n, evidence(a, offence));
  const edit = (height: bigint, amount: bigint) => codeAt(height, chain.sign(editOf(a, amount), a, height));
  assert.throws(() => report(100_003n), { code: 'EVIDENCE_PUNISHED' }, 'it is still paused for the slash');
  assert.deepEqual(chain.to(6n).do(actorMessageOf('Unpause', a)), [0]);
  assert.throws(() => report(100_002n), { code: 'EVIDENCE_PUNISHED' });
  assert.equal(report(100_003n), 0);
  const edits = [edit(100_002n, STAKE), edit(100_002n, chain.validator(a).stakedAmount), edit(100_003n, STAKE)];
  assert.deepEqual(edits, [VALIDATOR_SLASHED, 0, 0]);
});

test('a slash of version 4 gives only its earlier cover', () => {
  const chain = new MessageChain(genesisOf(4));
  chain.do(upgradeOf(5, 10n, owner));
  slash(chain, a);
  assert.deepEqual(chain.to(10n).do(editOf(a, STAKE)), [0]);
  slash(chain, a);
  assert.deepEqual(chain.view.bonds![0]!.slashes, [12n]);
});

test('downtime is slashed after 500 blocks at the earliest', () => {
  const limit = (version: number, blocks: string) =>
    new MessageChain(genesisOf(version, { validator_maximum_missed_blocks: blocks })).rules.maximumMissedBlocks;
  assert.deepEqual([limit(4, '3'), limit(5, '3'), limit(5, '501')], [3n, 500n, 501n]);
});

test('from version 5, both rewards of a proposer go to its output address', () => {
  for (const version of [4, 5]) {
    const chain = new MessageChain(genesisOf(version));
    const stake = stakeOf(newcomer, STAKE, { signer: owner, output: owner });
    chain.do(stake, actorMessageOf('Pause', a), actorMessageOf('Pause', b));
    addToPool(chain, POOL_PROPOSER_REWARD, 70n);
    const before = chain.balance(owner);
    chain.do(editOf(a, STAKE));
    const paid = [chain.balance(newcomer), chain.balance(owner) - before];
    assert.deepEqual(paid, version === 4 ? [1_007n, 0n] : [0n, 1_007n]);
  }
});
