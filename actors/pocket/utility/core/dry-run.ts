import { joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { BalanceCause } from '#chain/state/balance-changes.ts';
import { AMOUNT_BYTES, setAmount } from '#chain/state/balance-list.ts';
import { requireKeyProof, stakesNeedingProof } from '#chain/transactions/key-proof.ts';
import { parseCreated } from '#chain/transactions/receipts.ts';
import { RESULT_OK } from '#chain/transactions/submission-codes.ts';
import { decodeSignBytes, encodeWithBlankSignature } from '#chain/transactions/transaction.ts';
import { viewOf } from '#wasm/slices.ts';
import type { DryRunReply } from '../protocol.ts';
import { TransactionBatch } from './ledger/batch/transaction-batch.ts';
import { beginBlock, forecastEach } from './ledger/forecast/forecast.ts';
import { forecastExecution } from './ledger/forecast/referendum.ts';
import { toResult } from './ledger/result-codes.ts';
import { feeOf } from './ledger/rules.ts';
import { Admission, type TipView } from './mempool/admission.ts';
import type { Mempool } from './mempool/mempool.ts';
import { type TrialBlock, tipRecords } from './reads/views.ts';

/** A batch of one transaction, as if its payer had signed it. @throws TX_* */
export function assumeSigned(signBytes: Uint8Array, networkId: string): TransactionBatch {
  const bytes = encodeWithBlankSignature(decodeSignBytes(signBytes));
  const batch = new TransactionBatch(splitByteList(joinByteList([bytes])), networkId).hash();
  batch.adopt(0, { ...batch.decode(0), isPayersKey: true });
  return batch;
}

/**
 * Admits a transaction as a node would, and applies it as the first of a block that is never ended.
 * @param scratch an empty mempool, which is empty again afterwards
 */
export function dryRun(batch: TransactionBatch, next: TrialBlock, scratch: Mempool): DryRunReply {
  const { height, rules, accounts, replayed } = next;
  const prepared = batch.decode(0);
  const balance = accounts.get(prepared.sender);
  const execution = forecastExecution(prepared, next);
  const unchanged = {
    height: height - 1n,
    balanceBefore: balance,
    balanceAfter: balance,
    ...(execution && { execution }),
  };
  const refused = ({ code, message }: { code: number; message: string }): DryRunReply => ({
    ...unchanged,
    isAccepted: false,
    code,
    error: message,
    created: [],
    charges: { fee: 0n, stateGrowth: 0n, serviceFee: 0n },
  });
  const [refusal] = admit(batch, next, scratch).reply.refusals;
  if (refusal !== undefined) return refused(refusal);
  const ledger = beginBlock(next);
  try {
    ledger.admit(prepared, replayed.length > 0);
  } catch (error) {
    return refused(toResult(error, rules.token));
  }
  const { code, error: text } = ledger.apply(prepared, 0);
  const paidFor = (wanted: BalanceCause['reason']): bigint =>
    ledger.history.balanceChanges
      .filter(({ address, reason }) => address === prepared.sender && reason === wanted)
      .reduce((sum, { amount }) => sum - amount, 0n);
  return {
    ...unchanged,
    balanceAfter: accounts.get(prepared.sender),
    isAccepted: true,
    code,
    error: code === RESULT_OK ? '' : text,
    created: code === RESULT_OK ? parseCreated(text) : [],
    charges: { fee: feeOf(rules, prepared), stateGrowth: paidFor('state_growth'), serviceFee: paidFor('service_fee') },
  };
}

/** The steps of `BatchAdmitter`, without the signature. */
function admit(batch: TransactionBatch, next: TrialBlock, scratch: Mempool): Admission {
  const { rules, height } = next;
  const admission = new Admission(batch, 'submit', scratch, rules.token);
  admission.precheck(rules, height);
  if (admission.remaining().length === 0) return admission;
  try {
    for (const stake of stakesNeedingProof(batch.decode(0).transaction.message, rules.params))
      requireKeyProof(stake, rules.networkId, height);
  } catch (error) {
    admission.refuse(0, error);
  }
  admission.admit(tipViewOf(batch, next), rules);
  scratch.drop(scratch.page(0, scratch.size));
  return admission;
}

function tipViewOf(batch: TransactionBatch, next: TrialBlock): TipView {
  const { height, rules, view, accounts, replayed } = next;
  const prepared = batch.decode(0);
  const { message } = prepared.transaction;
  const balances = new Uint8Array(AMOUNT_BYTES);
  setAmount(viewOf(balances), 0, accounts.get(prepared.sender));
  const hasRecipient = message.type !== 'utility.MessageSend' || accounts.exists(toHex(message.to));
  return {
    ...tipRecords(view, [prepared], rules, height - 1n),
    balances,
    hasRecipient: Uint8Array.of(Number(hasRecipient)),
    forecasts: new Map(forecastEach([prepared], next).entries()),
    replayed: new Set(replayed),
  };
}
