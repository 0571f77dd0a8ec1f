import { encodeBody } from '#chain/blocks/body.ts';
import { hashAt } from '#chain/encoding/hash-list.ts';
import { AMOUNT_BYTES, amountAt, packBalances } from '#chain/state/balance-list.ts';
import { packReceipts } from '#chain/transactions/receipts.ts';
import { viewOf } from '#wasm/slices.ts';
import type { AccountRow, ChangeSet, ReceiptRow } from '../protocol.ts';
import type { Reply, Request } from '../store.ts';

/** The request `stage` with an object for each transaction and balance, which is easier to write in a test. */
export interface StageRows {
  header: Uint8Array;
  transactions: Uint8Array[];
  changes: ChangeSet;
  receipts: ReceiptRow[];
  skipsSave?: boolean;
}

export function packStage({ transactions, changes: all, receipts, ...rest }: StageRows): Request<'stage'> {
  const { accounts, ...changes } = all;
  const body = encodeBody(transactions);
  return { ...rest, body, receipts: packReceipts(receipts), balances: packBalances(accounts), changes };
}

/** By default it reads nothing, at the tip. */
export type ReadRows = Partial<Omit<Request<'read'>, 'accounts'> & { accounts: Uint8Array[] }>;
/** Accounts without funds are omitted. */
export type RowsRead = Omit<Reply<'read'>, 'amounts' | 'replayed'> & { accounts: AccountRow[]; replayed: Uint8Array[] };

/** The request `read` with an object for each address and key. */
export async function readRows(
  read: (request: Request<'read'>) => Promise<Reply<'read'>>,
  { at = null, accounts = [], pools = [], replayKeys = new Uint8Array(), ...records }: ReadRows,
): Promise<RowsRead> {
  const { amounts, replayed, ...rest } = await read({
    ...records,
    at,
    pools,
    replayKeys,
    accounts: Buffer.concat(accounts),
  });
  const rows = accounts.map((address, i) => ({ address, amount: amountAt(viewOf(amounts), i * AMOUNT_BYTES) }));
  return {
    ...rest,
    accounts: rows.filter(({ amount }) => amount > 0n),
    replayed: replayed.map((index) => hashAt(replayKeys, index)),
  };
}
