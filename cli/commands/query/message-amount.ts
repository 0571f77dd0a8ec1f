import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { NATIVE_DENOM } from '#chain/ibc/paths.ts';

interface Tokens {
  readonly amount?: string;
  readonly denom?: string;
  readonly voucher?: Tokens;
}

/** The amount of a message from the API, if it has one. A bare number is always uPOKT. */
export function messageAmount(message: object): string | undefined {
  const { amount, denom = NATIVE_DENOM } = (message as Tokens).voucher ?? (message as Tokens);
  return amount === undefined || denom === NATIVE_DENOM ? amount : `${amount} ${denom}`;
}

/** What a batch, a proposal or a referendum has paid. A message with an amount of its own shows its payment itself. */
export function innerPayments({ tx, payments = [] }: CommittedTx): NonNullable<CommittedTx['payments']> {
  return messageAmount(tx.txMsg.message) === undefined ? payments : [];
}
