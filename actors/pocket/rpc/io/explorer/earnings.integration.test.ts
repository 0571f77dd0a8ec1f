import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { doubleSign, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { NETWORK, sendOf, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  delegateOf,
  holderGenesis,
  OWNER,
  POKT,
  profileOf,
  redelegateOf,
  submitOf,
  undelegateOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { REWARD_CHANGES, type ValidatorPerformance } from '#api/routes/holders/explorer.ts';
import { MAX_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { HEADER_BYTES, HEADER_BYTES_PER_VALIDATOR } from '#chain/genesis/genesis.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { pruneAll } from '#test/support/real-ledger.ts';
import { signedBy, startLedgerApi } from '../../testing/ledger-api.ts';
import { healthyPeers, refused, startNode, type TestNode } from '../../testing/node.ts';

/** The expected figures follow from the rules for rewards and slashes. They use neither shares nor stored history. */

const BLOCK_MS = 12 * 3_600_000;
const BLOCKS_PER_YEAR = 730;
/** In POKT. Only a transfer has a fee, and all of it goes to the proposer, which is A. */
const [FEE, STAKE, FUNDS] = [100, 15_000, 1_000_000];
const PARAMS = {
  proposer_percentage_of_fees: '100',
  message_send_fee: String(FEE * 1e6),
  message_stake_delegation_fee: '0',
  message_referendum_fee: '0',
  validator_max_evidence_age_in_blocks: '4',
};
const GENESIS = holderGenesis(PARAMS);

const api = await startLedgerApi(GENESIS);
const sql = connect(api.databaseUrl);
after(async () => {
  await sql.end();
  await api.stop();
});
const startMs = (await api.ledger.persistence.ask.tip({})).timestamp_ms;

/** In POKT: what is delegated to A, and the gains so far. `growth` is that of a delegation in one block. */
const model = { alice: 0, bob: 0, commission: 0.1, aliceGain: 0, proposerGain: 0, growth: 0 };
/** The model after each block. */
const history = [{ ...model }];
const signed = (key: TestKey, message: Message) => signedBy(key, message, history.length, message.type.slice(-12));

/** Commits a block with a fee, which is divided after its transactions. */
async function commit(transactions: Uint8Array[] = [], absent: TestKey[] = []): Promise<void> {
  const paying = signed(OWNER, sendOf(OWNER, OWNER.address, 1n));
  await api.ledger.advance([...transactions, paying], absent, startMs + BigInt(history.length * BLOCK_MS));
  model.growth = (FEE * (1 - model.commission)) / (STAKE + model.alice + model.bob);
  model.aliceGain += model.alice * model.growth;
  model.proposerGain += FEE - (model.alice + model.bob) * model.growth;
  model.alice *= 1 + model.growth;
  model.bob *= 1 + model.growth;
  history.push({ ...model });
}

async function advanceTo(height: number): Promise<void> {
  while (history.length <= height) await commit();
}

/** The ledger rounds to a uPOKT in each block. */
function assertPokt(upokt: string, pokt: number): void {
  assert.ok(Math.abs(Number(upokt) - pokt * 1e6) <= 2 * history.length, `${upokt} uPOKT, not ${pokt} POKT`);
}

function assertYield({ annual_yield, yield_duration_ms }: ValidatorPerformance, blocks: typeof history): void {
  const expected = (blocks.reduce((sum, { growth }) => sum + growth, 0) / blocks.length) * BLOCKS_PER_YEAR;
  assert.equal(yield_duration_ms, blocks.length * BLOCK_MS);
  assert.ok(Math.abs(annual_yield! / expected - 1) < 1e-6, `${annual_yield}, not ${expected}`);
}

/** Uses a new API, which has nothing cached. */
async function withNode<T>(schema: string, read: (node: TestNode) => Promise<T>): Promise<T> {
  const node = await startNode(healthyPeers(), {}, { url: api.databaseUrlOf(schema), schema }, '', NETWORK);
  return read(node).finally(() => node.behaviour.stop());
}

const performanceOf = (schema = 'potoroo') =>
  withNode(schema, async (node) => (await node.get('/v1/query/validator_performance')).body);
const holdingOf = ({ hex }: TestKey, height?: number) => api.post('query/holding', { address: hex, height });

test('a chain without blocks has holdings, and no performance yet', async () => {
  assertPokt((await holdingOf(A)).total, FUNDS + STAKE);
  const { duration_ms, validators } = await performanceOf();
  assert.deepEqual([duration_ms, validators[0].uptime, validators[0].annual_yield], [0, null, null]);
});

test('rewards are right at every height, through commission, redelegation, a slash and withdrawals', async () => {
  await commit([signed(A, profileOf(A, 1_000)), signed(B, profileOf(B))]);
  model.alice += 5_000;
  await commit([signed(ALICE, delegateOf(ALICE, A, 5_000n * POKT))]);
  model.bob += 9_000;
  await commit([signed(BOB, delegateOf(BOB, A, 9_000n * POKT))], [B]);
  // 100 POKT stay behind and unbond.
  model.alice -= 2_000;
  await commit([signed(ALICE, redelegateOf(ALICE, A, B, 2_000n * POKT))], [B]);
  model.commission = 0.02;
  await commit([signed(A, profileOf(A, 200)), signed(ALICE, submitOf(ALICE))]);
  await commit([signed(ALICE, undelegateOf(ALICE, B, 400n * POKT))]);
  await advanceTo(8);
  model.aliceGain -= 0.05 * 1_900;
  await commit([doubleSign(B, 8n, 4n)]);

  const holding = await holdingOf(ALICE);
  const total = FUNDS + model.aliceGain;
  const parts = {
    total,
    balance: FUNDS - 5_001,
    delegated: model.alice + 1_425,
    unbonding: 480,
    staked: 0,
    deposits: 1,
  };
  for (const [name, pokt] of Object.entries(parts)) assertPokt(holding[name], pokt);
  assertPokt((await holdingOf(B)).staked, 0.95 * STAKE);

  const [ofA, ofB] = (await performanceOf()).validators;
  assertYield(ofA, history.slice(3));
  // Of eight blocks, B missed two and was paused in one.
  assert.deepEqual([ofA.uptime, ofA.slashes, ofB.uptime, ofB.slashes, ofB.annual_yield], [1, 0, 5 / 8, 1, 0]);
  assert.deepEqual(
    [ofA.last_pause, ofB.last_pause],
    [undefined, { height: 9, end_height: null, offence: 'double_sign' }],
  );

  await advanceTo(18);
  await commit([signed(ALICE, withdrawOf(ALICE, A)), signed(BOB, withdrawOf(ALICE, B, BOB))]);
  assert.equal((await holdingOf(ALICE)).unbonding, '0');
  for (let height = 1; height < history.length; height++) {
    assertPokt((await holdingOf(ALICE, height)).delegation_rewards.amount, history[height]!.aliceGain);
    assertPokt((await holdingOf(A, height)).proposer_rewards.amount, history[height]!.proposerGain);
  }
});

test('performance covers seven days, and a bond that begins again shows no loss', async () => {
  model.bob = 0;
  await commit([signed(BOB, undelegateOf(BOB, A))]);
  model.alice = 7_000;
  await commit([signed(ALICE, undelegateOf(ALICE, A)), signed(ALICE, delegateOf(ALICE, A, 7_000n * POKT))]);
  await advanceTo(26);
  const { after_height, duration_ms, validators } = await performanceOf();
  assert.deepEqual([after_height, duration_ms, validators[1].uptime, validators[1].slashes], [12, 14 * BLOCK_MS, 0, 0]);
  assertYield(validators[0], [...history.slice(13, 21), ...history.slice(22)]);
});

test('the rewards of a busy account cover whole blocks, and say which', async () => {
  for (const [key, field, gain] of [
    [ALICE, 'delegation_rewards', 'aliceGain'],
    [A, 'proposer_rewards', 'proposerGain'],
  ] as const) {
    await sql`
      insert into balance_change (height, timestamp_ms, index, ordinal, address, reason, amount, counterparty, detail, burned)
      select 19, 0, 999, 999 + n, ${key.hex}, 'fee', 0, '', '', 0 from generate_series(1, ${REWARD_CHANGES}::int) n`;
    const { amount, ...period } = (await holdingOf(key))[field];
    assert.deepEqual(period, { after_height: 19, after_time_ms: Number(startMs) + 19 * BLOCK_MS });
    assertPokt(amount, model[gain] - history[19]![gain]);
    await sql`delete from balance_change where index = 999`;
  }
});

test('uptime is sampled if a validator misses many blocks, even at regular intervals', async () => {
  const address = 'ee'.repeat(20);
  await sql`
    insert into actor select actor_type, decode(${address}, 'hex'), n, public_key, chains, service_url, 1, -1, -1, output_address, (n % 10 = 0)::int
    from (select * from actor limit 1) a, generate_series(1, 5000) n`;
  const [sampled] = await sql`select * from scan_uptime(${address}, 0, 5000, 500)`;
  assert.ok(sampled!.is_estimated && Math.abs(sampled!.uptime - 0.9) < 0.01, JSON.stringify(sampled));
  const [exact] = await sql`select * from scan_uptime(${address}, 4500, 5000, 500)`;
  assert.deepEqual(exact, { uptime: 0.9, is_estimated: false });
  await sql`delete from actor where address = decode(${address}, 'hex')`;
});

test('a validator without delegations has the yield that a small one would have had', async () => {
  const ledger = await api.startLedger('fresh');
  let height = 0;
  const advance = (...messages: [TestKey, Message][]) => {
    messages.push([OWNER, sendOf(OWNER, OWNER.address, 1n)]);
    height++;
    const transactions = messages.map(([key, message]) => signedBy(key, message, height, 'fresh'));
    return ledger.advance(transactions, [], startMs + BigInt(height * BLOCK_MS));
  };
  const blocksWith = (...stakes: number[]) => stakes.map((stake) => ({ ...model, growth: (0.9 * FEE) / stake }));
  const figures = async () => (await performanceOf('fresh')).validators;
  while (height < 3) await advance();
  await advance([A, profileOf(A, 1_000)]);
  const [ofA, ofB] = await figures();
  assertYield(ofA, blocksWith(STAKE, STAKE, STAKE));
  assert.equal(ofB.annual_yield, null, 'it has no profile');

  // A busy output address, which both validators share.
  await advance([B, profileOf(B)]);
  const fresh = connect(api.databaseUrlOf('fresh'));
  await fresh`
    with shared as (update fresh.actor set output_address = decode(${A.hex}, 'hex'))
    insert into fresh.balance_change (height, timestamp_ms, index, ordinal, address, reason, amount, counterparty, detail, burned)
    select 3, 0, 999, 999 + n, ${A.hex}, 'fee', 0, '', '', 0 from generate_series(1, 1000) n`.finally(() =>
    fresh.end(),
  );
  const [busy, idle] = await figures();
  assertYield(busy, blocksWith(STAKE, STAKE));
  assert.equal(idle.annual_yield, 0, 'it has proposed no block');

  await advance([ALICE, delegateOf(ALICE, A, 10n * POKT)]);
  assertYield((await figures())[0], blocksWith(STAKE, STAKE, STAKE + 10));
  await api.stopLedger(ledger);
});

test('the blocks in which a validator waited outside a full set are not uptime', async () => {
  const max_block_bytes = MAX_TRANSACTION_BYTES + HEADER_BYTES + 2 * HEADER_BYTES_PER_VALIDATOR;
  const ledger = await api.startLedger('crowded', holderGenesis(PARAMS, { max_block_bytes }));
  const uptime = async () =>
    (await performanceOf('crowded')).validators.find(({ address }: ValidatorPerformance) => address === BOB.hex).uptime;
  await ledger.advance([signedBy(BOB, stakeOf(BOB, POKT), 1, 'stake')]);
  for (let n = 0; n < 4; n++) await ledger.advance([]);
  assert.equal(await uptime(), null);
  await ledger.advance([doubleSign(B, 5n, 4n)]);
  // The first of these headers has the votes of the old set.
  for (let n = 0; n < 3; n++) await ledger.advance([], [BOB]);
  assert.equal(await uptime(), 1 / 3);
  await api.stopLedger(ledger);
});

test('a validator that has never signed has no uptime', async () => {
  const ledger = await api.startLedger('absent', holderGenesis(PARAMS));
  await ledger.advance([]);
  await ledger.advance([signedBy(BOB, stakeOf(BOB, POKT), 2, 'stake')]);
  for (let n = 0; n < 4; n++) await ledger.advance([], [BOB]);
  const { validators } = await performanceOf('absent');
  assert.equal(validators.find(({ address }: ValidatorPerformance) => address === BOB.hex).uptime, 0);
  await api.stopLedger(ledger);
});

test('a node that is pruned, or joined from a snapshot, covers the blocks that it has', async () => {
  await (await api.startLedger('joined')).restoreFrom(api.ledger, 24n);
  const joined = await withNode('joined', (node) => node.query('holding', { address: ALICE.hex }));
  const none = { amount: '0', after_height: 24, after_time_ms: Number(startMs) + 24 * BLOCK_MS };
  assert.deepEqual(joined, { ...(await holdingOf(ALICE, 24)), delegation_rewards: none, proposer_rewards: none });
  assert.equal((await performanceOf('joined')).after_height, 24);

  await advanceTo(37);
  let first = 0;
  await api.restart(0n, async () => {
    first = Number(await pruneAll(api.databaseUrl, 'potoroo', GENESIS)) - 1;
  });
  const { amount, after_height } = (await holdingOf(ALICE)).delegation_rewards;
  assert.equal(after_height, first);
  assertPokt(amount, model.aliceGain - history[first]!.aliceGain);
  assertPokt((await holdingOf(A)).proposer_rewards.amount, model.proposerGain - history[first]!.proposerGain);
  assertYield((await performanceOf()).validators[0], history.slice(Math.max(first, 23) + 1));
  refused(await api.node.post('/v1/query/holding', { address: A.hex, height: 2 }), 410, 'HEIGHT_PRUNED');
});
