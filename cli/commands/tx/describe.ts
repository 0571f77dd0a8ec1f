import type { UnsignedTransaction } from '../../../actors/pocket/chain/transactions/transaction.ts';
import { escapeCodeUnit } from '../../../runtime/logging/printable.ts';
import { type Json, toTransactionFile } from '../../../sdk/client/transactions/transaction-file.ts';

/** A longer value takes several lines of a terminal. */
const LONG_VALUE = 200;

/**
 * Every signed field, decoded from the bytes that are signed. The file's author is not trusted, so long values come first, where they
 * cannot scroll the recipient and the amount off the screen.
 */
export function describeTransaction(transaction: UnsignedTransaction): string[] {
  const { network_id, valid_until_height, nonce, signer, message } = toTransactionFile(transaction);
  const rows = Object.entries<Json>({ network_id, valid_until_height, nonce, signer, ...message })
    .map(([name, value]) => ({ name, text: valueText(value) }))
    .sort((a, b) => Number(b.text.length > LONG_VALUE) - Number(a.text.length > LONG_VALUE));
  const width = Math.max(...rows.map(({ name }) => name.length));
  return [
    ...rows.map(({ name, text }) => `${name.padEnd(width)}  ${text}`),
    "Amounts are in uPOKT (1 POKT = 1,000,000 uPOKT) unless a denom is shown. The signer also pays the network's fee.",
  ];
}

/** Anything but one ASCII word is shown as JSON. Escapes keep padding from imitating a row, and other scripts from imitating an address. */
function valueText(value: Json): string {
  if (typeof value === 'string' && /^[!#-~]+$/.test(value)) return value;
  return JSON.stringify(value).replace(/[^ -~]|(?<= ) /g, escapeCodeUnit);
}
