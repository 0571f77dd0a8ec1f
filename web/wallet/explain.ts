import { formatLedgerError } from '../data/network-text.ts';
import { capitalize } from '../text/format.ts';

/** An error of the ledger or the node as a sentence for the holder, without its code. */
export function explain(error: string): string {
  const text = formatLedgerError(error).replace(/^[A-Z_]+: /, '');
  return capitalize(text) + (/[\w)]$/.test(text) ? '.' : '');
}
