/** What a relayer has paid for: the messages of those transactions that passed its proxy and are in a block. */
import assert from 'node:assert/strict';
import { Tx } from 'cosmjs-types/cosmos/tx/v1beta1/tx';
import type { CosmosPeer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { packIbcMessage } from '#chain/ibc/messages.ts';
import { decodeTransaction, transactionHash } from '#chain/transactions/transaction.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { PotorooNode } from '../support/potoroo-node.ts';
import type { FaultyProxy } from './proxy/proxy.ts';

/** The number of messages of each type, such as `RecvPacket`. */
type Payments = Record<string, number>;

export function paidOnPotoroo(proxy: FaultyProxy, node: PotorooNode): Promise<Payments> {
  return countMessages(proxy, async (bytes) => {
    const { message, validUntilHeight: lastHeight } = decodeTransaction(bytes);
    const receipt = await node.receipt({ bytes, hash: transactionHash(bytes), lastHeight });
    if (!receipt) return [];
    assert.equal(receipt.code, 0, receipt.error);
    return message.type === 'utility.MessageIbc'
      ? message.messages.map((one) => packIbcMessage(one).typeUrl)
      : [message.type];
  });
}

export function paidOnCosmos(proxy: FaultyProxy, { chain }: CosmosPeer): Promise<Payments> {
  return countMessages(proxy, async (bytes) => {
    const found = await chain.rpc.transaction(toHex(sha256(bytes)).toUpperCase());
    if (found === undefined) return [];
    assert.equal(found.code, 0, found.log);
    return Tx.decode(bytes).body!.messages.map(({ typeUrl }) => typeUrl);
  });
}

async function countMessages(proxy: FaultyProxy, typesOf: (bytes: Uint8Array) => Promise<string[]>): Promise<Payments> {
  const payments: Payments = {};
  for (const sent of proxy.transactions.keys()) {
    for (const type of await typesOf(fromHex(sent))) {
      const name = type.replace(/.*\.(Msg|Message)/, '');
      payments[name] = (payments[name] ?? 0) + 1;
    }
  }
  return payments;
}
