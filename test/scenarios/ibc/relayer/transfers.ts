import assert from 'node:assert/strict';
import type { CosmosTransfer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { LoadedKey } from '#keys/keystore.ts';
import { until } from '#test/support/command.ts';
import { WAIT_LIMIT_MS } from '../cosmos/cli.ts';
import type { Leg } from '../cosmos/leg.ts';
import type { PotorooNode } from '../support/potoroo-node.ts';

/** A transfer of one token. */
export function transferOn({ from, to, sent }: Leg): CosmosTransfer {
  return { channel: from.channel, receiver: to.user.address, denom: sent.denom, amount: 1n };
}

/** Sends without starting a command, and waits for the block. */
export function sendFromPotoroo(node: PotorooNode, key: LoadedKey, transfer: CosmosTransfer): Promise<void> {
  const { timeoutMs = 3_600_000, ...terms } = transfer;
  const timeoutNs = BigInt(Date.now() + timeoutMs) * NS_PER_MS;
  return commit(node, key, {
    type: 'utility.MessageTransfer',
    from: fromHex(key.address),
    memo: '',
    ...terms,
    timeoutNs,
  });
}

export async function commit(node: PotorooNode, { seed }: LoadedKey, message: Message): Promise<void> {
  const signed = await node.sign(message, seed);
  await node.submit(signed);
  assert.equal((await until('a receipt', () => node.receipt(signed), WAIT_LIMIT_MS))?.code, 0);
}
