import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_APP } from '#chain/state/actor.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { checkAndRollBack, type RealLedger } from '#test/support/real-ledger.ts';
import { editOf } from './testing/chain.ts';
import { testDatabase } from './testing/database.ts';
import { genesisText, SHORT_SESSIONS, signMessage, stakedEntry, type TestKey, testKeys } from './testing/fixtures.ts';
import { claimOf, serve } from './testing/relays.ts';

const STAKE = 15_000_000_000n;
const [validator, app, servicer, owner] = testKeys(1, 2, 3, 4);
/** Sessions of ten blocks: claims on the first in blocks 11 to 15, proofs in 17 to 21. */
const GENESIS = genesisText(
  [validator],
  [app, servicer, owner].map((key): [TestKey, bigint] => [key, 3n * STAKE]),
  {
    relays_from_height: 0,
    tx_window_blocks: 50,
    applications: [stakedEntry(app, STAKE)],
    servicers: [{ ...stakedEntry(servicer, STAKE), output: owner.hex }],
    params: SHORT_SESSIONS,
  },
);

const database = await testDatabase();
const start = (schema: string) => database.startLedger(schema, GENESIS, { interval: 1 });

it('relays are claimed, proved and paid on the real database, also after a restart or from a snapshot at any moment', async () => {
  let ledger = await start('first');
  const tip = () => ledger.persistence.ask.tip({});
  const sql = connect(database.urlOf('first'), 'first');
  const supply = async () => {
    const [row] = await sql`select (select sum(amount) from v_accounts) + (select sum(amount) from v_pools) as all`;
    return String(row!.all);
  };
  const all = await supply();
  const sign = (message: Message, by: TestKey, validUntilHeight: bigint) =>
    signMessage(message, by, { validUntilHeight });

  const blocks: Uint8Array[] = [];
  const restored: { other: RealLedger; from: bigint }[] = [];
  const { id, servicers } = await ledger.persistence.ask.session({
    application: app.address,
    service: '0001',
    height: 0n,
  });
  assert.deepEqual(
    servicers.map(({ address }) => toHex(address)),
    [servicer.hex],
  );
  const claimId = { application: app.address, service: '0001', sessionHeight: 0n, sessionId: id };
  const served = serve(claimId, { servicer, gateway: app }, [700_000n, 300_000n]);
  const edit = { ...editOf(app, STAKE + 5n), actorType: ACTOR_APP, chains: ['0001', '0002'], serviceUrl: '' };
  let proofSeed = new Uint8Array();
  for (let height = 1n; height <= 23n; height++) {
    const due: Uint8Array[] = [];
    if (height === 4n) due.push(sign(edit, app, height));
    if (height === 12n) due.push(sign(claimOf(served, servicer), servicer, height));
    if (height === 18n) due.push(sign(served.prove(proofSeed, servicer), servicer, height));
    blocks.push(await ledger.advance(due));
    if (height === 16n) proofSeed = Uint8Array.from((await tip()).blockHash);
    assert.equal(await supply(), all, `height ${height}`);
    // In the middle of a session, with a pending claim, and with a proven one.
    if ([8n, 15n, 19n].includes(height))
      restored.push({ other: await restore(ledger, height - 1n), from: height - 1n });
    if (![5n, 13n, 18n].includes(height)) continue;
    await database.stop(ledger);
    ledger = await start('first');
  }
  const { stateHash } = await tip();
  const claims = await sql`select servicer, amount, proved, settle_height from claims_at(18)`;
  assert.deepEqual({ ...claims[0] }, { servicer: servicer.hex, amount: '42000000', proved: true, settle_height: '22' });
  assert.equal((await sql`select * from v_claims`).length, 0, 'settled');
  const sessions = await sql`select session_height from v_sessions order by number`;
  assert.deepEqual(
    sessions.map((row) => row.session_height),
    ['0', '10', '20'],
  );
  const [earned] = await ledger.balances(owner);
  assert.equal(earned, 3n * STAKE + (42_000_000n * 79n) / 100n);
  await sql.end();

  // A run of sixteen blocks, each executed on the writes of the blocks before it.
  const { other: undecided, from: first } = restored.shift()!;
  const run = blocks.slice(Number(first));
  assert.equal(await undecided.executeRun(run), run.length);
  assert.ok((await undecided.persistence.ask.block({ blockHash: (await tip()).blockHash })).block);
  for (const { other, from } of restored) {
    for (const block of blocks.slice(Number(from))) await other.follow(block);
    assert.deepEqual(
      Buffer.from((await other.persistence.ask.tip({})).stateHash),
      Buffer.from(stateHash),
      `from ${from}`,
    );
  }
  await database.stop(ledger);
  await checkAndRollBack(database.urlOf('first'), 'first', GENESIS, 8n);
  ledger = await start('first');
  for (const block of blocks.slice(-8)) await ledger.follow(block);
  assert.deepEqual(Buffer.from((await tip()).stateHash), Buffer.from(stateHash), 'after eight blocks were rolled back');
});

/** A node that starts from another node's snapshot of a height. */
async function restore(from: RealLedger, height: bigint): Promise<RealLedger> {
  const other = await database.startLedger(`from_${height}`, GENESIS);
  await other.restoreFrom(from, height);
  return other;
}
