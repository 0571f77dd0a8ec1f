import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { changeOf, feeOf, messageOf, outcomeOf } from '../data/message.ts';
import { formatAmount } from '../data/network-text.ts';
import { toHref } from '../data/route.ts';
import { shortenHex } from '../text/format.ts';
import { messageName } from '../text/message.ts';
import { Change } from './changes/change-cells.tsx';
import { TransferStates } from './ibc/transfer-state.tsx';
import { Sentence } from './sentence.tsx';
import { type Column, Table } from './table.tsx';
import { Height, Memo, Time } from './values.tsx';

interface TransactionsProps {
  /** Requested `with_effects`. */
  readonly transactions: readonly CommittedTx[];
  /** The account whose list this is. Each row then shows how its balance changed. */
  readonly of?: string;
  /** False for the transactions of a single block. */
  readonly hasHeights?: boolean;
}

const WHAT: readonly Column<CommittedTx>[] = [
  {
    name: 'Transaction',
    cellClass: 'kind',
    hasLabel: false,
    cell: ({ message_type, result_code, tx, effects }) => (
      <>
        <a href={toHref('transaction', tx.hash)} title={tx.hash}>
          {messageName(message_type)} <code>{shortenHex(tx.hash)}</code>
        </a>
        {result_code !== 0 && <Result code={result_code} />}
        <TransferStates transfers={effects?.transfers} />
      </>
    ),
  },
  {
    name: 'What happened',
    class: 'summary',
    hasLabel: false,
    cell: (row) => (
      <>
        <Sentence message={messageOf(row)} {...outcomeOf(row)} />
        <Memo value={row.tx.txMsg.memo} />
      </>
    ),
  },
];

const WHEN: readonly Column<CommittedTx>[] = [
  { name: 'Block', class: 'wide end', cell: ({ height }) => <Height value={height} /> },
  {
    name: 'Age',
    class: 'age',
    hasLabel: false,
    cell: (row) => <Time atMs={row.timestamp_ms} />,
  },
];

export function Transactions({ transactions, of, hasHeights = true }: TransactionsProps) {
  const cost: Column<CommittedTx> = {
    name: of === undefined ? 'Cost' : 'Change',
    class: 'end sum',
    hasLabel: false,
    cell: (row) => {
      const change = of !== undefined && changeOf(row, of);
      return (
        <>
          {change && <Change {...change} />}
          {(of === undefined || of === row.signer_addr) && (
            <small class="fee soft">
              {row.cost ? 'Fee' : 'Fixed fee'} {formatAmount(feeOf(row))}
            </small>
          )}
        </>
      );
    },
  };
  return (
    <div class="transactions">
      <Table
        rows={transactions}
        columns={[...WHAT, ...(hasHeights ? WHEN : []), cost]}
        keyOf={({ tx }) => tx.hash}
        empty="No transactions."
      />
    </div>
  );
}

/** Whether a committed transaction succeeded. */
export function Result({ code }: { code: number }) {
  return code === 0 ? <span class="tag result up">succeeded</span> : <span class="tag result down">failed</span>;
}
