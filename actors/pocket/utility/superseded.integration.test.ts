import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Message } from '#chain/transactions/messages.ts';
import { until } from '#test/support/command.ts';
import type { RealLedger } from '#test/support/real-ledger.ts';
import { doubleSign, editOf } from './testing/chain.ts';
import { testDatabase } from './testing/database.ts';
import {
  genesisText,
  NETWORK,
  SHORT_SESSIONS,
  send,
  signMessage,
  stakedEntry,
  type TestKey,
  testKeys,
} from './testing/fixtures.ts';
import { claimOf, type Served, serve } from './testing/relays.ts';

const STAKE = 15_000_000_000n;
const BALANCE = 1_000_000n;
const [validator, offender, app, honest, ...twice] = testKeys(1, 2, 3, 4, 5, 6);
const servicers = [honest, ...twice];
const GENESIS = genesisText(
  [validator, offender],
  [validator, ...servicers].map((key): [TestKey, bigint] => [key, BALANCE]),
  {
    relays_from_height: 0,
    allow_v1_transactions: true,
    applications: [stakedEntry(app, STAKE)],
    servicers: servicers.map((key) => stakedEntry(key, STAKE)),
    params: { ...SHORT_SESSIONS, claims_per_block: '2', proofs_per_block: '3', proof_requirement_threshold: '1' },
  },
);

const database = await testDatabase();
let schemas = 0;

/** Two nodes of one chain at height 10, and the relays that each servicer has served in the first session. */
async function network(config = {}) {
  const schema = `a_${schemas++}`;
  const a = await database.startLedger(schema, GENESIS, { utility: config });
  const b = await database.startLedger(`b_${schemas}`, GENESIS);
  const { id } = await a.peer.ask('session', { application: app.address, service: '0001', height: 0n });
  const claimId = { application: app.address, service: '0001', sessionHeight: 0n, sessionId: id };
  const served = new Map<TestKey, Served>(
    servicers.map((key) => [key, serve(claimId, { servicer: key, gateway: app }, [5n])]),
  );
  for (let height = 1; height <= 10; height++) await a.decide(b);
  const claim = (key: TestKey, nonce: string) => sign(claimOf(served.get(key)!, key), key, nonce, 15n);
  return { a, b, schema, served, claim };
}

function sign(message: Message, by: TestKey, nonce: string, validUntilHeight: bigint): Uint8Array {
  return signMessage(message, by, { nonce, networkId: validUntilHeight > 0n ? NETWORK : '', validUntilHeight });
}

async function accept(node: RealLedger, ...transactions: Uint8Array[]): Promise<void> {
  for (const { code, message } of await node.trySubmit(...transactions)) assert.equal(code, 0, message);
}

test('a committed claim or proof removes competing ones from the mempool', async () => {
  const { a, b, served, claim } = await network();
  await accept(a, ...twice.map((key) => claim(key, 'a')), claim(honest, 'a'));
  await accept(b, ...twice.map((key) => claim(key, 'b')));
  assert.equal((await b.decide(a)).length, 2);
  assert.equal(await a.pending(), 1);
  assert.deepEqual(await a.decide(b), [claim(honest, 'a')]);

  for (let height = 13; height <= 16; height++) await a.decide(b);
  const { blockHash } = await a.peer.ask('tip', {});
  const proofs = (nonce: string) =>
    servicers.map((key) => sign(served.get(key)!.prove(blockHash, key), key, nonce, 21n));
  await accept(a, ...proofs('a'));
  await accept(b, ...proofs('b'));
  assert.equal((await b.decide(a)).length, 3, 'proofs_per_block, not claims_per_block');
  assert.equal(await a.pending(), 0);
});

test('claims that the ledger rejects take no room, even before the mempool learns of the block', async () => {
  const { a, b, claim } = await network();
  await accept(a, ...twice.map((key) => claim(key, 'a')), claim(honest, 'a'));
  await accept(b, ...twice.map((key) => claim(key, 'b')));
  a.deliversEvents = false;
  await b.decide(a);
  assert.deepEqual(await a.decide(b), [claim(honest, 'a')]);
  await until('the rejected claims to be dropped', async () => (await a.pending()) === 1);
});

test("a sender's pending transfers do not keep out its proof", async () => {
  const { a, served, claim } = await network();
  await accept(a, claim(honest, 'a'));
  for (let height = 11; height <= 16; height++) await a.decide();
  const { blockHash } = await a.peer.ask('tip', {});
  const proof = sign(served.get(honest)!.prove(blockHash, honest), honest, 'a', 21n);
  await accept(a, send(honest, app.address, BALANCE - 11_000n, 'all', { validUntilHeight: 20n }), proof);
  assert.deepEqual(await a.decide(), [proof]);
});

test('a superseded claim is not restored from the journal', async () => {
  const { a, b, schema, claim } = await network();
  await accept(a, claim(twice[0]!, 'a'), claim(honest, 'a'));
  await accept(b, claim(twice[0]!, 'b'));
  a.deliversEvents = false;
  await b.decide(a);
  await database.stop(a);
  const restarted = await database.startLedger(schema, GENESIS);
  // Submissions wait until the journal is restored.
  await restarted.trySubmit();
  assert.equal(await restarted.pending(), 1);
});

test('a claim without an expiry height is rejected, although the network accepts such transfers', async () => {
  const { a, served } = await network();
  const transfer = send(honest, app.address, 1n, 'old', { networkId: '', validUntilHeight: 0n });
  const results = await a.trySubmit(sign(claimOf(served.get(honest)!, honest), honest, 'old', 0n), transfer);
  assert.deepEqual(
    results.map(({ code }) => code),
    [210, 0],
  );
});

test('a punishment removes the evidence that it covers', async () => {
  const { a, b } = await network();
  await accept(a, ...[5n, 6n, 7n, 8n].map((height) => doubleSign(offender, height, 8n)));
  await accept(b, doubleSign(offender, 7n, 8n, 1));
  await b.decide(a);
  assert.equal(await a.pending(), 1);
  assert.deepEqual(await a.decide(b), [doubleSign(offender, 8n, 8n)]);
});

test('transfers that the ledger rejects do not count against the size of a proposal', async () => {
  const { a } = await network({ max_proposed_transactions: 3 });
  const transfer = (from: TestKey, nonce: number) => send(from, app.address, 1n, `${nonce}`, { validUntilHeight: 20n });
  // The mempool counts only the fee of a raised stake, so it cannot know that this one empties the account.
  const raise = sign(editOf(validator, STAKE + BALANCE - 10_000n), validator, 'raise', 20n);
  const unfunded = Array.from({ length: 40 }, (_, nonce) => transfer(validator, nonce));
  const funded = [0, 1, 2].map((nonce) => transfer(honest, nonce));
  await accept(a, raise, ...unfunded, ...funded);
  assert.deepEqual(await a.decide(), [raise, funded[0], funded[1]]);
});
