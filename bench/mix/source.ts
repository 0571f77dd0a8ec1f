import { randomInt, randomUUID } from 'node:crypto';
import { sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import type { LoadAccount } from '#local-network/load/accounts.ts';
import type { SignedTransaction } from '#local-network/load/transactions.ts';
import { NETWORK_ID, VALID_BLOCKS, type Workload } from '../cluster/workload.ts';

/** Among this many transactions, one is a batch and one a delegation. */
const PERIOD = 100;
export const BATCH_SENDS = 10;
/** The default of `minimum_delegation`. */
const DELEGATION_UPOKT = 1_000_000n;
const MAX_FEE_UPOKT = 100_000_000n;

export function sign(message: Message, seed: Uint8Array, validUntilHeight: bigint): SignedTransaction {
  const transaction = { message, nonce: randomUUID(), networkId: NETWORK_ID, validUntilHeight, maxFee: MAX_FEE_UPOKT };
  const { bytes, hash } = signTransaction(transaction, seed);
  return { bytes: toHex(bytes), hash: toHex(hash) };
}

/** The workload's transfers, among which random holders send batches and delegations. */
export function createMixedSource(
  workload: Workload,
  holders: readonly LoadAccount[],
  validators: readonly Uint8Array[],
): { next(height: bigint): SignedTransaction } {
  const batchOf = (holder: LoadAccount): Message => ({
    type: 'utility.MessageBatch',
    signer: holder.address,
    messages: Array.from({ length: BATCH_SENDS }, () => sendOf(holder, workload.address(randomInt(workload.accounts)))),
  });
  const delegationOf = (holder: LoadAccount): Message => ({
    type: 'utility.MessageStakeDelegate',
    signer: holder.address,
    validator: validators[randomInt(validators.length)]!,
    amount: DELEGATION_UPOKT,
  });
  const others = new Map([
    [0, batchOf],
    [PERIOD / 2, delegationOf],
  ]);
  const transfers = workload.supply();
  let index = 0;
  return {
    next(height) {
      const messageOf = others.get(index++ % PERIOD);
      if (messageOf === undefined) return transfers.next(height);
      const holder = holders[randomInt(holders.length)]!;
      return sign(messageOf(holder), holder.seed, height + VALID_BLOCKS);
    },
  };
}
