import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import { checkAllPayees, checkPayee } from '#chain/transactions/payees.ts';
import { PARTIES_BYTES } from '#chain/transactions/receipts.ts';
import type { TransactionBatch } from '../batch/transaction-batch.ts';

/** It creates no object for almost any plain transfer. @throws TX_RECIPIENT_REFERENDUM */
export function checkPayeesAt(batch: TransactionBatch, index: number): void {
  const other = batch.other(index);
  const at = index * PARTIES_BYTES + ADDRESS_BYTES;
  if (other !== null) checkAllPayees(other.transaction.message);
  else if (batch.parties[at] === REFERENDUM_ADDRESS[0]) checkPayee(batch.parties.subarray(at, at + ADDRESS_BYTES));
}
