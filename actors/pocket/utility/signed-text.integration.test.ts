import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { bodyRoot, decodeBlock, encodeBlock } from '#chain/blocks/block.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { transactionText } from '#chain/transactions/signed-text.ts';
import {
  decodeTransaction,
  encodeTransaction,
  signedPart,
  signTransaction,
  type Transaction,
  transactionHash,
} from '#chain/transactions/transaction.ts';
import { until } from '#test/support/command.ts';
import type { RealLedger } from '#test/support/real-ledger.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import { prepareTransaction } from './core/ledger/prepared-transaction.ts';
import { doubleSign } from './testing/chain.ts';
import { testDatabase } from './testing/database.ts';
import { changeOf, genesisText, NETWORK, send, sendOf, testKeys } from './testing/fixtures.ts';

const [ALICE, BOB, LEADER] = testKeys(1, 2, 3);
const PAYMENT = sendOf(ALICE, BOB.address, 7n);
const UNSIGNED = {
  message: PAYMENT,
  nonce: 'n',
  networkId: NETWORK,
  validUntilHeight: 10n,
  maxFee: 20_000n,
  signsText: true,
};
const TEXT = transactionText(UNSIGNED, { addressPrefix: 'acme', token: 'ACME' });
const SIGNED = encodeTransaction({
  ...UNSIGNED,
  publicKey: ALICE.publicKey,
  signature: sign(ALICE.seed, Buffer.from(TEXT)),
});

const altered = (changes: object): Uint8Array =>
  encodeTransaction({ ...decodeTransaction(SIGNED), ...changes } as Transaction);

const codesOf = async (node: RealLedger, ...all: Uint8Array[]) =>
  (await node.trySubmit(...all)).map(({ code }) => code);

const database = await testDatabase();

function start(schema: string, protocol_version = 6): Promise<RealLedger> {
  const entries = {
    protocol_version,
    address_prefix: 'acme',
    token: 'ACME',
    allow_v1_transactions: true,
    params: { acl_owner: ALICE.hex },
  };
  return database.startLedger(schema, genesisText([LEADER], [[ALICE, 1_000_000n]], entries));
}

async function assertInvalidInBlock(node: RealLedger, bytes: Uint8Array, message: RegExp): Promise<void> {
  const { header } = decodeBlock((await node.propose()).block);
  const block = encodeBlock({ header: { ...header, bodyRoot: bodyRoot([bytes]) }, transactions: [bytes] });
  await assert.rejects(node.execute(block), { code: 'BLOCK_INVALID', message });
}

test('a signed text is gossiped, survives a restart, and is executed once, also by a node that has not seen it', async () => {
  const [first, follower] = [await start('proposer'), await start('follower')];
  const both = [SIGNED, send(ALICE, BOB.address, 1n, 'plain')];
  assert.deepEqual(
    both.map((bytes) => prepareTransaction(bytes).weight),
    [9, 1],
  );
  assert.deepEqual(await codesOf(first, ...both), [0, 0]);
  assert.ok(first.told.includes('gossip'));
  await database.stop(first);
  const proposer = await start('proposer');
  await until('the journal is read', async () => (await proposer.pending()) === 2);
  assert.equal((await proposer.decide(follower)).length, 2);
  assert.deepEqual(await codesOf(follower, SIGNED), [95]);

  const sql = connect(database.urlOf('follower'), 'follower');
  const rows = await sql`select amount, max_fee, memo from transaction_by_hash(${toHex(transactionHash(SIGNED))})`
    .values()
    .finally(() => sql.end());
  assert.deepEqual([...rows], [['7', '20000', '']]);
});

test('before version 6 it is refused everywhere, and a peer that sends it is not penalized', async () => {
  const node = await start('early', 5);
  const reason = /TX_UNKNOWN_MESSAGE: A signature over text needs protocol version 6/;
  assert.deepEqual(await codesOf(node, SIGNED), [131]);
  assert.match((await node.dryRun(signedPart(SIGNED))).error, reason);
  await assertInvalidInBlock(node, SIGNED, reason);
  assert.ok(!node.told.includes('gossip'));

  const plain = send(ALICE, BOB.address, 1n, 'plain');
  await node.receive('transactions', {
    transactions: joinByteList([SIGNED, plain]),
    peerId: 'ahead',
    isForwarded: false,
  });
  await until('the plain transfer is forwarded', () => node.told.includes('gossip'));
  assert.deepEqual([await node.pending(), node.told.includes('worthless')], [1, false]);
});

test('a signature is valid only for the form that the flag selects, and for no altered transaction', async () => {
  const node = await start('forms');
  const changes = [
    { signsText: false },
    { nonce: 'm' },
    { memo: 'x' },
    { maxFee: 20_001n },
    { message: { ...PAYMENT, amount: 8n } },
  ];
  for (const bytes of [signTransaction(UNSIGNED, ALICE.seed).bytes, ...changes.map(altered)]) {
    assert.deepEqual(await codesOf(node, bytes), [10]);
    await assertInvalidInBlock(node, bytes, /TX_SIGNATURE_INVALID/);
  }
  assert.deepEqual(
    await codesOf(node, altered({ publicKey: BOB.publicKey, signature: sign(BOB.seed, Buffer.from(TEXT)) })),
    [3],
  );
});

test('the flag needs one of eight messages, a network and a maximum fee', async () => {
  const node = await start('limits');
  const changes = [
    { message: { type: 'utility.MessageBatch', signer: ALICE.address, messages: [PAYMENT, PAYMENT] } },
    { message: changeOf('message_send_fee', 1n, ALICE) },
    { networkId: '', validUntilHeight: 0n },
    { maxFee: undefined },
  ];
  for (const bytes of changes.map(altered)) {
    assert.deepEqual([await codesOf(node, bytes), (await node.dryRun(signedPart(bytes))).code], [[332], 332]);
    await assertInvalidInBlock(node, bytes, /TX_SIGNATURE_INVALID/);
  }
});

test('the flag has one encoding, and evidence cannot have it', () => {
  for (const tail of [[0], [2], [0x81, 0], [1, 0x40, 1]])
    assert.throws(() => decodeTransaction(Uint8Array.of(...SIGNED.subarray(0, -1), ...tail)), {
      code: 'TX_NOT_CANONICAL',
    });
  assert.throws(() => decodeTransaction(Uint8Array.of(...doubleSign(LEADER, 1n, 8n), 0x40, 1)), {
    code: 'TX_EVIDENCE_INVALID',
  });
});
