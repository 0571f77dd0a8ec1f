import { explainLedgerError } from '../../actors/pocket/api/text/ledger-errors.ts';
import { formatAddress, formatAmount } from '../components/values.tsx';

/** An error of the ledger or the node as a sentence for the holder, without its code. */
export function explain(error: string): string {
  const text = explainLedgerError(error, { amount: formatAmount, address: formatAddress }).replace(/^[A-Z_]+: /, '');
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[\w)]$/.test(text) ? '.' : '');
}
