import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type TestDatabases, testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import type { DryRunReply } from '#actors/pocket/utility/protocol.ts';
import { SHORT_SESSIONS } from '#actors/pocket/utility/testing/fixtures.ts';
import { withChannel, withClients, withConnection } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis, ibcOf, OWNER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { IBC_TREES } from '#chain/ibc/entries.ts';
import { encodeAck, pathPrefix, voucherDenom } from '#chain/ibc/packet.ts';
import { rateLimitKey } from '#chain/ibc/paths.ts';
import { POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import { signedPart } from '#chain/transactions/transaction.ts';
import { systemClock } from '#runtime/clock.ts';
import { checkAndRollBack, pruneAll, RealLedger } from '#test/support/real-ledger.ts';

/** What release 0.4, which has no IBC, computes for the last block before the activation. */
const HASH_BEFORE_ACTIVATION = '2cfd235913342c82b3bbad3d0947dcbd3691b85045d7b6057977dbeb4712a387';

let databases: TestDatabases;
const ledgers: RealLedger[] = [];
before(async () => {
  databases = await testDatabases();
});
after(async () => {
  for (const ledger of ledgers) await ledger.stop();
  await databases.stop();
});

/** A chain in memory that turns IBC on at height 10, opens a channel and moves tokens both ways. */
function buildChain(): IbcChain {
  const chain = new IbcChain(ibcGenesis('a-1', { features: [], params: { ...SHORT_SESSIONS, acl_owner: OWNER.hex } }));
  const send = { type: 'utility.MessageSend', from: BOB.address, amount: 5n } as const;
  chain.do(
    { type: 'utility.MessageFeature', name: 'ibc', enabled: true, height: 10n, signer: OWNER.address },
    { ...send, to: POOL_IBC_ESCROW },
  );
  while (chain.height < 9n) chain.do();
  const [a, b] = withChannel(withConnection(withClients(chain)));
  const [sent, refused, incoming] = [a.send(), a.send({ receiver: 'nobody' }), b.send()];
  b.must(b.update(), b.receive(sent), b.receive(refused));
  const returning = b.send({ from: BOB.address, denom: voucherDenom(`${pathPrefix(b)}upokt`), amount: 30n });
  const largest = { revisionNumber: 2n ** 64n - 1n, revisionHeight: 2n ** 64n - 1n };
  const codes = chain.do(
    ibcOf([a.update(), a.receive(incoming), a.receive(returning)]),
    ibcOf([a.acknowledge(refused, encodeAck('IBC_RECEIVER_INVALID'))]),
    ibcOf([
      {
        ...a.timeOut(sent),
        proofHeight: { ...a.timeOut(sent).proofHeight!, ...largest },
        proofUnreceived: new Uint8Array(260_000),
      },
    ]),
  );
  assert.deepEqual(codes, ['ok', 'ok', 'IBC_HEIGHT_UNKNOWN']);
  const voucher = { to: ALICE.address, denom: voucherDenom(`${pathPrefix(a)}upokt`) };
  assert.deepEqual(chain.do({ ...send, ...voucher, type: 'utility.MessageVoucherSend' }), ['ok']);
  return chain;
}

test('a chain passes the activation height, and proposals, runs and replays on the database agree with the pure ledger', async (t) => {
  const chain = buildChain();
  const start = async (schema: string): Promise<RealLedger> => {
    ledgers.push(await RealLedger.start(await databases.clone(schema), { schema, genesis: chain.genesis }));
    return ledgers.at(-1)!;
  };
  const proposer = await start('proposer');
  const dryRuns: DryRunReply[] = [];
  const blocks: Uint8Array[] = [];
  for (const { transactions, timestamp_ms } of chain.blocks) {
    const now = t.mock.method(systemClock, 'now', () => Number(timestamp_ms));
    if (transactions.length > 0) dryRuns.push(await proposer.dryRun(signedPart(transactions[0]!)));
    now.mock.restore();
    blocks.push(await proposer.advance(transactions, [], timestamp_ms));
    const { height, blockHash, hasIbc } = await proposer.persistence.ask.tip({});
    assert.equal(hasIbc, height >= 9n);
    if (height === 9n) assert.equal(toHex(blockHash), HASH_BEFORE_ACTIVATION);
  }

  const stored = IBC_TREES.flatMap((tree) => [...chain.values[tree]].map(([key, value]) => ({ tree, key, value })));
  const expected = stored.filter(({ key }) => !/^(acks|packet)\//.test(key));
  const entries = (await proposer.persistence.ask.read({ ibc: { keys: expected, series: [] } })).ibc!;
  assert.deepEqual(
    entries.map(({ value }) => toHex(value)),
    expected.map(({ value }) => toHex(value)),
  );
  assert.deepEqual((await proposer.balances(ALICE, BOB)).slice(0, 2), [chain.balance(ALICE), chain.balance(BOB)]);
  const sql = connect(databases.urlOf('proposer'), 'proposer');
  const [pool] = await sql`select amount from v_pools where address = ${toHex(POOL_IBC_ESCROW)}`;
  const [fee] = await sql`select value from fees_at(10) where name = 'ibc_fee_per_byte'`;
  const receipts = await sql`
    select code, fee::text, coalesce(array_to_string(created_ids(height, index), ' '), '') as created
    from v_transactions where index = 0 order by height`;
  await sql.end();
  assert.deepEqual(
    dryRuns.map(({ code, charges, created }) => ({ code, fee: String(charges.fee), created: created.join(' ') })),
    [...receipts],
  );
  assert.deepEqual([pool!.amount, fee!.value], ['70', '1']);

  // Each block of a run reads what the staged blocks before it wrote.
  const follower = await start('follower');
  for (const block of blocks.slice(0, -12)) await follower.follow(block);
  assert.equal(await follower.executeRun(blocks.slice(-12)), 12);
  await ledgers.shift()!.stop();
  await checkAndRollBack(databases.urlOf('proposer'), 'proposer', chain.genesis, chain.height - 8n);
  const replayer = await start('proposer');
  for (const block of blocks.slice(8)) await replayer.follow(block);
});

test('a rate limit holds after a snapshot, a rollback and pruning, and the token audit passes', async () => {
  const [a, b] = withChannel();
  const { chain } = b;
  const denom = voucherDenom(`${pathPrefix(b)}upokt`);
  chain.do(b.rateLimitOf({ denom, maxInflow: 150n }), b.rateLimitOf({ maxOutflow: 100n }));
  a.deliver(a.send());
  const open = b.send();
  while (chain.height % 10n !== 0n) chain.do();
  const snapshot = chain.height;
  assert.equal(a.deliver(a.send()), 'IBC_AMOUNT_INVALID');
  assert.deepEqual(chain.do(b.transferOf()), ['IBC_RATE_LIMITED']);
  chain.clock.nowMs += 4_000_000n;
  b.must(b.update(), b.timeOut(open));
  b.send();
  assert.equal(a.deliver(a.send()), null);

  const start = async (schema: string, interval = 0): Promise<RealLedger> => {
    ledgers.push(await RealLedger.start(await databases.clone(schema), { schema, genesis: chain.genesis, interval }));
    return ledgers.at(-1)!;
  };
  const source = await start('limited', Number(snapshot));
  const blocks: Uint8Array[] = [];
  for (const { transactions, timestamp_ms } of chain.blocks) {
    blocks.push(await source.advance(transactions, [], timestamp_ms));
  }
  const keys = [denom, 'upokt'].map((one) => ({ tree: 'token' as const, key: rateLimitKey(b.channelId, one) }));
  const followAndCompare = async (ledger: RealLedger): Promise<void> => {
    for (const block of blocks.slice(Number(snapshot))) await ledger.follow(block);
    const entries = (await ledger.persistence.ask.read({ ibc: { keys, series: [] } })).ibc!;
    assert.deepEqual(
      entries.map(({ value }) => toHex(value)),
      keys.map(({ key }) => toHex(chain.values.token.get(key)!)),
    );
  };
  const joined = await start('joined');
  await joined.restoreFrom(source, snapshot);
  await followAndCompare(joined);
  for (const ledger of ledgers.splice(-2)) await ledger.stop();
  await checkAndRollBack(databases.urlOf('limited'), 'limited', chain.genesis, chain.height - snapshot);
  await pruneAll(databases.urlOf('limited'), 'limited', chain.genesis);
  await followAndCompare(await start('limited'));
});
