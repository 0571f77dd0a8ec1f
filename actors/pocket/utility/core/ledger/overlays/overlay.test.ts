import assert from 'node:assert/strict';
import { test } from 'node:test';
import { relayStakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { applyBlock, batchOf } from '#actors/pocket/utility/testing/ledger.ts';
import { ServiceChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { APP, OWNER, SERVICERS, STAKE, serviceOf } from '#actors/pocket/utility/testing/service-network.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import { packAmounts } from '#chain/state/balance-list.ts';
import { POOL_DAO, POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { Balances } from '../balances.ts';
import { BlockBalances } from '../batch/block-balances.ts';
import { RelayOverlay } from '../relays/relay-overlay.ts';

const UNREAD = { code: 'INTERNAL_ERROR', message: /was not read/ };

test('an account can be used only once it is read', () => {
  const accounts = new BlockBalances(batchOf([]), APP.address);
  accounts.load({ amounts: packAmounts([0n]), stored: Uint8Array.of(0) });
  assert.equal(accounts.get(APP.hex), 0n);
  assert.throws(() => accounts.add(OWNER.hex, 5n), UNREAD);
  accounts.touch(OWNER.address);
  assert.throws(() => accounts.exists(OWNER.hex), UNREAD);
  accounts.load({ amounts: packAmounts([1_000_000n]), stored: Uint8Array.of(1) });
  accounts.add(OWNER.hex, 5n);
  assert.equal(accounts.get(OWNER.hex), 1_000_005n);
});

test('a pool is empty only if it was read', () => {
  const pools = new Balances(new Map(), new Set([toHex(POOL_DAO)]));
  assert.equal(pools.get(toHex(POOL_DAO)), 0n);
  assert.throws(() => pools.add(toHex(POOL_IBC_ESCROW), 1n), UNREAD);
});

test('a message whose reads were left out is an internal error, and not a result', () => {
  const chain = new ServiceChain().to(1n);
  const { view, block } = chain.execute({});
  const policy = { members: [OWNER.address], threshold: 1, votingBlocks: 100n, delayBlocks: 0n };
  const messages: Message[] = [
    relayStakeOf(ACTOR_SERVICER, OWNER, STAKE),
    serviceOf('0002', OWNER),
    { type: 'utility.MessageGroupCreate', signer: OWNER.address, policy, salt: 0 },
  ];
  for (const message of messages) {
    assert.deepEqual(chain.check(message), [0]);
    assert.throws(() => applyBlock(view, { ...block, transactions: [chain.signed(message)] }, chain.rules), UNREAD);
  }
  const { claims, reports, cards } = new RelayOverlay(view.relays!, chain.rules.relays!, block.height);
  for (const records of [claims, reports, cards]) assert.throws(() => records.get(SERVICERS[0].hex), UNREAD);
});
