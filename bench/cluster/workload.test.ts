import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { PlainTransferReader } from '#chain/transactions/plain-transfer.ts';
import { decodeTransaction, signedBytes, transactionHash } from '#chain/transactions/transaction.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { NETWORK_ID, VALID_BLOCKS, Workload } from './workload.ts';

test('the accounts sign distinct, valid transfers in turn, which expire after the given height', () => {
  const workload = new Workload(7);
  const supply = workload.supply();
  const [nonces, recipients] = [new Set(), new Set()];
  for (let index = 0; index < 100; index++) {
    // The encoding of the height grows on the way.
    const height = BigInt(index >> 2) * 1_000n;
    const signed = supply.next(height);
    const bytes = Buffer.from(signed.bytes, 'hex');
    const transfer = decodeTransaction(bytes);
    assert.ok(transfer.message.type === 'utility.MessageSend');
    assert.ok(verify(transfer.publicKey, signedBytes(transfer), transfer.signature));
    assert.equal(signed.hash, toHex(transactionHash(bytes)));
    assert.equal(transfer.validUntilHeight, height + VALID_BLOCKS);
    assert.equal(toHex(transfer.message.from), toHex(addressOf(transfer.publicKey)));
    assert.equal(toHex(transfer.message.from), toHex(workload.address(index % 7)));
    assert.equal(transfer.maxFee, 20_000n);
    assert.ok(new PlainTransferReader(bytes, NETWORK_ID).read(0, bytes.length));
    nonces.add(transfer.nonce);
    recipients.add(toHex(transfer.message.to));
  }
  assert.deepEqual([nonces.size, recipients.size], [100, 7]);
});
