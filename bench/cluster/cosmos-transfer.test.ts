import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { addressOf } from '#chain/encoding/address.ts';
import { fromBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import * as sdk from '#chain/gen/cosmos/sdk_pb.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { createCosmosEncoder } from './cosmos-transfer.ts';
import { NETWORK_ID, Workload } from './workload.ts';

test("the SDK gets Potoroo's transfers as signed MsgSend transactions, with each account's sequence numbers in order", () => {
  const workload = new Workload(3);
  const [supply, potoroo] = [workload.supply(0, createCosmosEncoder(workload)), workload.supply()];
  // The encoding of the sequence number grows at 1 and at 128.
  for (let index = 0; index < 3 * 130; index++) {
    const signed = supply.next(0n);
    const bytes = Buffer.from(signed.bytes, 'hex');
    assert.equal(signed.hash, hash('sha256', bytes));
    const { bodyBytes, authInfoBytes, signatures } = fromBinary(sdk.TxRawSchema, bytes);
    const send = fromBinary(sdk.MsgSendSchema, fromBinary(sdk.TxBodySchema, bodyBytes).messages[0]!.value);
    const { message } = decodeTransaction(Buffer.from(potoroo.next(0n).bytes, 'hex'));
    assert.ok(message.type === 'utility.MessageSend');
    assert.deepEqual(
      [fromBech32(send.fromAddress, 'cosmos'), fromBech32(send.toAddress, 'cosmos'), send.amount[0]!.amount],
      [toHex(message.from), toHex(message.to), String(message.amount)],
    );
    const { signerInfos, fee } = fromBinary(sdk.AuthInfoSchema, authInfoBytes);
    assert.deepEqual([signerInfos[0]!.sequence, fee!.amount[0]!.amount], [BigInt(index) / 3n, '10000']);
    const { key } = fromBinary(sdk.PubKeySchema, signerInfos[0]!.publicKey!.value);
    assert.equal(toHex(addressOf(key)), toHex(message.from));
    const accountNumber = BigInt(`0x1${toHex(message.from).slice(0, 12)}`);
    const signDoc = create(sdk.SignDocSchema, { bodyBytes, authInfoBytes, chainId: NETWORK_ID, accountNumber });
    assert.ok(verify(key, toBinary(sdk.SignDocSchema, signDoc), signatures[0]!));
  }
});
