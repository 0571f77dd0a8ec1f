import { formatLedgerError } from '../components/values.tsx';

/** An error of the ledger or the node as a sentence for the holder, without its code. */
export function explain(error: string): string {
  const text = formatLedgerError(error).replace(/^[A-Z_]+: /, '');
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[\w)]$/.test(text) ? '.' : '');
}
