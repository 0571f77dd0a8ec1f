import type { CommittedTx } from '../../actors/pocket/api/routes/transactions/transactions.ts';
import { movedBy, stakeRecipientOf } from '../data/message.ts';
import { UNKNOWN } from '../text/format.ts';
import { messageName } from '../text/message.ts';
import { type Column, Table } from './table.tsx';
import { Address, Amount, formatAmount, Height, Hex, Memo, Time } from './values.tsx';

interface TransactionsProps {
  readonly transactions: readonly CommittedTx[];
  /** The account whose list this is. Amounts that it sent or received get a sign. */
  readonly of?: string;
  /** False for the transactions of a single block. */
  readonly hasHeights?: boolean;
}

const BLOCK_COLUMNS: readonly Column<CommittedTx>[] = [
  { name: 'Block', class: 'end', cell: ({ height }) => <Height value={height} /> },
  { name: 'Age', hasLabel: false, cell: (row) => row.timestamp_ms !== undefined && <Time atMs={row.timestamp_ms} /> },
];

const COLUMNS: readonly Column<CommittedTx>[] = [
  { name: 'Transaction', hasLabel: false, cell: ({ tx }) => <Hex value={tx.hash} what="hash" view="transaction" /> },
  {
    name: 'Type',
    hasLabel: false,
    cell: ({ message_type, tx }) => (
      <>
        {messageName(message_type)}
        <Memo value={tx.txMsg.memo} />
      </>
    ),
  },
  { name: 'Result', hasLabel: false, cell: ({ result_code }) => <Result code={result_code} /> },
  {
    name: 'From',
    class: 'wide',
    cell: (row) => <Address value={row.payees && row.payments ? row.payments[0]!.from : row.signer_addr} />,
  },
  { name: 'To', class: 'wide', cell: (row) => <Recipient {...row} /> },
];

export function Transactions({ transactions, of, hasHeights = true }: TransactionsProps) {
  const columns: Column<CommittedTx>[] = [
    ...(hasHeights ? BLOCK_COLUMNS : []),
    ...COLUMNS,
    {
      name: 'Amount',
      class: 'end sum',
      hasLabel: false,
      cell: (row) => (
        <>
          <Sum transaction={row} of={of} />
          <Fee {...row} />
        </>
      ),
    },
  ];
  return <Table rows={transactions} columns={columns} keyOf={({ tx }) => tx.hash} empty="No transactions." />;
}

/** Whether a committed transaction succeeded. */
export function Result({ code }: { code: number }) {
  return code === 0 ? <span class="tag result up">succeeded</span> : <span class="tag result down">failed</span>;
}

function Sum({ transaction, of }: { transaction: CommittedTx; of: string | undefined }) {
  const tokens = movedBy(transaction, of);
  if (tokens === null) return <span class="soft">{UNKNOWN}</span>;
  const amount = <Amount value={tokens.amount} denom={tokens.denom} />;
  if (transaction.result_code !== 0) return <s>{amount}</s>;
  return (
    <span class={tokens.sign === '+' ? 'received' : undefined}>
      {tokens.sign}
      {amount}
    </span>
  );
}

/** All that the signer paid, or the fixed fee if the node did not record the rest. */
function Fee({ cost, tx }: CommittedTx) {
  return (
    <small class="fee soft">
      {cost ? 'Fee' : 'Fixed fee'} {formatAmount(cost?.total ?? tx.txMsg.fee.amount)}
    </small>
  );
}

function Recipient(transaction: CommittedTx) {
  const { recipient_addr, payees = [] } = transaction;
  return payees.length > 1 ? (
    `${payees.length} accounts`
  ) : (
    <Address value={payees[0] ?? (recipient_addr || stakeRecipientOf(transaction))} />
  );
}
