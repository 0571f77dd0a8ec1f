import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { doubleSign } from '#actors/pocket/utility/testing/chain.ts';
import {
  changeOf,
  featureOf,
  NETWORK,
  sendOf,
  type TestKey,
  testKey,
  upgradeOf,
} from '#actors/pocket/utility/testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  delegateOf,
  executionOf,
  holderGenesis,
  OWNER,
  POKT,
  profileOf,
  REFERENDUM,
  redelegateOf,
  submitOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import { encodeWithBlankSignature, signedBytes, signTransaction } from '#chain/transactions/transaction.ts';
import { Client, type DryRun, type Message, messages, toHex, type UnsignedTransaction } from '#sdk/client.ts';
import { until } from '#test/support/command.ts';
import { startLedgerApi } from './testing/ledger-api.ts';
import { healthyPeers, refused, startNode } from './testing/node.ts';

const PATH = '/v1/client/dry_run';
const UNFUNDED = testKey(6);
const STAKES = Object.fromEntries(['app', 'servicer', 'gateway'].map((type) => [`${type}_minimum_stake`, '1']));
/** The idle accounts make the state large enough for all tests to fit into its priced half. */
const accounts = [A!, B!, ALICE, BOB, OWNER]
  .map(({ hex }) => hex)
  .concat(Array.from({ length: 300 }, (_, n) => String(n).padStart(40, 'e')))
  .map((address) => ({ address, amount: String(1_000_000n * POKT) }));
const api = await startLedgerApi(
  holderGenesis({ ...STAKES, add_service_fee: '777' }, { accounts, features: ['ibc'], max_block_bytes: 2_000_000 }),
);
const client = new Client(api.node.url);
after(api.stop);

let tip = 0n;
let nextUnusedKey = 100;
const newAddress = () => testKey(nextUnusedKey++).address;

function unsigned(message: Message, rest: Partial<UnsignedTransaction> = {}): UnsignedTransaction {
  return { message, nonce: String(tip), networkId: NETWORK, validUntilHeight: tip + 5n, ...rest };
}

/** Runs a transaction dry and then for real, and compares every field. @param expected `ok`, `fails CODE` or `rejected CODE` */
async function compare(message: Message, expected = 'ok', rest: Partial<UnsignedTransaction> = {}): Promise<DryRun> {
  const key = [A, B, ALICE, BOB, OWNER, UNFUNDED].find(({ hex }) => hex === toHex(signerOf(message)!))!;
  const transaction = unsigned(message, rest);
  const { execution, ...dry } = await client.dryRun(transaction);
  assert.equal(execution?.error, /Referendum(Submit|Execute)/.test(message.type) ? '' : undefined);
  const outcome = dry.resultCode === 0 ? 'ok' : `${dry.accepted ? 'fails' : 'rejected'} ${dry.error.split(':')[0]}`;
  assert.equal(outcome, expected, `${message.type}: ${dry.error}`);
  const before = { height: tip, balanceBefore: await client.balance(key.hex) };
  const real = await submit(signTransaction(transaction, key.seed).bytes);
  assert.deepEqual(dry, { ...before, ...real, balanceAfter: await client.balance(key.hex) });
  return dry;
}

async function submit(bytes: Uint8Array): Promise<Partial<DryRun>> {
  const refusal = (await api.ledger.trySubmit(bytes)).find(({ code }) => code !== 0);
  if (refusal !== undefined) {
    const cost = { total: 0n, fee: 0n, stateGrowth: 0n, serviceFee: 0n };
    return {
      accepted: false,
      resultCode: refusal.code,
      error: refusal.message,
      cost,
      created: [],
      payments: [],
      payees: [],
    };
  }
  await advanceTo(tip + 1n);
  const { resultCode, error, cost, created, payments, payees } = (await client.blockTransactions())[0]!;
  return { accepted: true, resultCode, error, cost: cost!, created, payments, payees };
}

async function advanceTo(height: bigint): Promise<void> {
  for (; tip < height; tip++) await api.ledger.advance();
}

function stakeOf(key: TestKey, actorType: 'application' | 'servicer' | 'gateway' | 'validator') {
  const chains = actorType === 'application' || actorType === 'servicer' ? ['0001'] : [];
  const serviceUrl = actorType === 'application' ? '' : 'https://node.example:443';
  return { signer: key.hex, publicKey: key.publicKey, actorType, amount: POKT, chains, serviceUrl };
}

test('a transfer to a new account costs its fee and its growth, before and after its block', async () => {
  assert.deepEqual((await compare(sendOf(ALICE, newAddress()))).cost, {
    total: 10_000n,
    fee: 10_000n,
    stateGrowth: 0n,
    serviceFee: 0n,
  });
  const { stateBytes } = await api.ledger.persistence.ask.params({ at: null });
  await compare(changeOf('max_state_bytes', Math.floor(stateBytes * 1.99), OWNER));
  const { cost, balanceBefore, balanceAfter } = await compare(sendOf(ALICE, newAddress(), 5n), 'ok', { memo: 'é' });
  assert.ok(cost.stateGrowth > 0n);
  assert.equal(cost.total, balanceBefore - balanceAfter - 5n);
  const { txs } = await api.post('query/account_txs', { address: ALICE.hex });
  for (const shown of [txs[0], await api.post('query/tx', { hash: txs[0].tx.hash })])
    assert.deepEqual([shown.cost.total, shown.tx.txMsg.fee.amount], [String(cost.total), '10000']);
  await compare(sendOf(ALICE, ALICE.address));
});

test('a rejected transaction costs nothing, and a failed one its fee', async () => {
  const batch = messages.batch({
    signer: ALICE.hex,
    messages: [sendOf(ALICE, newAddress()), sendOf(ALICE, newAddress())],
  });
  assert.equal((await compare(batch, 'rejected MAX_FEE_EXCEEDED', { maxFee: 20_000n })).cost.total, 0n);
  assert.equal((await compare(undelegateOf(ALICE, A!), 'fails DELEGATION_UNKNOWN')).cost.total, 10_000n);
  const nearlyAll = (await client.balance(ALICE.hex)) - 20_001n;
  const transfers = [sendOf(ALICE, newAddress(), 1n), sendOf(ALICE, BOB.address, nearlyAll)];
  await compare(messages.batch({ signer: ALICE.hex, messages: transfers }), 'rejected INSUFFICIENT_FUNDS');
  await compare(messages.stake({ ...stakeOf(ALICE, 'gateway'), amount: nearlyAll }), 'rejected INSUFFICIENT_FUNDS');
  await compare(profileOf(A!), 'rejected MAX_FEE_EXCEEDED', { maxFee: 10_000n });
  await compare(batch, 'ok', { nonce: 'twice', validUntilHeight: 20n });
  await compare(batch, 'rejected TX_COMMITTED', { nonce: 'twice', validUntilHeight: 20n });
  await compare(batch, 'rejected TX_EXPIRED', { validUntilHeight: tip });
  await compare(batch, 'rejected TX_WRONG_NETWORK', { networkId: 'other' });
  await compare(sendOf(ALICE, newAddress()), 'rejected MAX_FEE_EXCEEDED', { maxFee: 10_000n });
  await compare(sendOf(UNFUNDED, newAddress()), 'rejected INSUFFICIENT_FUNDS');
  await compare(sendOf(ALICE, BOB.address, await client.balance(ALICE.hex)), 'rejected INSUFFICIENT_FUNDS');
  await compare(changeOf('message_send_fee', 1, ALICE), 'rejected NOT_OWNER');
});

test('the cost of a new service includes its price, and is absent where no reasons were recorded', async () => {
  const service = { signer: BOB.hex, id: '0001', name: 'Test', computeUnits: 1n };
  const { cost, balanceBefore, balanceAfter } = await compare(messages.service(service));
  assert.deepEqual([cost.serviceFee, cost.total], [777n, balanceBefore - balanceAfter]);
  await withDatabase(api.databaseUrl, 'potoroo', (database) =>
    database.run(Number.POSITIVE_INFINITY, (sql) =>
      sql.unsafe(`delete from balance_change; update reason_start set first_height = ${tip + 1n}`),
    ),
  );
  assert.equal((await client.blockTransactions())[0]!.cost, undefined);
  assert.equal((await client.blockTransactions({ height: 1 }))[0]!.cost?.total, 10_000n);
  assert.equal((await compare(messages.service({ ...service, computeUnits: 2n }))).cost.serviceFee, 0n);
});

test('a dry run equals the receipt for delegation, and for the votes of a referendum', async () => {
  await compare(delegateOf(ALICE, A!, 9n * POKT), 'fails DELEGATION_CLOSED');
  for (const validator of [A!, B!]) await compare(profileOf(validator));
  await compare(delegateOf(ALICE, A!, (await client.balance(ALICE.hex)) - 10_000n), 'rejected INSUFFICIENT_FUNDS');
  await compare(delegateOf(ALICE, A!, 9n * POKT));
  await compare(changeOf('message_send_fee_owner', REFERENDUM.hex, OWNER));
  await compare(submitOf(BOB, [changeOf('message_send_fee', 12_345, REFERENDUM)]));
  await compare(voteOf(A!, 1n, 'yes', A));
  await compare(voteOf(ALICE, 1n, 'yes'));
  await compare(redelegateOf(ALICE, A!, B!, 3n * POKT));
  await compare(undelegateOf(ALICE, A!));
  await compare(withdrawOf(ALICE, A!), 'fails NOTHING_TO_WITHDRAW');
});

test('a dry run equals the receipt for actors', async () => {
  const servicer = stakeOf(BOB, 'servicer');
  for (const stake of [servicer, stakeOf(ALICE, 'application'), stakeOf(BOB, 'gateway')])
    await compare(messages.stake(stake));
  await compare(messages.editStake({ ...servicer, amount: 2n * POKT }));
  await compare(messages.revenueShare({ signer: BOB.hex, shares: [{ address: ALICE.hex, basisPoints: 5 }] }));
  await compare(messages.delegate({ signer: ALICE.hex, gateway: BOB.hex }));
  await compare(messages.undelegate({ signer: ALICE.hex, gateway: BOB.hex }));
  await compare(messages.pause(servicer));
  await compare(messages.unpause(servicer), 'fails UNPAUSE_TOO_EARLY');
  const validator = { ...stakeOf(BOB, 'validator'), serviceUrl: 'node.example:42069' };
  for (const build of [messages.stake, messages.editStake, messages.pause, messages.unstake])
    await compare(build(validator));
});

test('a dry run equals the receipt for groups', async () => {
  const policy = { signer: ALICE.hex, members: [ALICE.hex, BOB.hex], threshold: 2, delayBlocks: 1n };
  const group = messages.groupAddress(policy);
  const message = messages.send({ from: group, to: newAddress(), amount: 4n });
  await compare(messages.createGroup(policy));
  await compare(messages.send({ from: ALICE.hex, to: group, amount: 4n }));
  await compare(messages.propose({ signer: OWNER.hex, message }), 'rejected NOT_MEMBER');
  await compare(messages.propose({ signer: ALICE.hex, message }));
  for (const build of [messages.approve, messages.revoke, messages.approve, messages.execute])
    await compare(build({ signer: BOB.hex, proposal: { id: 1n, message } }));
  assert.equal(await client.balance(group), 0n);
});

test('a dry run equals the receipt for IBC, governance and what had to wait, and follows a changed fee', async () => {
  const transfer = { from: ALICE.hex, channel: 'channel-0', receiver: 'other', amount: 1n };
  await compare(messages.ibcTransfer(transfer), 'fails IBC_UNKNOWN');
  await compare(
    messages.send({ ...transfer, to: BOB.hex, denom: `ibc/${'AB'.repeat(32)}` }),
    'rejected INSUFFICIENT_FUNDS',
  );
  await compare(
    messages.setRateLimit({ signer: OWNER.hex, channel: 'channel-0', maxInflow: 1n, windowMs: 1_000 }),
    'fails IBC_UNKNOWN',
  );
  await compare(withdrawOf(ALICE, A!));
  await compare(executionOf(BOB, 1n, [changeOf('message_send_fee', 12_345, REFERENDUM)]));
  assert.equal((await compare(sendOf(ALICE, BOB.address))).cost.total, 12_345n);
  await compare(messages.daoSend({ signer: OWNER.hex, to: newAddress(), amount: 1n }));
  await compare(featureOf('burn_fees', true, 1_000n, OWNER));
  await compare(upgradeOf(6, 1_000n, OWNER));
  await compare(messages.setOwners({ signer: OWNER.hex, owner: BOB.hex }));
});

test('dry runs leave no trace, and a blank signature stays invalid', async () => {
  const balance = await client.balance(ALICE.hex);
  const transaction = unsigned(sendOf(ALICE, BOB.address, balance - POKT));
  const first = await client.dryRun(transaction);
  assert.equal(first.resultCode, 0);
  assert.deepEqual(await client.dryRun(transaction), first);
  assert.match((await submit(encodeWithBlankSignature(transaction))).error!, /TX_SIGNER_INVALID/);
  await advanceTo(tip + 1n);
  assert.deepEqual([await client.blockTransactions(), await client.balance(ALICE.hex)], [[], balance]);
});

test('a commit between two reads restarts the dry run on the new state', async (t) => {
  const { packed } = api.ledger.persistence;
  const stale = await packed.tip({});
  await advanceTo(tip + 1n);
  t.mock.method(packed, 'tip', async () => stale, { times: 2 });
  assert.equal((await client.dryRun(unsigned(sendOf(ALICE, BOB.address)))).height, tip);
});

test('malformed, signed and expensive transactions are refused before they reach the ledger', async () => {
  const transfer = unsigned(sendOf(ALICE, BOB.address));
  for (const sign_bytes of [
    'ff',
    toHex(signTransaction(transfer, ALICE.seed).bytes),
    `${toHex(signedBytes(transfer))}00`,
  ])
    refused(await api.node.post(PATH, { sign_bytes }), 400, 'INVALID_REQUEST');
  const session = { signer: BOB.hex, servicer: BOB.hex, application: ALICE.hex, service: '0001', sessionHeight: 1n };
  const proof = messages.reportProof({ ...session, fisherman: BOB.hex, record: '01', path: [] });
  await assert.rejects(client.dryRun(unsigned(proof)), { code: 'DRY_RUN_UNSUPPORTED' });
  refused(await api.node.post(PATH, { sign_bytes: toHex(doubleSign(A!, 3n, 8n)) }), 400, 'DRY_RUN_UNSUPPORTED');
  refused(await api.node.post(PATH, { sign_bytes: '00'.repeat(40_000) }), 413, 'BODY_TOO_LARGE');
});

test('dry runs beyond their limit get 503, and submissions go on', async (t) => {
  const peers = healthyPeers();
  let release!: () => void;
  const held = new Promise<void>((resolve) => (release = resolve));
  const dryRun = t.mock.fn((body: { signBytes: Uint8Array }) => held.then(() => api.ledger.dryRun(body.signBytes)));
  Object.assign(peers.utility, { dryRun });
  const node = await startNode(peers, { max_concurrent_dry_runs: 1 });
  t.after(() => node.behaviour.stop());
  const request = { sign_bytes: toHex(signedBytes(unsigned(sendOf(ALICE, BOB.address)))) };
  const first = node.post(PATH, request);
  await until('the first dry run', () => dryRun.mock.callCount() === 1);
  refused(await node.post(PATH, request), 503, 'RPC_BUSY');
  assert.equal((await node.post('/v1/client/broadcast_tx_sync', { raw_hex_bytes: '01' })).status, 200);
  release();
  assert.equal((await first).body.result_code, 0);
});
