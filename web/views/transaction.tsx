import { type CommittedTx, getTx } from '../../actors/pocket/api/routes/transactions/transactions.ts';
import { Field } from '../components/field.tsx';
import { Title } from '../components/frame/title.tsx';
import { ParameterChange, SettledHeight } from '../components/governance/parameter.tsx';
import { IbcMessages } from '../components/ibc/ibc-messages.tsx';
import { Properties } from '../components/properties.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Result } from '../components/transactions.tsx';
import { Amount, ChainText, Height, Hex, Time } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import { messageOf, tokensOf } from '../data/message.ts';
import type { Route } from '../data/route.ts';
import { formatNumber } from '../text/format.ts';
import { fieldName, messageName } from '../text/message.ts';

export function Transaction({ id }: Route) {
  // Reloads with every block, so a pending transaction appears once it is committed.
  const query = useQuery(getTx, { hash: id }, refreshCount.value);
  return (
    <>
      <header class="title">
        <Title>{query.value ? messageName(query.value.message_type) : 'Transaction'}</Title>
        {query.value && <Result code={query.value.result_code} />}
      </header>
      <QueryResult query={query} what="transaction">
        {(transaction) => (
          <SettledHeight.Provider value={transaction.height}>
            <Contents transaction={transaction} />
          </SettledHeight.Provider>
        )}
      </QueryResult>
    </>
  );
}

function Contents({ transaction }: { transaction: CommittedTx }) {
  const { height, index, timestamp_ms, result_code, error, cost, tx } = transaction;
  // The messages name the payees.
  const created = transaction.created?.filter((id) => !id.startsWith('payee-')) ?? [];
  const { fee, max_fee, memo, nonce, signature, valid_until_height } = tx.txMsg;
  const message = messageOf(transaction);
  const failed = message.type === 'utility.MessageIbc' ? undefined : /\bmessage (\d+):/i.exec(error)?.[1];
  const tokens = tokensOf(message);
  // An amount is shown with its unit, but the name of a voucher is shortened there.
  const fields = Object.entries({ ...message.fields, ...tokens }).filter(
    ([field]) =>
      (field !== 'messages' || message.type !== 'utility.MessageIbc') &&
      field !== 'voucher' &&
      (field !== 'denom' || tokens?.denom !== 'upokt'),
  );
  return (
    <>
      {result_code !== 0 && (
        <div class="notice down">
          <strong>The transaction failed. Its fee was charged.</strong>
          <p>
            <ChainText value={error} /> (code {result_code})
          </p>
          {failed !== undefined && <p>Errors count messages from 0, so this is number {Number(failed) + 1} below.</p>}
        </div>
      )}
      {message.type === 'utility.MessageChangeParameter' ? (
        <ParameterChange {...message.fields} />
      ) : (
        <Properties
          entries={fields.map(([field, value]) => [
            fieldName(field),
            <Field key={field} name={field} value={value} denom={tokens?.denom} />,
          ])}
        />
      )}
      {message.type === 'utility.MessageIbc' && <IbcMessages messages={message.fields.messages} />}
      <section>
        <h2>Details</h2>
        <Properties
          entries={[
            ['Hash', <Hex key="hash" value={tx.hash} what="hash" isWhole />],
            [
              'Block',
              <span key="block">
                <Height value={height} />, index {formatNumber(index)}
              </span>,
            ],
            ['Time', timestamp_ms !== undefined && <Time key="time" atMs={timestamp_ms} isWhole />],
            !!memo && ['Memo', <ChainText key="memo" value={memo} />],
            created.length > 0 && ['Created', <ChainText key="created" value={created.join(', ')} />],
            !!cost && ['Total fee', <Amount key="total" value={cost.total} />],
            cost?.total !== fee.amount && ['Fixed fee', <Amount key="fee" value={fee.amount} />],
            !!cost && cost.state_growth !== '0' && ['State growth', <Amount key="growth" value={cost.state_growth} />],
            !!cost && cost.service_fee !== '0' && ['Service fee', <Amount key="service" value={cost.service_fee} />],
            !!max_fee && ['Maximum fee', <Amount key="max" value={max_fee.amount} />],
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
