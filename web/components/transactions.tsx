import type { TxMessage } from '../../actors/pocket/api/routes/messages.ts';
import type { CommittedTx } from '../../actors/pocket/api/routes/transactions.ts';
import { UNKNOWN } from '../text/format.ts';
import { messageName } from '../text/message.ts';
import { Empty } from './query-result.tsx';
import { Address, Amount, Height, Hex, Time } from './values.tsx';

interface TransactionsProps {
  readonly transactions: readonly CommittedTx[];
  /** The account whose list this is. Amounts that it sent or received get a sign. */
  readonly of?: string;
  /** False for the transactions of a single block. */
  readonly hasHeights?: boolean;
}

export function Transactions({ transactions, of, hasHeights = true }: TransactionsProps) {
  if (transactions.length === 0) return <Empty>No transactions.</Empty>;
  return (
    <div class="scroll">
      <table class="cards">
        <thead>
          <tr>
            {hasHeights && <th class="end">Block</th>}
            {hasHeights && <th>Age</th>}
            <th>Transaction</th>
            <th>Type</th>
            <th>Result</th>
            <th class="wide">From</th>
            <th class="wide">To</th>
            <th class="end">Amount</th>
          </tr>
        </thead>
        <tbody>
          {transactions.map((one) => (
            <tr key={one.tx.hash}>
              {hasHeights && (
                <td class="end" data-label="Block">
                  <Height value={one.height} />
                </td>
              )}
              {hasHeights && <td>{one.timestamp_ms !== undefined && <Time atMs={one.timestamp_ms} />}</td>}
              <td>
                <Hex value={one.tx.hash} what="hash" view="transaction" />
              </td>
              <td>{messageName(one.message_type)}</td>
              <td>
                <Result code={one.result_code} />
              </td>
              <td class="wide">
                <Address value={one.signer_addr} />
              </td>
              <td class="wide">
                <Address value={one.recipient_addr} />
              </td>
              <td class="end">
                <Sum transaction={one} of={of} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Whether a committed transaction succeeded. */
export function Result({ code }: { code: number }) {
  return code === 0 ? <span class="tag result up">succeeded</span> : <span class="tag result down">failed</span>;
}

function Sum({ transaction, of }: { transaction: CommittedTx; of: string | undefined }) {
  const { message, payee } = movedBy(transaction);
  const tokens = 'voucher' in message ? message.voucher : message;
  if (!('amount' in tokens)) return <span class="soft">{UNKNOWN}</span>;
  const amount = <Amount value={tokens.amount} denom={'denom' in tokens ? tokens.denom : undefined} />;
  if (transaction.result_code !== 0) return <s>{amount}</s>;
  const isReceived = of !== undefined && payee === of && transaction.signer_addr !== of;
  const isSent = 'from_addr' in message && message.from_addr === of && payee !== of;
  return (
    <span class={isReceived ? 'received' : undefined}>
      {isReceived && '+'}
      {isSent && '-'}
      {amount}
    </span>
  );
}

/** The message that moves funds, and who receives them. A group's message counts once it is executed. */
function movedBy({ tx, created = [], recipient_addr }: CommittedTx): {
  message: TxMessage;
  payee: string | undefined;
} {
  const { message } = tx.txMsg;
  if (!('message' in message && created.some((id) => id.startsWith('execution-'))))
    return { message, payee: recipient_addr };
  const payee = created.find((id) => id.startsWith('payee-'))?.slice('payee-'.length);
  return { message: message.message as unknown as typeof message, payee };
}
