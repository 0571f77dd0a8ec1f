import assert from 'node:assert/strict';
import { test } from 'node:test';
import { activeValidators, isQuorumOf, validatorSet } from '#chain/consensus/validators.ts';
import { voteWeightInForce } from '#chain/consensus/voting-rules.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { until } from '#test/support/command.ts';
import { prepareTransaction } from './core/ledger/prepared-transaction.ts';
import { actorMessageOf, doubleSign, editOf, stakeOf } from './testing/chain.ts';
import { testDatabase } from './testing/database.ts';
import { changeOf, sendOf, signMessage, stakedEntry, type TestKey, testKeys } from './testing/fixtures.ts';
import { policyOf, propose, TestGroup } from './testing/groups.ts';
import {
  batchMessageOf,
  delegateOf,
  HolderChain,
  holderGenesis,
  POKT,
  REFERENDUM,
  redelegateOf,
  submitOf,
  undelegateOf,
} from './testing/holders.ts';
import { selectTransactions } from './testing/ledger.ts';
import { blockLimits } from './testing/mempool.ts';

const KEYS = testKeys(1, 2, 3, 4, 5, 6, 7);
const [FIRST, SECOND, THIRD, OFFLINE, OWNER, HOLDER, NEWCOMER] = KEYS;
const VALIDATORS = [FIRST, SECOND, THIRD, OFFLINE];
const FUND = new TestGroup(HOLDER, policyOf([HOLDER], 1));
/** Each validator stakes 20 of these. */
const UNIT = 1_000n * POKT;
const PARAMS = { validator_minimum_pause_blocks: '0' };
const NETWORK = {
  validators: VALIDATORS.map((key) => ({
    ...stakedEntry(key, 20n * UNIT),
    chains: [],
    profile: { name: 'Test', commission: 0 },
  })),
  accounts: [...KEYS, FUND].map(({ hex }) => ({ address: hex, amount: String(1_000n * UNIT) })),
  groups: [FUND.entry],
  tx_window_blocks: 1_000,
};
const database = await testDatabase();

function chainWithMisses(blocks: number, vote_weight = 'stake'): HolderChain {
  const chain = new HolderChain(PARAMS, { ...NETWORK, vote_weight });
  for (let block = 0; block <= blocks; block++) chain.next({ absent: [OFFLINE] });
  return chain;
}

/** Commits what an honest proposer takes, and tells for each message whether it did. */
function offer(chain: HolderChain, messages: Message[], absent: TestKey[] = [OFFLINE]): boolean[] {
  const offered = messages.map((message) => chain.signed(message));
  const { block, view } = chain.execute({ transactions: offered, absent });
  const transactions = selectTransactions(view, offered, chain.rules, block, blockLimits({ transactions: 1_000 }));
  chain.next({ transactions, absent });
  return offered.map((one) => transactions.includes(one));
}

test("no sequence of an honest proposer's blocks takes the quorum", async () => {
  const validator = fc.constantFrom(...VALIDATORS, OFFLINE);
  const running = fc.constantFrom(FIRST, SECOND, THIRD);
  const amount = fc.constantFrom(4n, 6n, 10n, 30n).map((units) => units * UNIT);
  const moveBy = (holder: TestKey | TestGroup) =>
    fc.oneof(
      fc.tuple(validator, amount).map((terms) => delegateOf(holder, ...terms)),
      validator.map((from) => undelegateOf(holder, from)),
      running.map((from) => redelegateOf(holder, from, OFFLINE)),
    );
  const message: fc.Arbitrary<Message> = fc.oneof(
    moveBy(HOLDER),
    fc.tuple(moveBy(HOLDER), moveBy(HOLDER)).map((moves) => batchMessageOf(HOLDER, moves)),
    fc.tuple(moveBy(FUND), moveBy(FUND)).map((moves) => propose(HOLDER, batchMessageOf(FUND, moves))),
    fc.tuple(fc.constantFrom('Pause', 'Unpause', 'Unstake'), running).map((terms) => actorMessageOf(...terms)),
    fc.tuple(validator, amount).map(([key, added]) => editOf(key, 20n * UNIT + added)),
    amount.map((stake) => stakeOf(NEWCOMER, stake)),
    fc.constantFrom('stake', 'validator').map((weight) => changeOf('vote_weight', weight, OWNER)),
  );
  const blocks = fc.array(fc.array(message, { maxLength: 4 }), { minLength: 8, maxLength: 8 });
  const property = fc.property(fc.constantFrom('stake', 'validator'), blocks, (weight, offers) => {
    const chain = chainWithMisses(3, weight);
    for (const messages of [...offers, [], []]) {
      offer(chain, messages);
      const { validators, epoch } = chain.view;
      const set = activeValidators(validators.values(), voteWeightInForce(chain.params, 'stake'), 9, epoch!.delegated);
      assert.ok(isQuorumOf(validatorSet(set), [FIRST, SECOND, THIRD, NEWCOMER]), `halt at height ${chain.height}`);
    }
  });
  await fc.assert(property, { numRuns: 30 * Number(process.env.RUNS ?? 1) });
});

test('a late validator delays a pause only until it is in a certificate again', () => {
  const pause = [actorMessageOf('Pause', FIRST)];
  assert.deepEqual(offer(chainWithMisses(1), pause), [true]);
  const chain = chainWithMisses(6);
  assert.deepEqual([offer(chain, pause), offer(chain, pause, [])], [[false], [true]]);
});

test('when the quorum is already due to go, whatever helps is taken, even if it is not enough', () => {
  const chain = chainWithMisses(4);
  chain.next({ transactions: [chain.signed(delegateOf(HOLDER, OFFLINE, 50n * UNIT))], absent: [OFFLINE] });
  const helping = [
    undelegateOf(HOLDER, OFFLINE, UNIT),
    redelegateOf(HOLDER, OFFLINE, FIRST, UNIT),
    delegateOf(HOLDER, FIRST, UNIT),
    editOf(OFFLINE, 20n * UNIT),
    stakeOf(NEWCOMER, UNIT),
    actorMessageOf('Pause', OFFLINE),
  ];
  assert.deepEqual(offer(chain, [delegateOf(HOLDER, OFFLINE, UNIT), ...helping]), [false, ...helping.map(() => true)]);
});

test('a change of the vote weight counts the delegations that are not yet in force, in either order', () => {
  const pair = [delegateOf(HOLDER, OFFLINE, 10n * UNIT), changeOf('vote_weight', 'stake', OWNER)];
  for (const messages of [pair, pair.toReversed()])
    assert.deepEqual(offer(chainWithMisses(4, 'validator'), messages), [true, false]);
});

test('what depends on a held message waits with it, and a sender has at most eight tried', () => {
  const [pause, unpause] = [actorMessageOf('Pause', FIRST), actorMessageOf('Unpause', FIRST)];
  const raise = editOf(FIRST, 21n * UNIT);
  assert.deepEqual(offer(chainWithMisses(4), [pause, unpause, raise]), [false, false, true]);
  assert.equal(offer(chainWithMisses(4), [...Array(8).fill(pause), raise]).at(-1), false);
});

test('evidence is never held', () => {
  const chain = chainWithMisses(4);
  const transactions = [prepareTransaction(doubleSign(FIRST, 3n, 8n))];
  const { block, view } = chain.execute({ transactions, absent: [OFFLINE] });
  assert.deepEqual(selectTransactions(view, transactions, chain.rules, block, blockLimits()), transactions);
});

let nonce = 0;
function signed(message: Message): Uint8Array {
  const key = KEYS.find(({ address }) => equalBytes(address, signerOf(message)!))!;
  return signMessage(message, key, { nonce: String(nonce++), validUntilHeight: 500n });
}

test('a node refuses what would halt the chain or lose funds, and keeps what it has accepted', async (t) => {
  const node = await database.startLedger('quorum', holderGenesis(PARAMS, NETWORK));
  const verdicts = async (...messages: Message[]) =>
    (await node.trySubmit(...messages.map(signed))).map(({ message }) => message.split(':')[0] || 'ok');
  const lost = sendOf(HOLDER, REFERENDUM.address);
  const grant = {
    type: 'utility.MessageDaoTreasury',
    action: 'send',
    to: lost.to,
    amount: 1n,
    signer: lost.to,
  } as const;
  const losing = [
    lost,
    batchMessageOf(HOLDER, [lost, lost]),
    { ...stakeOf(NEWCOMER, UNIT), output: lost.to },
    submitOf(HOLDER, [grant]),
  ];
  assert.deepEqual(new Set(await verdicts(...losing)), new Set(['TX_RECIPIENT_REFERENDUM']));

  node.absent = [OFFLINE];
  for (let height = 1; height <= 30; height++) await node.decide();
  assert.deepEqual(await verdicts(actorMessageOf('Pause', FIRST)), ['ok'], 'it may only be late');
  const transactions = joinByteList([signed(actorMessageOf('Pause', SECOND))]);
  await node.receive('transactions', { transactions, peerId: 'peer', isForwarded: true });
  await until('the gossip is admitted', async () => (await node.pending()) === 2);
  assert.deepEqual([await node.decide(), await node.decide()], [[], []]);
  await until('only the gossip is dropped', async () => (await node.pending()) === 1);

  const half = delegateOf(HOLDER, OFFLINE, 5n * UNIT);
  const halting = [
    delegateOf(HOLDER, OFFLINE, 10n * UNIT),
    batchMessageOf(HOLDER, [half, half]),
    propose(HOLDER, delegateOf(FUND, OFFLINE, 10n * UNIT)),
    editOf(OFFLINE, 30n * UNIT),
    actorMessageOf('Unstake', THIRD),
  ];
  assert.deepEqual(new Set(await verdicts(...halting)), new Set(['QUORUM_AT_RISK']));
  const ask = t.mock.method(node.peer, 'ask');
  assert.deepEqual(await verdicts(delegateOf(HOLDER, OFFLINE, POKT)), ['ok']);
  assert.deepEqual(
    ask.mock.calls.map((call) => call.arguments[0]),
    ['read'],
    'a small delegation needs no more reads',
  );
  assert.deepEqual(await verdicts(half, half), ['ok', 'ok']);
  assert.equal((await node.decide()).length, 2);

  node.absent = [];
  assert.deepEqual([(await node.decide()).length, (await node.decide()).length], [0, 2]);
});
