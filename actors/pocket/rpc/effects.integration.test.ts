import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  batchMessageOf,
  delegateOf,
  holderGenesis,
  POKT,
  profileOf,
  redelegateOf,
  undelegateOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { pruneAll } from '#test/support/real-ledger.ts';
import { signedBy, startLedgerApi } from './testing/ledger-api.ts';
import { refused } from './testing/node.ts';

const DAY_MS = 86_400_000;
/** The first validator proposes every block, so its delegations grow with each fee. */
const GENESIS = holderGenesis({ proposer_percentage_of_fees: '90', validator_max_evidence_age_in_blocks: '4' });

const api = await startLedgerApi(GENESIS);
const { node, post } = api;
after(api.stop);

let tip = 0;
/** Commits one block, and returns its transactions. @param timeMs by default just after the last block */
async function commit(all: Message[], timeMs?: number) {
  tip++;
  const keyOf = (message: Message) => [A, B, ALICE, BOB].find(({ hex }) => hex === toHex(signerOf(message)!))!;
  const signed = all.map((message, nonce) => signedBy(keyOf(message), message, tip, String(nonce)));
  await api.ledger.advance(signed, [], timeMs === undefined ? undefined : BigInt(timeMs));
  return (await post('query/block_txs', { with_effects: true, sort: 'asc' })).transactions;
}

const worthOf = async (delegator: { hex: string }, validator: { hex: string }) =>
  BigInt(
    (await post('query/delegations', { delegator: delegator.hex, validator: validator.hex })).delegations[0].value,
  );
const alone = (one: { tx: { hash: string } }) => post('query/tx', { hash: one.tx.hash, with_effects: true });
const taken = ({ effects }: { effects: { unbondings: Record<string, unknown>[] } }) =>
  effects.unbondings.map(({ message, amount, redelegated }) => [message, amount, redelegated]);

test('effects say what undelegations and redelegations took, also if they share a block', async () => {
  await commit([profileOf(A), profileOf(B)]);
  await commit([delegateOf(ALICE, A, 3_000n * POKT), delegateOf(BOB, A, 1_000n * POKT)]);
  const worth = await worthOf(BOB, A);
  assert.ok(worth > 1_000n * POKT, 'it has earned rewards');
  const [moved] = await commit([redelegateOf(BOB, A, B)]);
  const arrived = await worthOf(BOB, B);
  assert.deepEqual(taken(moved), [[0, String(worth - arrived), String(arrived)]]);

  const block = await commit([
    undelegateOf(ALICE, A, 7n * POKT),
    undelegateOf(ALICE, A, 9_000n * POKT),
    batchMessageOf(ALICE, [sendOf(ALICE, BOB.address), redelegateOf(ALICE, A, B, 2_000n * POKT)]),
    undelegateOf(ALICE, A),
    undelegateOf(BOB, B, 100n * POKT),
    redelegateOf(BOB, B, A),
  ]);
  const { entries } = (await post('query/delegations', { delegator: ALICE.hex, validator: A.hex })).delegations[0];
  assert.deepEqual(block.slice(0, 4).map(taken), [
    [[0, '7000000', undefined]],
    [],
    [[1, '100000000', '1900000000']],
    [[0, entries[2].amount, undefined]],
  ]);
  assert.equal(block[3].effects.unbondings[0].release_height, entries[2].release_height);
  assert.equal(block[5].effects.unbondings[0].redelegated, undefined, 'the state before the block does not tell');
  for (const one of block) assert.deepEqual(await alone(one), one);
});

test("effects have a transaction's rows of the balance changes, on every route", async () => {
  while (tip < 14) await commit([]);
  const block = await commit([
    withdrawOf(ALICE, A, BOB),
    sendOf(ALICE, BOB.address),
    withdrawOf(ALICE, B),
    undelegateOf(ALICE, B),
  ]);
  const { changes } = await post('query/balance_changes', { height: tip, sort: 'asc' });
  for (const { tx, effects } of block) {
    const own = changes
      .filter(({ hash }: { hash: string }) => hash === tx.hash)
      .map(({ address, amount, reason, counterparty, detail, burned }: Record<string, string>) => {
        return { address, amount, reason, counterparty, detail, burned };
      });
    assert.deepEqual(effects.balance_changes, own);
  }
  assert.deepEqual(
    block.map(({ effects }: { effects: { balance_changes: { reason: string }[] } }) =>
      effects.balance_changes.map(({ reason }) => reason).join(),
    ),
    ['fee,undelegation', 'fee,transfer,transfer', 'fee', 'fee'],
  );
  const latest = { per_page: 4, with_effects: true };
  assert.deepEqual((await post('query/txs', latest)).txs.toReversed(), block);
  assert.deepEqual((await post('query/account_txs', { ...latest, address: ALICE.hex })).txs.toReversed(), block);
  assert.equal((await post('query/tx', { hash: block[0].tx.hash })).effects, undefined);
  for (const route of ['txs', 'block_txs'])
    refused(await node.post(`/v1/query/${route}`, { per_page: 101, with_effects: true }), 400, 'INVALID_REQUEST');
});

test('the first block of a pruned node has its effects', async () => {
  const blocks = [];
  for (let n = 0; n < 28; n++) {
    const [delegator, validator] = [n % 2 ? A : B, n % 4 < 2 ? A : B];
    const both = [delegateOf(delegator, validator, 10n * POKT), undelegateOf(delegator, validator)];
    blocks.push(...(await commit([batchMessageOf(delegator, both)])));
  }
  let first = 0n;
  await api.restart(0n, async () => {
    first = await pruneAll(api.databaseUrl, 'potoroo', GENESIS);
  });
  const oldest = blocks.find(({ height }) => BigInt(height) === first);
  assert.equal(oldest?.effects.unbondings.length, 1, `block ${first}`);
  assert.deepEqual(await alone(oldest), oldest);
});

interface Row {
  reason?: string;
  height: number;
  timestamp_ms: number;
  amount: string;
  count?: number;
  balance?: string;
}

async function readAll(request: object): Promise<{ changes: Row[]; days: Row[] }> {
  const all = { changes: [] as Row[], days: [] as Row[] };
  for (let cursor: string | undefined, isFirst = true; isFirst || cursor; isFirst = false) {
    const page = await post('query/balance_changes', { ...request, cursor });
    all.changes.push(...page.changes);
    all.days.push(...(page.reward_days ?? []));
    cursor = page.next_cursor;
  }
  return all;
}

function byDay(rows: Row[]): Map<number, [number, bigint]> {
  const days = new Map<number, [number, bigint]>();
  for (const { timestamp_ms, amount, count = 1 } of rows) {
    const day = Math.floor(timestamp_ms / DAY_MS);
    const [n, sum] = days.get(day) ?? [0, 0n];
    days.set(day, [n + count, sum + BigInt(amount)]);
  }
  return days;
}

test('folded pages count each reward once, on its day, and keep all other changes', async () => {
  const from_height = tip + 1;
  const { timestamp_ms } = (await post('query/txs', { per_page: 1 })).txs[0];
  for (let n = 1; n <= 9; n++)
    await commit([sendOf(ALICE, (n % 4 === 0 ? A : BOB).address)], timestamp_ms + (n * DAY_MS) / 2.5);
  for (const address of [A.hex, undefined]) {
    for (const sort of ['asc', 'desc']) {
      const { changes } = await readAll({ address, sort, from_height });
      const rewards = changes.filter(({ reason }) => reason === 'block_reward');
      assert.ok(byDay(rewards).size >= 4);
      for (const per_page of [1, 2, 100]) {
        const folded = await readAll({ address, sort, from_height, per_page, fold_rewards: true });
        assert.deepEqual(
          folded.changes,
          changes.filter((one) => !rewards.includes(one)),
        );
        assert.deepEqual(byDay(folded.days), byDay(rewards));
      }
    }
  }
  const { changes, days } = await readAll({ address: A.hex, from_height, fold_rewards: true, with_balances: true });
  for (const { height, balance } of [...changes, ...days])
    assert.equal(balance, String((await post('query/balance', { address: A.hex, height })).balance));
  for (const filter of [{ direction: 'out' }, { type: 'MessageSend' }, { reason: 'block_reward' }]) {
    const request = { from_height, ...filter };
    assert.deepEqual(await readAll({ ...request, fold_rewards: true }), await readAll(request));
  }
  refused(await node.post('/v1/query/balance_changes', { with_balances: true }), 400, 'INVALID_REQUEST');
});

test('a folded page passes a bounded number of rewards, and the next continues their day', async (t) => {
  const sql = connect(api.databaseUrl);
  t.after(() => sql.end());
  await sql`insert into balance_change (height, timestamp_ms, index, ordinal, address, reason, amount, counterparty, detail, burned)
    select ${tip}, 0, -1, 100 + n, ${B.hex}, 'block_reward', 2, '', '', 0 from generate_series(1, 25000) n`;
  for (const sort of ['asc', 'desc']) {
    const { days } = await readAll({ address: B.hex, height: tip, sort, fold_rewards: true });
    assert.deepEqual(
      days.map(({ count, amount }) => [count, amount]),
      [
        [20_000, '40000'],
        [5_000, '10000'],
      ],
    );
  }
});
