import { useQuery } from '../data/api.ts';
import type { Transaction as TransactionAnswer } from '../data/api-types.ts';
import { refreshCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';
import { Facts } from '../parts/facts.tsx';
import { Field } from '../parts/field.tsx';
import { QueryResult } from '../parts/query-result.tsx';
import { Title } from '../parts/title.tsx';
import { Amount, ChainText, Height, Hex } from '../parts/values.tsx';
import { formatNumber } from '../text/format.ts';
import { fieldName, messageName } from '../text/message.ts';

export function Transaction({ id }: Route) {
  // Reloads with every block, so a pending transaction appears once it is committed.
  const answer = useQuery<TransactionAnswer>('v1/query/tx', { hash: id }, refreshCount.value);
  return (
    <>
      <Title>{answer.value ? messageName(answer.value.message_type) : 'Transaction'}</Title>
      <QueryResult answer={answer} what="transaction">
        {(transaction) => <Contents transaction={transaction} />}
      </QueryResult>
    </>
  );
}

function Contents({ transaction }: { transaction: TransactionAnswer }) {
  const { height, index, result_code, error, tx } = transaction;
  const { fee, message, nonce, signature, valid_until_height } = tx.txMsg;
  // The amount and its unit are shown as one field.
  const fields = Object.entries(message).filter(([field]) => field !== 'denom');
  return (
    <>
      {result_code !== 0 && (
        <div class="notice down">
          <strong>The transaction failed. Its fee was charged.</strong>
          <p>
            <ChainText value={error} /> <code>{result_code}</code>
          </p>
        </div>
      )}
      <Facts
        facts={fields.map(([field, value]) => [fieldName(field), <Field key={field} name={field} value={value} />])}
      />
      <section>
        <h2>Details</h2>
        <Facts
          facts={[
            ['Hash', <Hex key="hash" value={tx.hash} what="hash" isWhole />],
            [
              'Block',
              <span key="block">
                <Height value={height} />, index {formatNumber(index)}
              </span>,
            ],
            ['Fee', <Amount key="fee" upokt={fee.amount} />],
            ['Valid until block', formatNumber(valid_until_height)],
            ['Nonce', <ChainText key="nonce" value={nonce} />],
            ['Public key', <Hex key="key" value={signature.public_key} what="public key" isWhole />],
            ['Signature', <Hex key="signature" value={signature.signature} what="signature" isWhole />],
          ]}
        />
      </section>
    </>
  );
}
