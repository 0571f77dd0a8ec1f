import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { POOL_DAO, POOL_PROPOSER_REWARD } from '#chain/state/pools.ts';
import { changeOf, genesisText, sendOf, testKey, upgradeOf } from '../../testing/fixtures.ts';
import { A, ALICE, BOB, batchMessageOf, HolderChain, OWNER, POKT } from '../../testing/holders.ts';
import { hashedBatch, ledgerOf } from '../../testing/ledger.ts';
import { MessageChain } from '../../testing/service-chain.ts';

const RATE = 'treasury_reward_ppm';
const TREASURY = 2_000_000n * POKT;
const VERSION_6 = { protocol_version: 6, pools: [{ address: toHex(POOL_DAO), amount: String(TREASURY) }] };

test('a first block long after the genesis time releases a minute, and only later blocks pay it', () => {
  const chain = new HolderChain({ [RATE]: '100000' }, VERSION_6);
  const before = chain.balance(A);
  chain.next({ elapsedMs: 86_400_000n });
  assert.deepEqual(
    [TREASURY - chain.pool(POOL_DAO), chain.pool(POOL_PROPOSER_REWARD), chain.balance(A)],
    [386_594n, 386_594n, before],
  );
  chain.run();
  assert.equal(chain.balance(A) - before, 38_659n);
});

test('the pool pays block rewards while the rate is positive', () => {
  const chain = new HolderChain({ [RATE]: '100000' }, VERSION_6).to(1n);
  const reasons = () => {
    const { view, block } = chain.execute({});
    const { history } = ledgerOf(view, hashedBatch([]), block, chain.rules).applyAll().changes;
    return history!.balanceChanges.map(({ reason }) => reason);
  };
  assert.deepEqual(reasons(), ['block_reward']);
  assert.equal(
    chain.run(changeOf(RATE, 0, ALICE), changeOf(RATE, 500_001, OWNER), changeOf(RATE, 0, OWNER)),
    'NOT_OWNER PARAM_VALUE_INVALID ok',
  );
  assert.deepEqual(reasons(), ['relay_reward']);
});

test('an upgrade from any version adds the rate 0, which acl_owner can raise from the next block', () => {
  for (const protocol_version of [2, 3, 4, 5]) {
    const entries = { ...VERSION_6, protocol_version, params: { acl_owner: OWNER.hex } };
    const chain = new MessageChain(genesisText([A], [[OWNER, POKT]], entries));
    chain.next({ transactions: [chain.signed(upgradeOf(6, 60n, OWNER))] });
    chain.to(59n).next({ transactions: [chain.signed(changeOf(RATE, 100_000, OWNER))] });
    assert.equal(chain.pool(POOL_PROPOSER_REWARD), 0n);
    assert.equal(chain.to(61n).pool(POOL_PROPOSER_REWARD), 6_337n);
  }
});

test('from version 6, the price of growth goes to the treasury or is burned, on both paths of the ledger', () => {
  const [fees, growth] = [30_000n, 2n * 256n * 40n];
  const max_state_bytes = String(2 * new HolderChain().stateBytes - 2);
  for (const [entries, toProposer, toTreasury] of [
    [{ protocol_version: 5 }, fees + growth, 0n],
    [{}, fees, growth],
    [{ features: ['burn_fees'] }, fees, 0n],
  ] as const) {
    const chain = new HolderChain(
      { proposer_percentage_of_fees: '100', max_state_bytes },
      { ...VERSION_6, ...entries },
    );
    const before = chain.balance(A);
    const batch = batchMessageOf(ALICE, [sendOf(ALICE, testKey(20).address, 1n), sendOf(ALICE, BOB.address, 1n)]);
    assert.equal(chain.run(sendOf(ALICE, testKey(21).address, 1n), batch), 'ok ok');
    assert.deepEqual([chain.balance(A) - before, chain.pool(POOL_DAO) - TREASURY], [toProposer, toTreasury]);
  }
});
