import type { UnsignedTransaction } from '../../../actors/pocket/chain/transactions/transaction.ts';
import { readText } from '../../../runtime/files/file.ts';
import { parseJson } from '../../../runtime/files/text.ts';
import type { SignedTransaction } from '../../../sdk/client/transactions/sign.ts';
import { parseTransactionFile } from '../../../sdk/client/transactions/transaction-file.ts';

/** The largest transaction twice in hex, as UTF-16, with room to spare. */
const MAX_FILE_BYTES = 16 * 2 ** 20;

/** @throws TX_FILE_INVALID, FILE_UNUSABLE */
export function readTransaction(name: string): UnsignedTransaction | SignedTransaction {
  const file = { name, code: 'TX_FILE_INVALID', maxBytes: MAX_FILE_BYTES };
  return parseTransactionFile(parseJson(readText(file), file));
}
