import { listBalances } from '../../../actors/pocket/api/routes/holders/accounts.ts';
import { type BalanceEntry, listBalanceChanges } from '../../../actors/pocket/api/routes/holders/balance-changes.ts';
import { api } from '../../data/api.ts';
import type { ChangeRequest } from '../../data/changes.ts';
import { type CursorPage, fillPage } from '../../data/fill-page.ts';
import { reasonName } from '../../text/message.ts';
import { type Column, Table } from '../table.tsx';
import { Address, Amount, ChainText, formatAmount, Height, Hex, Memo, Time } from '../values.tsx';

/** `balance` is the account's at the end of the block. */
type Row = BalanceEntry & { readonly balance?: string | undefined };
type ChangePage = CursorPage<Row> & { readonly pruned_below?: number | undefined };

/** Reads a page. If it skips none of an account's blocks, one more request gives their balances. */
export async function loadChanges(request: ChangeRequest, size: number, cursor?: string): Promise<ChangePage> {
  const page = await fillPage(size, cursor, async (paging) => {
    const { changes, ...rest } = await api.call(listBalanceChanges, { ...request, ...paging });
    return { ...rest, rows: changes };
  });
  const { address, reason, type, direction } = request;
  if (!address || reason || type || direction || page.rows.length === 0) return page;
  const above = Math.max(...page.rows.map(({ height }) => height)) + 1;
  const { balances } = await api.call(listBalances, { address, cursor: `${above}-0`, per_page: size + 1 });
  const balanceAt = (at: number) => balances.find(({ height }) => height <= at)?.amount;
  return { ...page, rows: page.rows.map((row) => ({ ...row, balance: balanceAt(row.height) })) };
}

const CAUSE: readonly Column<Row>[] = [
  { name: 'Block', class: 'end', cell: ({ height }) => <Height value={height} /> },
  { name: 'Age', hasLabel: false, cell: ({ timestamp_ms }) => <Time atMs={timestamp_ms} /> },
  {
    name: 'Transaction',
    hasLabel: false,
    cell: ({ hash }) => hash && <Hex value={hash} what="hash" view="transaction" />,
  },
  { name: 'Reason', hasLabel: false, cellClass: 'written', cell: (row) => <Reason {...row} /> },
];
const ACCOUNT: Column<Row> = { name: 'Account', cell: ({ address }) => <Address value={address} /> };
const EFFECT: readonly Column<Row>[] = [
  {
    name: 'Counterparty',
    cell: ({ foreign_address, counterparty }) =>
      foreign_address ? (
        <span class="excerpt">
          <ChainText value={foreign_address} />
        </span>
      ) : (
        counterparty !== '' && <Address value={counterparty} />
      ),
  },
  { name: 'Change', class: 'end sum', hasLabel: false, cell: (row) => <Change {...row} /> },
];
const BALANCE: Column<Row> = {
  name: 'Balance after block',
  class: 'end',
  cell: ({ balance }) => balance && <Amount value={balance} />,
};

export function ChangeTable({ page: { rows, next_cursor }, hasAccounts }: { page: ChangePage; hasAccounts?: boolean }) {
  return (
    <Table
      rows={rows}
      columns={[...CAUSE, ...(hasAccounts ? [ACCOUNT] : []), ...EFFECT, ...(rows[0]?.balance ? [BALANCE] : [])]}
      keyOf={({ cursor }) => cursor}
      empty={next_cursor === undefined ? 'No balance changes.' : 'None found yet. The next page searches further.'}
    />
  );
}

function Reason({ reason, detail, memo }: Row) {
  return (
    <>
      {reasonName(reason)}{' '}
      {detail && (
        <span class="soft">
          <ChainText value={detail} />
        </span>
      )}
      <Memo value={memo} />
    </>
  );
}

function Change({ amount, burned }: Row) {
  if (burned !== '0') return <span class="tag down">{formatAmount(burned)} of stake burned</span>;
  return BigInt(amount) > 0n ? (
    <span class="received">
      +<Amount value={amount} />
    </span>
  ) : (
    <Amount value={amount} />
  );
}
