import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareBytes } from '#chain/encoding/hex.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import { groupAddress } from '#chain/state/groups/group.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { decodeTransaction, encodeTransaction } from '#chain/transactions/transaction.ts';
import { seededRandom } from '#runtime/random.ts';
import { estimateGrowth } from '#sdk/client/transactions/growth-estimate.ts';
import { doubleSign, type OptionalFields, stakeOf } from '../../testing/chain.ts';
import { sendOf, testKey } from '../../testing/fixtures.ts';
import { applyBlock, applyGenerally, attempt, batchOf } from '../../testing/ledger.ts';
import { claimOf } from '../../testing/relays.ts';
import { ServiceChain } from '../../testing/service-chain.ts';
import { APP, SERVICERS, STAKE, serviceOf } from '../../testing/service-network.ts';
import { accountPrice } from './max-fee.ts';
import { isAlwaysInvalid } from './result-codes.ts';

const FEE = 10_000n;
const MAX_FEE_EXCEEDED = 331;
const [SERVICER] = SERVICERS;

const addressOf = (n: number): Uint8Array =>
  new Uint8Array(20)
    .fill(7)
    .with(18, n >> 8)
    .with(19, n);
const sendTo = (to: Uint8Array) => sendOf(APP, to);

/** A chain whose state has this many bytes of room. Growth has a price once the room is less than the state. */
function chainWithRoom(bytes: number): ServiceChain {
  return new ServiceChain({ state_byte_price: '1', max_state_bytes: String(new ServiceChain().stateBytes + bytes) });
}

function blockOf(chain: ServiceChain, message: Message, fields: OptionalFields) {
  return { transactions: [chain.signed(message, fields)] };
}

test('before protocol version 4, either field makes a block invalid on both paths', () => {
  for (const protocol_version of [2, 3]) {
    const chain = new ServiceChain({}, { protocol_version });
    for (const message of [sendTo(APP.address), serviceOf('s001', APP)]) {
      for (const fields of [{ memo: 'x' }, { maxFee: 10n ** 12n }]) {
        const refusal = { code: 'TX_UNKNOWN_MESSAGE', message: /needs protocol version 4/ };
        assert.throws(() => chain.execute(blockOf(chain, message, fields)), refusal);
      }
    }
  }
});

test('a transfer that costs more than its maximum, with the account of its recipient, is in no block', () => {
  const chain = chainWithRoom(10_000);
  const price = accountPrice(chain.rules);
  assert.ok(price > 0n);
  for (const [to, cost] of [
    [addressOf(1), FEE + price],
    [SERVICER.address, FEE],
  ] as const) {
    assert.throws(() => chain.execute(blockOf(chain, sendTo(to), { maxFee: cost - 1n })), { code: 'MAX_FEE_EXCEEDED' });
    const before = chain.balance(APP);
    assert.equal(chain.next(blockOf(chain, sendTo(to), { maxFee: cost }))[0]!.code, 0);
    assert.equal(before - chain.balance(APP), cost + 1n);
  }
  assert.ok(!isAlwaysInvalid(MAX_FEE_EXCEEDED), 'a peer at another height may have had lower prices');
});

test('another message whose growth costs too much fails, pays its fee and changes nothing else', () => {
  const chain = chainWithRoom(10_000);
  const stake = stakeOf(testKey(100), STAKE, { output: APP, signer: APP });
  assert.throws(() => chain.execute(blockOf(chain, stake, { maxFee: FEE - 1n })), { code: 'MAX_FEE_EXCEEDED' });
  const before = chain.balance(APP);
  assert.equal(chain.next(blockOf(chain, stake, { maxFee: FEE + 1n }))[0]!.code, MAX_FEE_EXCEEDED);
  assert.deepEqual([before - chain.balance(APP), chain.validator(testKey(100))], [FEE, undefined]);
  assert.equal(chain.next(blockOf(chain, stake, { maxFee: 10n ** 9n }))[0]!.code, 0);
});

test('transactions that pay nothing for their size cannot be padded', () => {
  const chain = new ServiceChain().to(1n);
  const claim = claimOf(chain.served(SERVICER, [1n]), SERVICER);
  assert.throws(() => chain.sign(claim, SERVICER, 5n, { memo: 'x' }), { code: 'TX_MEMO_INVALID' });
  const evidence = decodeTransaction(doubleSign(APP, 1n, 8n));
  for (const fields of [{ memo: 'x' }, { maxFee: 1n }]) {
    assert.throws(() => encodeTransaction({ ...evidence, ...fields }), { code: 'TX_EVIDENCE_INVALID' });
  }
});

test('transfers with either field stay on the fast path, which equals the general ledger at every price', () => {
  const chain = chainWithRoom(50_000);
  const random = seededRandom(3n);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random.fraction() * items.length)]!;

  const seen = new Set<string>();
  for (let blocks = 0; blocks < 120; blocks++) {
    const cost = FEE + accountPrice(chain.rules);
    const transactions = Array.from({ length: 6 }, () => {
      const memo = pick([undefined, '7', 'größer 🦘', 'x'.repeat(128), 'é'.repeat(128)]);
      const isLow = random.fraction() < 0.05;
      const maxFee = pick(isLow ? [FEE - 1n, cost - 1n] : [undefined, cost, 2n ** 53n + 1n, 2n ** 64n - 1n]);
      const to = addressOf(Math.floor(random.fraction() * 2_000));
      return chain.signed(sendTo(pick([to, to, SERVICER.address])), {
        ...(memo && { memo }),
        ...(maxFee && { maxFee }),
      });
    });
    assert.deepEqual(batchOf(transactions).others, []);
    const { block, view } = chain.execute({});
    const fast = attempt(() => applyBlock(view, { ...block, transactions }, chain.rules));
    assert.deepEqual(
      fast,
      attempt(() => applyGenerally(view, { ...block, transactions }, chain.rules)),
    );
    const outcomes = typeof fast === 'string' ? [fast.split(':')[0]] : fast.receipts.map(({ code }) => code);
    for (const outcome of outcomes) seen.add(`${cost === FEE ? 'free' : 'priced'} ${outcome}`);
    if (typeof fast !== 'string') chain.next({ transactions });
  }
  const expected = ['free 0', 'free MAX_FEE_EXCEEDED', 'priced 0', 'priced 420', 'priced MAX_FEE_EXCEEDED'];
  assert.deepEqual([...seen].sort(), expected);
});

test("the client's estimate covers the growth of the largest messages", () => {
  const many = <T>(length: number, make: (n: number) => T): T[] => Array.from({ length }, (_, n) => make(n));
  const members = [APP.address, ...many(19, addressOf)].sort(compareBytes);
  const policy = { members, threshold: 2, delayBlocks: 0n, votingBlocks: 100n };
  const chains = many(15, (n) => String(1_000 + n));
  const servicer = { actorType: ACTOR_SERVICER, chains };
  const group = groupAddress(APP.address, policy, 0);
  const messages = [
    sendTo(addressOf(500)),
    { ...stakeOf(testKey(100), STAKE, { output: APP, signer: APP }), ...servicer },
    { ...serviceOf('s001', APP), methods: many(64, (n) => ({ name: `m${100 + n}`, units: 1n })) },
    { type: 'utility.MessageDelegate', application: APP.address, gateway: addressOf(1), signer: APP.address },
    {
      type: 'utility.MessageRevenueShare',
      servicer: SERVICER.address,
      signer: SERVICER.address,
      shares: many(8, (n) => ({ address: addressOf(n), basisPoints: 1 })),
    },
    { type: 'utility.MessageGroupCreate', policy, salt: 0, signer: APP.address },
    { type: 'utility.MessageGroupPropose', message: { ...sendTo(addressOf(1)), from: group }, signer: APP.address },
  ] as Message[];
  const chain = new ServiceChain();
  // The first fees create the proposer's account.
  chain.do(sendTo(APP.address));
  for (const message of messages) {
    const before = chain.stateBytes;
    assert.deepEqual(chain.do(message), [0], message.type);
    const growth = chain.stateBytes - before;
    assert.ok(growth > 0 && growth <= estimateGrowth(message), `${message.type} adds ${growth} bytes`);
  }
});
