import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { migrateSchema } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { voucherAt, withChannel } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, ibcOf } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import type { Transfer, VoucherEntry } from '#api/routes/ibc-transfers.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { encodeAck, encodeTransferData } from '#chain/ibc/packet.ts';
import { ackKey } from '#chain/ibc/paths.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { until } from '#test/support/command.ts';
import { pruneAll } from '#test/support/real-ledger.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { startLedgerApi } from './testing/ledger-api.ts';

/** Neither SQL text nor PostgreSQL's JSON functions can hold all of it. */
const AWKWARD = 'no\0\\"';
const STORED = 'no\ufffd\\"';
const HUGE = 2n ** 256n - 1n;

const [a, b] = withChannel();
const { chain } = a;
const VOUCHER = voucherAt(a);
const lastHash = (): string => toHex(transactionHash(chain.blocks.at(-1)!.transactions[0]!));

/** Packets 1 to 6 leave, and 1 to 5 arrive. BOB ends with 60 vouchers, and ALICE with 5. */
function buildChain() {
  a.deliver(a.send({ memo: AWKWARD }));
  a.deliver(a.send({ receiver: 'nobody' }));
  b.deliver(b.send({ memo: AWKWARD }));
  b.deliver(b.send({ receiver: 'nobody' }));
  chain.do(a.rateLimitOf({ denom: VOUCHER, maxInflow: 150n }));
  b.deliver(b.send({ amount: 1_000n }));
  const forged = {
    ...b.send(),
    data: encodeTransferData({ amount: HUGE, denom: 'x', memo: '', receiver: BOB.hex, sender: AWKWARD }),
  };
  assert.equal(a.receiveForged(forged), 'ok');
  assert.equal(a.receiveForged({ ...forged, sequence: 5n, data: Uint8Array.of(0xff) }), 'ok');
  const vouchers = { from: BOB.address, denom: VOUCHER };
  chain.do({ ...vouchers, type: 'utility.MessageVoucherSend', to: ALICE.address, amount: 5n });
  const soon = () => ({ timeoutNs: (chain.clock.nowMs + 5_000n) * NS_PER_MS });
  const late = a.send({ ...vouchers, amount: 40n, ...soon() });
  const sentLate = lastHash();
  const lateHeight = chain.height;
  a.send({ ...vouchers, amount: 35n, ...soon() });
  chain.clock.nowMs += 10_000n;
  const update = a.update();
  // The failure undoes the timeout, the next transaction applies it, and the last repeats it.
  const codes = chain.do(
    ibcOf([update, a.timeOut(late), a.acknowledge(a.packet(4n), encodeAck(null))]),
    ibcOf([update, a.timeOut(late)]),
    ibcOf([a.timeOut(late)]),
  );
  assert.deepEqual(codes, ['IBC_PROOF_INVALID', 'ok', 'ok']);
  const [, refund, repeat] = chain.blocks.at(-1)!.transactions.map((bytes) => toHex(transactionHash(bytes)));
  const odd = a.send();
  const ack = Buffer.from(JSON.stringify({ error: AWKWARD }));
  a.sync({ values: { [ackKey(b, odd.sequence)]: sha256(ack) } });
  a.must(a.acknowledge(odd, ack));
  a.send();
  return { sentLate, lateHeight, refund: refund!, repeat: repeat! };
}

const marks = buildChain();
const api = await startLedgerApi(chain.genesis);
const sql = connect(api.databaseUrl, 'potoroo');
after(async () => {
  await sql.end();
  await api.stop();
});
const blocks: Uint8Array[] = [];
for (const { transactions, timestamp_ms } of chain.blocks)
  blocks.push(await api.ledger.advance(transactions, [], timestamp_ms));

const OUT = [
  'delivered',
  'refused IBC_RECEIVER_INVALID refunded',
  'timed_out refunded',
  'pending overdue',
  `refused ${STORED} refunded`,
  'pending',
];
const IN = [
  'delivered',
  'refused IBC_RECEIVER_INVALID',
  'refused IBC_RATE_LIMITED',
  'refused IBC_AMOUNT_INVALID',
  'refused IBC_DATA_INVALID',
];

const summaryOf = ({ state, reason, refunded, overdue }: Transfer): string =>
  [state, reason, refunded && 'refunded', overdue && 'overdue'].filter(Boolean).join(' ');

const idOf = (direction: string, sequence: number) => ({
  direction,
  channel_id: a.channelId,
  sequence: String(sequence),
});

async function readTransfers(direction: 'out' | 'in'): Promise<Transfer[]> {
  const expected = direction === 'out' ? OUT : IN;
  return Promise.all(expected.map((_, n) => api.post('ibc/transfer', idOf(direction, n + 1))));
}

/** Reads a list one item at a time, and checks that it is the same backwards. */
async function readPages<Item>(path: string, field: string, request: object): Promise<Item[]> {
  const items = await followPages<Item>(path, field, request);
  assert.deepEqual(await followPages(path, field, { ...request, reverse: true }), items.toReversed());
  return items;
}

async function followPages<Item>(path: string, field: string, request: object): Promise<Item[]> {
  const items: Item[] = [];
  let cursor: string | undefined;
  do {
    const page = await api.post(path, { ...request, per_page: 1, cursor });
    items.push(...page[field]);
    cursor = page.next_cursor;
  } while (cursor !== undefined);
  return items;
}

/** BOB's history, oldest first, after checking that it adds up, in the API and in SQL. */
async function readVoucherHistory(): Promise<string[]> {
  const changes = await readPages<VoucherEntry>('query/voucher_changes', 'changes', { address: BOB.hex });
  const [, held] = (await api.post('query/token_balances', { address: BOB.hex })).balances;
  assert.equal(String(changes.reduce((sum, { amount }) => sum + BigInt(amount), 0n)), held.amount);
  assert.ok(changes.every(({ denom, path }) => denom === held.denom && path === held.path));
  assert.deepEqual(
    [
      ...(await sql`select address, denom, sum(amount)::text as amount from v_voucher_changes group by 1, 2 order by 1`),
    ],
    [...(await sql`select address collate "default", denom, amount::text from v_vouchers order by 1`)],
  );
  return changes.map(({ reason, amount }) => `${reason} ${amount}`).reverse();
}

const transfersOf = async (hash: string): Promise<Transfer[] | undefined> =>
  (await api.post('query/tx', { hash, with_effects: true })).effects.transfers;

const RECORDED = ['ibc_receive 100', 'transfer -5', 'ibc_send -40', 'ibc_send -35', 'ibc_refund 40'];

test('each packet has its state, its reason and its transactions', async () => {
  const [sent, received] = [await readTransfers('out'), await readTransfers('in')];
  assert.deepEqual([sent.map(summaryOf), received.map(summaryOf)], [OUT, IN]);
  const late = sent[2]!;
  assert.deepEqual([late.sent?.hash, late.settled?.hash], [marks.sentLate, marks.refund]);
  assert.deepEqual([late.chain_id, late.counterparty_channel_id], ['b', b.channelId]);
  assert.deepEqual([late.tokens?.address, late.tokens?.denom, late.tokens?.amount], [BOB.hex, VOUCHER, '40']);
  assert.deepEqual(
    [sent[0]!.tokens?.memo, received[1]!.tokens?.address, received[3]!.tokens?.amount, received[4]!.tokens],
    [STORED, null, String(HUGE), null],
  );
  assert.deepEqual(await Promise.all([marks.sentLate, marks.refund, marks.repeat].map(transfersOf)), [
    [late],
    [late],
    undefined,
  ]);
  for (const request of [idOf('out', 7), idOf('in', 6), { ...idOf('out', 1), channel_id: 'channel-9' }])
    assert.equal((await api.node.post('/v1/ibc/transfer', request)).body.code, 'PACKET_NOT_FOUND');
});

test('the lists have each transfer and each change of a voucher once', async () => {
  const listed = async (request: object) =>
    (await readPages<Transfer>('ibc/transfers', 'transfers', request))
      .map((one) => one.direction + one.sequence)
      .join(' ');
  assert.equal(await listed({}), 'out6 out5 out4 out3 in5 in4 in3 in2 in1 out2 out1');
  assert.equal(await listed({ address: BOB.hex }), 'out4 out3 in4 in3 in1');
  assert.deepEqual(await readVoucherHistory(), RECORDED);
  const [gift] = (await api.post('query/voucher_changes', { address: ALICE.hex })).changes;
  assert.deepEqual([gift.amount, gift.counterparty, gift.memo], ['5', BOB.hex, '']);
});

test('search finds a transaction in the tail and in a segment, a block and a voucher by their short forms', async () => {
  const find = (hash: string) => api.post('query/search', { prefix: hash.slice(0, 8), suffix: hash.slice(-6) });
  await until('a segment', async () => (await sql`select from index_segment where state = 'ready'`).length > 0);
  const all = await sql`select hash, height::integer from v_transactions`;
  for (const one of all) assert.deepEqual((await find(one.hash)).transactions, [{ ...one }]);
  const [block] = await sql`select hash, height::integer from v_blocks where height = 3`;
  assert.deepEqual((await find(block!.hash)).blocks, [{ ...block }]);
  assert.deepEqual((await find(`${marks.refund.slice(0, -1)}${marks.refund.endsWith('0') ? 1 : 0}`)).transactions, []);
  const { vouchers } = await api.post('query/search', { prefix: VOUCHER.slice(4, 8), suffix: VOUCHER.slice(-6) });
  assert.deepEqual(vouchers, [{ denom: VOUCHER, path: `transfer/${a.channelId}/upokt`, supply: '100' }]);
  assert.deepEqual((await api.post('query/search', { path: vouchers[0]!.path })).vouchers, vouchers);
});

test('a rollback reopens the packets, and a replay records them once', async () => {
  await api.restart(chain.height - marks.lateHeight);
  assert.equal(summaryOf(await api.post('ibc/transfer', idOf('out', 3))), 'pending');
  assert.deepEqual(await readVoucherHistory(), RECORDED.slice(0, 3));
  for (const block of blocks.slice(Number(marks.lateHeight))) await api.ledger.follow(block);
  assert.deepEqual((await readTransfers('out')).map(summaryOf), OUT);
  assert.deepEqual(await readVoucherHistory(), RECORDED);
});

test('after the migration, the blocks of 1.0.0 give the same transfers, and vouchers still add up', async () => {
  const before = [...(await readTransfers('out')), ...(await readTransfers('in'))];
  await api.restart(0n, async () => {
    await sql.unsafe(
      'drop table packet_event, voucher_change, transfer_start cascade; delete from migration where version >= 33',
    );
    await migrateSchema(api.databaseUrl, 'potoroo');
  });
  // The state has the sender in hex, and its acknowledgement does not tell a rate limit from another amount.
  const derivable = before.map(({ tokens, reason, ...rest }) => ({
    ...rest,
    reason: reason.replace('IBC_RATE_LIMITED', 'IBC_AMOUNT_INVALID'),
    tokens: tokens && rest.direction === 'out' ? { ...tokens, sender: tokens.address } : tokens,
  }));
  assert.deepEqual([...(await readTransfers('out')), ...(await readTransfers('in'))], derivable);
  assert.deepEqual(await Promise.all([marks.sentLate, marks.refund, marks.repeat].map(transfersOf)), [
    [derivable[2]],
    [derivable[2]],
    undefined,
  ]);
  assert.deepEqual(await api.post('ibc/transfers', {}), { transfers: [], unrecorded_below: Number(chain.height) + 1 });
  assert.equal((await sql`select from v_ibc_transfers`).length, before.length);
  assert.deepEqual(
    await readVoucherHistory(),
    RECORDED.map((one) => one.replace(/\w+/, 'unrecorded')),
  );
});

test('a packet that 1.0.0 sent ends with a record, and is then listed', async () => {
  const from = chain.blocks.length;
  a.must(a.update(), a.timeOut(a.packet(4n)));
  for (const { transactions, timestamp_ms } of chain.blocks.slice(from))
    blocks.push(await api.ledger.advance(transactions, [], timestamp_ms));
  const { transfers } = await api.post('ibc/transfers', {});
  assert.deepEqual(transfers.map(summaryOf), ['timed_out refunded']);
  assert.deepEqual([transfers[0].sent.height, transfers[0].settled.hash], [Number(marks.lateHeight) + 1, lastHash()]);
  assert.equal((await sql`select from v_ibc_transfers`).length, OUT.length + IN.length);
  assert.equal((await readVoucherHistory()).at(-1), 'ibc_refund 35');
});

test('a pruned node, and one that started from a snapshot, say what they cannot know', async () => {
  const [{ cursor }] = (await api.post('query/voucher_changes', { address: ALICE.hex })).changes;
  const assertOnlyState = async (): Promise<void> => {
    const [sent, received] = [await readTransfers('out'), await readTransfers('in')];
    assert.deepEqual(
      sent.map(({ state }) => state),
      [...Array(5).fill('unknown'), 'pending'],
    );
    assert.deepEqual([sent[2]!.refunded, sent[5]!.sent, sent[5]!.tokens?.amount], [null, null, '100']);
    assert.deepEqual(
      received.map(({ state, settled }) => [state, settled]),
      IN.map((one) => [one.split(' ')[0], null]),
    );
    assert.deepEqual(await readVoucherHistory(), ['opening_balance 95']);
    assert.equal((await sql`select from packet_event union all select from voucher_change`).length, 0);
  };
  const source = await api.startLedger('source');
  for (let n = 0; n < 20 || blocks.length % 6 !== 1; n++) blocks.push(await api.ledger.advance());
  await api.restart(0n, async () => void (await pruneAll(api.databaseUrl, 'potoroo', chain.genesis)));
  await assertOnlyState();
  assert.equal(
    (await api.node.post('/v1/query/voucher_changes', { address: BOB.hex, cursor })).body.code,
    'HEIGHT_PRUNED',
  );

  for (let n = 0; n < 6; n++) blocks.push(await api.ledger.advance());
  for (const block of blocks) await source.follow(block);
  const joined = await api.startLedger('joined');
  await joined.restoreFrom(source, BigInt(blocks.length - 1));
  const other = connect(api.databaseUrlOf('joined'), 'joined');
  const changes = await other`select reason, amount::text from voucher_changes_from(${BOB.hex}, 10)`;
  const open = await other`select sequence::integer, state, sent_height from v_ibc_transfers where direction = 'out'`;
  await other.end();
  assert.deepEqual(
    [...changes, ...open],
    [
      { reason: 'opening_balance', amount: '95' },
      { sequence: 6, state: 'pending', sent_height: null },
    ],
  );
});
