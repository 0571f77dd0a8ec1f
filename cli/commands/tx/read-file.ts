import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { checkMemos } from '#sdk/client/transactions/check-memos.ts';
import type { SignedTransaction } from '#sdk/client/transactions/sign.ts';
import { invalidFile, isSigned, parseTransactionFile } from '#sdk/client/transactions/transaction-file.ts';

/** The largest transaction twice in hex, as UTF-16, with room to spare. */
const MAX_FILE_BYTES = 16 * 2 ** 20;

/** @throws TX_FILE_INVALID, TX_MEMO_INVALID, FILE_UNUSABLE */
export function readTransaction(name: string): UnsignedTransaction | SignedTransaction {
  const file = { name, code: 'TX_FILE_INVALID', maxBytes: MAX_FILE_BYTES };
  const transaction = parseTransactionFile(parseJson(readText(file), file));
  // Another program may have made it, and even a dry run shows the memo to a node.
  checkMemos(transaction.message, transaction.memo);
  return transaction;
}

/** Reads files whose messages go into another transaction. They are of one network. @throws as readTransaction */
export function readParts(names: readonly string[], networkId: string | undefined): UnsignedTransaction[] {
  const parts = names.map(readTransaction);
  for (const [index, part] of parts.entries()) {
    const refuse = (reason: string) => invalidFile(`${names[index]} ${reason}`);
    const network = networkId ?? parts[0]!.networkId;
    const first = parts.findIndex(({ nonce }) => nonce === part.nonce);
    if (isSigned(part)) throw refuse('is signed, so it could also be committed alone. Use --generate-only');
    if (part.networkId !== network) throw refuse(`is for the network ${part.networkId}, not ${network}`);
    if (part.memo) throw refuse('has a memo, which would be lost. Send it alone');
    if (first < index) throw refuse(`repeats ${names[first]}. To send a message twice, generate it twice`);
  }
  return parts;
}
