import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { until } from '#test/support/command.ts';
import { accountPrice } from './core/ledger/max-fee.ts';
import { testDatabase } from './testing/database.ts';
import { changeOf, genesisText, send, sendOf, signMessage, testKeys } from './testing/fixtures.ts';
import { batchMessageOf } from './testing/holders.ts';
import { selectTransactions } from './testing/ledger.ts';
import { blockLimits } from './testing/mempool.ts';
import { MessageChain } from './testing/service-chain.ts';

const FEE = 10_000n;
const [VALIDATOR, OWNER, ALICE, NEW, OTHER] = testKeys(1, 2, 3, 4, 5);
/** A transfer of the second is too large for the fast path. */
const BALANCES = [10n ** 9n, 10n ** 18n];

/** The state is above half of its limit. */
function genesisWith(balance: bigint, version = LATEST_VERSION): string {
  const params = { acl_owner: OWNER.hex, max_state_bytes: '7000' };
  return genesisText(
    [VALIDATOR],
    [
      [OWNER, 10n ** 9n],
      [ALICE, balance],
    ],
    { protocol_version: version, params },
  );
}

const PRICE = accountPrice(new MessageChain(genesisWith(1n)).rules);
const database = await testDatabase();

test('a proposer takes exactly the transfers that succeed, although a block may contain the others', async () => {
  const transfer = fc.record({
    to: fc.constantFrom(OWNER, NEW, OTHER),
    spare: fc.constantFrom(0n, PRICE - 1n, PRICE, PRICE + 1n),
  });
  const pairs = fc.tuple(transfer, transfer);
  const property = fc.property(
    fc.constantFrom(4, LATEST_VERSION),
    fc.constantFrom(...BALANCES),
    pairs,
    (version, balance, pair) => {
      const chain = new MessageChain(genesisWith(balance, version));
      const transactions = pair.map(({ to, spare }) =>
        chain.signed(sendOf(ALICE, to.address, balance / 2n - FEE - spare)),
      );
      const { block, view, result } = chain.execute({ transactions });
      const succeeded = transactions.filter((_, index) => result.receipts[index]!.code === 0);
      assert.deepEqual(selectTransactions(view, transactions, chain.rules, block, blockLimits()), succeeded);
    },
  );
  assert.ok(PRICE > 0n);
  await fc.assert(property, { numRuns: 40 });
});

test('a proposer takes exactly the batches whose balance and maximum fee cover their new accounts', async () => {
  const chain = new MessageChain(genesisWith(BALANCES[0]!));
  const allowance = fc.constantFrom(0n, PRICE - 1n, PRICE, 2n * PRICE - 1n, 2n * PRICE);
  const recipient = fc.constantFrom(OWNER, NEW, OTHER);
  const property = fc.property(recipient, recipient, allowance, allowance, (first, second, spare, allowed) => {
    const rest = chain.balance(ALICE) - 2n * FEE - spare - 1n;
    const batch = batchMessageOf(ALICE, [sendOf(ALICE, first.address), sendOf(ALICE, second.address, rest)]);
    const transactions = [chain.signed(batch, { maxFee: 2n * FEE + allowed })];
    const { block, view, result } = chain.execute({ transactions });
    const chosen = selectTransactions(view, transactions, chain.rules, block, blockLimits());
    assert.equal(chosen.length === 1, result.receipts[0]!.code === 0);
  });
  await fc.assert(property, { numRuns: 60 });
});

for (const balance of BALANCES) {
  test(`a new account counts towards what a sender of ${balance} uPOKT needs and has pending`, async () => {
    const node = await database.startLedger(`admission_${balance}`, genesisWith(balance));
    const most = balance - FEE - PRICE;
    const transfers = [
      send(ALICE, NEW.address, most + 1n, 'a'),
      send(ALICE, NEW.address, most, 'b'),
      send(ALICE, OWNER.address, 1n, 'c'),
    ];
    const results = await node.trySubmit(...transfers);
    assert.deepEqual(
      results.map(({ code }) => code),
      [41, 0, 41],
    );
    assert.match(
      results[0]!.message,
      new RegExp(`need ${balance + 1n}, including ${PRICE} for the recipient's new account`),
    );
    assert.deepEqual(await node.decide(), [transfers[1]]);
  });
}

test('a pending transfer waits at no cost while its new account is too expensive', async () => {
  const balance = BALANCES[0]!;
  const proposer = await database.startLedger('proposer', genesisWith(balance));
  const node = await database.startLedger('follower', genesisWith(balance));
  const transfer = send(ALICE, NEW.address, balance - FEE - PRICE, 'a');
  await node.trySubmit(transfer);
  const setPrice = async (price: number, isExpected: (pending: bigint) => boolean): Promise<void> => {
    await proposer.trySubmit(signMessage(changeOf('state_byte_price', price, OWNER), OWNER));
    await proposer.decide(node);
    await until('the new cost', async () => {
      const [refusal] = await node.trySubmit(send(ALICE, OWNER.address, balance - FEE, 'probe'));
      return isExpected(BigInt(/need (\d+)/.exec(refusal!.message)![1]!) - balance);
    });
  };
  await setPrice(80, (pending) => pending > balance);
  assert.deepEqual(await node.decide(proposer), []);
  await setPrice(0, (pending) => pending === balance - PRICE);
  assert.deepEqual(await node.decide(proposer), [transfer]);
});

test('a submission does not wait until the whole mempool has the new price', async () => {
  const proposer = await database.startLedger('governing', genesisWith(BALANCES[1]!));
  const node = await database.startLedger('crowded', genesisWith(BALANCES[1]!));
  for (const amount of [1n, 2n, 3n]) {
    await node.trySubmit(
      ...Array.from({ length: 1_000 }, (_, n) => send(ALICE, NEW.address, amount, `${n}`, { maxFee: FEE + PRICE })),
    );
  }
  await proposer.trySubmit(signMessage(changeOf('state_byte_price', 80, OWNER), OWNER));
  await proposer.decide(node);
  // A refusal is answered without waiting for the disk.
  await node.trySubmit(send(NEW, ALICE.address, 1n, 'unfunded'));
  assert.ok((await node.pending()) > 0);
  await until('the drop of all', async () => (await node.pending()) === 0);
});
