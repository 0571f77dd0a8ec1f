import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeOf, featureOf, SHORT_SESSIONS, sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { createClientOf, withChannel } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import {
  ALICE,
  BOB,
  FUNDS,
  IbcChain,
  ibcGenesis,
  ibcOf,
  OWNER,
  RELAYER,
} from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { batchOf } from '#actors/pocket/utility/testing/ledger.ts';
import { blockLimits } from '#actors/pocket/utility/testing/mempool.ts';
import { paramsAt } from '#chain/activation/activation.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { exportGenesis } from '#chain/genesis/export-genesis.ts';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { hasFeature } from '#chain/governance/protocol-state.ts';
import { isIbcEnabled } from '#chain/ibc/ibc-feature.ts';
import { voucherDenom } from '#chain/ibc/packet.ts';
import { balanceKey } from '#chain/ibc/paths.ts';
import { packAmounts } from '#chain/state/balance-list.ts';
import { POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { Admission } from '../../mempool/admission.ts';
import { Mempool } from '../../mempool/mempool.ts';
import { groupOverlay } from '../overlays/group-view.ts';
import { UndoLog } from '../overlays/undo-log.ts';
import { IbcOverlay } from './overlay.ts';

const [a] = withChannel();
const WITHOUT_IBC = { features: [], params: { ...SHORT_SESSIONS, acl_owner: OWNER.hex } };
const VOUCHER = voucherDenom('transfer/channel-0/uatom');
const SEND = sendOf(ALICE, BOB.address, 60n);
const VOUCHER_SEND = { ...SEND, type: 'utility.MessageVoucherSend', denom: VOUCHER } as const;
const MESSAGES = [ibcOf([createClientOf(a.seen)]), a.transferOf(), VOUCHER_SEND];

const switchOf = (enabled: boolean, height: bigint) => featureOf('ibc', enabled, height, OWNER);

function assertOff(chain: IbcChain): void {
  for (const message of MESSAGES) assert.throws(() => chain.check(message), { code: 'TX_UNKNOWN_MESSAGE' });
}

/** Submits messages of accounts that hold 100 vouchers. Returns the mempool, and `ok` or the error code of each. */
function admit(chain: IbcChain, messages: Message[], balance = FUNDS) {
  const { rules, height } = chain;
  const mempool = new Mempool(
    { max_transactions: 50_000, max_bytes: 2_400_000, max_per_sender: 10_000 },
    rules.networkId,
  );
  const transactions = messages.map((one) => chain.signed(one));
  const admission = new Admission(batchOf(transactions, rules.networkId), 'gossip', mempool);
  admission.precheck(rules, height + 1n);
  const vouchers = new Map([[balanceKey(ALICE.hex, VOUCHER), 100n]]);
  const balances = packAmounts(messages.map(() => balance));
  const rest = { replayed: new Set<number>(), validators: new Map(), relays: null, daoBalance: 0n };
  admission.admit({ height, balances, vouchers, groups: groupOverlay(), ...rest }, rules);
  mempool.checkInvariants();
  const errors = new Map(admission.reply.refusals.map(({ index, message }) => [index, message.split(':')[0]]));
  return { mempool, codes: messages.map((_, index) => errors.get(index) ?? 'ok') };
}

test('the feature brings its messages, parameters and pool at its height, and keeps its state while it is off', () => {
  const chain = new IbcChain(ibcGenesis('a-1', WITHOUT_IBC));
  const toPool = { ...SEND, to: POOL_IBC_ESCROW };
  assert.deepEqual(chain.do(switchOf(true, 10n), toPool), ['ok', 'ok']);
  assertOff(chain.to(8n));
  chain.do();
  assert.deepEqual(
    [...chain.params.keys()].filter((name) => /ibc|transfer/.test(name)),
    ['feature.ibc'],
  );
  assert.deepEqual(
    [9n, 10n].map((height) => hasFeature(paramsAt(chain.params, height, { relaysFrom: null }), 'ibc')),
    [false, true],
  );

  const codes = chain.do(...MESSAGES, changeOf('ibc_fee_per_byte', 3, OWNER), switchOf(false, 20n));
  assert.deepEqual(codes, ['ok', 'IBC_UNKNOWN', 'INSUFFICIENT_FUNDS', 'ok', 'ok']);
  assert.throws(() => chain.do(toPool), { code: 'TX_RECIPIENT_POOL' });
  assertOff(chain.to(19n));
  chain.do(switchOf(true, 30n));
  assert.throws(() => chain.do(toPool), { code: 'TX_RECIPIENT_POOL' });
  chain.to(29n);

  const [twice, before] = [ibcOf([createClientOf(a.seen), createClientOf(a.seen)]), chain.balance(RELAYER)];
  chain.do(twice);
  assert.deepEqual(chain.created, ['07-tendermint-1', '07-tendermint-2']);
  assert.equal(before - chain.balance(RELAYER), 20_000n + 3n * BigInt(chain.blocks.at(-1)!.transactions[0]!.length));
});

test('a network with a long ID or small blocks cannot have IBC', () => {
  for (const unfit of [{ chain_id: 'n'.repeat(51) }, { max_block_bytes: 1_048_575 }]) {
    assert.throws(() => parseGenesis(ibcGenesis('n', unfit)), { code: 'GENESIS_INVALID', message: /IBC needs/ });
    const chain = new IbcChain(ibcGenesis('n', { ...WITHOUT_IBC, ...unfit }));
    assert.deepEqual(admit(chain, [switchOf(true, 10n)]).codes, ['FEATURE_INVALID']);
    // An earlier release admits and commits it.
    assert.deepEqual(chain.do(switchOf(true, 10n)), ['ok']);
    assertOff(chain.to(10n));
    assert.equal(isIbcEnabled(chain.params, parseGenesis(chain.genesis)), false);
  }
});

test('a genesis file has the IBC parameters only with the feature or its pool, which an export keeps', () => {
  assert.doesNotMatch(genesisJson(parseGenesis(ibcGenesis('n', WITHOUT_IBC))), /ibc|transfer/i);
  assert.throws(() => parseGenesis(ibcGenesis('n', { features: [] })), { message: /add "ibc" to "features"/ });
  const genesis = parseGenesis(a.chain.genesis);
  assert.deepEqual(parseGenesis(genesisJson(genesis)), genesis);
  for (const feature of ['on', 'off']) {
    const pools = [...genesis.pools, { address: POOL_IBC_ESCROW, amount: 7n }];
    const params = new Map(genesis.params).set('feature.ibc', feature);
    const state = { ...genesis, pools, params, timestamp_ms: 1n, actors: genesis.validators, claims: [] };
    const exported = exportGenesis(genesis, state, { networkId: 'a-2' });
    assert.equal(exported.pools.find(({ address }) => toHex(address) === toHex(POOL_IBC_ESCROW))!.amount, 7n);
    assert.equal(exported.params.get('ibc_recovery_address'), OWNER.hex);
    assert.equal(exported.params.has('feature.ibc'), feature === 'on');
    const unfit = exportGenesis({ ...genesis, maxBlockBytes: 100_000 }, state, { networkId: 'a-2' });
    assert.equal(unfit.params.has('feature.ibc'), false);
  }
});

test('IBC transactions above ibc_bytes_per_block make a block invalid, and wait in a part of the mempool', () => {
  const large = ibcOf([{ ...a.connectionConfirm(), proofAck: new Uint8Array(200_000) }]);
  const transactions = [large, large, large].map((message) => a.chain.signed(message));
  assert.throws(() => a.chain.execute({ transactions }), { code: 'BLOCK_TOO_LARGE' });
  assert.equal(a.chain.execute({ transactions: transactions.slice(1) }).result.receipts.length, 2);
  const { mempool, codes } = admit(a.chain, [large, large, a.transferOf(), large, large, SEND]);
  assert.deepEqual(codes, ['ok', 'ok', 'ok', 'ok', 'MEMPOOL_FULL', 'ok']);
  assert.deepEqual(
    mempool.candidates(blockLimits({ transactions: 10_000, bytes: 2_000_000, ibcBytes: 524_288 })),
    [0, 1, 2, 4],
  );
  mempool.drop(mempool.page(0, 1));
  mempool.checkRoom(batchOf([transactions[0]!], a.chain.rules.networkId), 0);
});

test('the mempool counts what pending transfers spend, in uPOKT and in vouchers', () => {
  const voucherTransfer = a.transferOf({ denom: VOUCHER, amount: 41n });
  const { mempool, codes } = admit(a.chain, [MESSAGES[2]!, voucherTransfer, { ...voucherTransfer, amount: 40n }]);
  assert.deepEqual(codes, ['ok', 'INSUFFICIENT_FUNDS', 'ok']);
  mempool.drop(mempool.page(0, 1));
  assert.equal(mempool.pendingVouchersOf(balanceKey(ALICE.hex, VOUCHER)), 40n);
  const transfer = a.transferOf({ amount: 30_000n });
  assert.deepEqual(admit(a.chain, [transfer, transfer, voucherTransfer], 60_000n).codes, [
    'ok',
    'INSUFFICIENT_FUNDS',
    'ok',
  ]);
});

test('a key that was not read is an internal error, never an absent value', () => {
  const clients = new Map([['07-tendermint-0', { heights: [], around: new Set([5n]) }]]);
  const store = new IbcOverlay({ ibc: new Map([['read', null]]), token: new Map(), clients }, new UndoLog());
  assert.equal(store.ibc.get('read'), null);
  assert.throws(() => store.ibc.get('unread'), { code: 'INTERNAL_ERROR' });
  assert.throws(() => store.heightsAround('07-tendermint-0', 6n), { code: 'INTERNAL_ERROR' });
});
