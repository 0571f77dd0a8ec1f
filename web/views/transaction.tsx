import { type CommittedTx, getTx } from '#api/routes/transactions/transactions.ts';
import type { TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { TransactionChanges } from '../components/changes/transaction-changes.tsx';
import { Deadline } from '../components/deadline.tsx';
import { Field } from '../components/field.tsx';
import { Title } from '../components/frame/title.tsx';
import { EmptyVote } from '../components/governance/empty-vote.tsx';
import { ParameterChange, SettledHeight } from '../components/governance/parameter.tsx';
import { IbcMessages } from '../components/ibc/ibc-messages.tsx';
import { TransferStates } from '../components/ibc/transfer-state.tsx';
import { TransactionTransfers } from '../components/ibc/transfers.tsx';
import { Properties } from '../components/properties.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Sentence } from '../components/sentence.tsx';
import { Result } from '../components/transactions.tsx';
import { Amount, ChainText, Height, Hex, Time } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { type CastVote, useIsEmptyVote } from '../data/holders/empty-vote.ts';
import { refreshCount } from '../data/live.ts';
import { hasRun, messageOf, outcomeOf, tokensOf } from '../data/message.ts';
import { formatAmount, formatLedgerError } from '../data/network-text.ts';
import { PENDING } from '../data/query.ts';
import type { Route } from '../data/route.ts';
import { useWaiting } from '../data/use-waiting.ts';
import type { Waiting } from '../data/waiting.ts';
import { formatNumber } from '../text/format.ts';
import { fieldName, messageName } from '../text/message.ts';
import { plainMessagesOf } from '../text/sentence/sentence.ts';

/** The types whose sentence, or list of steps, leaves out no field that a reader needs. */
const SELF_EXPLANATORY = /Message(Send|Stake(Delegate|Undelegate|Redelegate|Withdraw)|ReferendumVote|Batch)$/;

export function Transaction({ id }: Route) {
  // Reloads with every block, so a pending transaction appears once it is committed.
  const query = useQuery(getTx, { hash: id, with_effects: true }, refreshCount.value);
  const isEmptyVote = useIsEmptyVote(query.value ? voteOf(query.value) : null);
  const waiting = useWaiting(id, query.error?.code === 'TX_NOT_FOUND');
  if (waiting) return <StillWaiting {...waiting} />;
  return (
    <>
      <header class="title">
        <Title>{query.value ? messageName(query.value.message_type) : 'Transaction'}</Title>
        {query.value && isEmptyVote !== undefined && <Verdict {...query.value} isEmptyVote={isEmptyVote} />}
      </header>
      <QueryResult query={waiting === undefined ? PENDING : query} what="transaction">
        {(transaction) => (
          <SettledHeight.Provider value={transaction.height}>
            <Contents transaction={transaction} isEmptyVote={isEmptyVote === true} />
          </SettledHeight.Provider>
        )}
      </QueryResult>
    </>
  );
}

function StillWaiting({ hash, type, fields, memo, lastHeight }: Waiting) {
  return (
    <>
      <header class="title">
        <Title>{type ? messageName(type) : 'Transaction'}</Title>
        <span class="tag result warn">waiting</span>
      </header>
      <div class="notice outcome warn" role="status">
        {type && (
          <p class="headline">
            <Sentence message={{ type, fields } as TypedMessageJson} tense="planned" />
          </p>
        )}
        <p>
          This transaction is still waiting, and can run until block {formatNumber(lastHeight)}. If it is signed again
          before then, both can run.
        </p>
      </div>
      <section>
        <h2>Details</h2>
        <Properties
          entries={[
            memo !== '' && ['Memo', <ChainText key="memo" value={memo} />],
            ['Hash', <Hex key="hash" value={hash} what="hash" isWhole />],
          ]}
        />
      </section>
    </>
  );
}

function voteOf(transaction: CommittedTx): CastVote | null {
  const { type, fields } = messageOf(transaction);
  const { signer_addr: delegator, height, result_code } = transaction;
  const isCast = result_code === 0 && type === 'utility.MessageReferendumVote' && !fields.validator;
  return isCast ? { delegator, height } : null;
}

/** A transfer has succeeded only when it is delivered, so its state takes the place of the transaction's result. */
function Verdict({ result_code, message_type, effects, isEmptyVote }: CommittedTx & { isEmptyVote: boolean }) {
  if (isEmptyVote) return <span class="tag result warn">no stake</span>;
  if (effects?.transfers !== undefined) return <TransferStates transfers={effects.transfers} />;
  // A relayer's messages may all have been repetitions.
  if (result_code === 0 && message_type === 'utility.MessageIbc') return <span class="tag result">committed</span>;
  return <Result code={result_code} />;
}

function Contents({ transaction, isEmptyVote }: { transaction: CommittedTx; isEmptyVote: boolean }) {
  const { result_code, effects, tx } = transaction;
  const { nonce, signature, valid_until_height } = tx.txMsg;
  const message = messageOf(transaction);
  const outcome = outcomeOf(transaction);
  const steps = plainMessagesOf(message);
  const isExplained = SELF_EXPLANATORY.test(message.type) && (steps.length === 1 || hasRun(transaction));
  return (
    <>
      <div class={result_code === 0 ? 'notice outcome' : 'notice outcome down'}>
        <p class="headline">
          <Sentence message={message} {...outcome} />
        </p>
        {result_code !== 0 && <Failure {...transaction} />}
        {isEmptyVote && <EmptyVote />}
        {effects?.unbondings.map(({ message: index, amount, release_height }) => (
          <p key={index} class="soft">
            The unbonding of {formatAmount(amount)} lasts until block <Deadline height={release_height} />.
          </p>
        ))}
      </div>
      <TransactionTransfers transfers={effects?.transfers} />
      <TransactionChanges changes={effects?.balance_changes} />
      {steps.length > 1 && hasRun(transaction) && (
        <section aria-label="Steps">
          <h2>Steps</h2>
          <ol class="batch">
            {steps.map((step, index) => (
              <li key={index}>
                <Sentence message={step} tense="done" moved={[outcome.moved?.[index]]} />
              </li>
            ))}
          </ol>
        </section>
      )}
      <Details {...transaction} />
      <details open={!isExplained}>
        <summary>Message</summary>
        <MessageFields {...transaction} />
      </details>
      <details>
        <summary>Signature</summary>
        <Properties
          entries={[
            ['Valid until block', formatNumber(valid_until_height)],
            ['Nonce', <ChainText key="nonce" value={nonce} />],
            ['Public key', <Hex key="key" value={signature.public_key} what="public key" isWhole />],
            ['Signature', <Hex key="signature" value={signature.signature} what="signature" isWhole />],
          ]}
        />
      </details>
    </>
  );
}

function Failure({ message_type, error, result_code }: CommittedTx) {
  const failed = message_type === 'utility.MessageIbc' ? undefined : /\bmessage (\d+):/i.exec(error)?.[1];
  return (
    <>
      <p>
        <ChainText value={formatLedgerError(error)} /> (code {result_code})
      </p>
      {failed !== undefined && <p>Errors count messages from 0, so this is number {Number(failed) + 1} below.</p>}
    </>
  );
}

function Details({ height, index, timestamp_ms, cost, tx, created = [] }: CommittedTx) {
  const { fee, max_fee, memo } = tx.txMsg;
  // The balance changes name the payees.
  const ids = created.filter((id) => !id.startsWith('payee-'));
  return (
    <section>
      <h2>Details</h2>
      <Properties
        entries={[
          !!memo && ['Memo', <ChainText key="memo" value={memo} />],
          ['Time', <Time key="time" atMs={timestamp_ms} isWhole />],
          [
            'Block',
            <span key="block">
              <Height value={height} />, index {formatNumber(index)}
            </span>,
          ],
          ['Hash', <Hex key="hash" value={tx.hash} what="hash" isWhole />],
          ids.length > 0 && ['Created', <ChainText key="created" value={ids.join(', ')} />],
          !!cost && ['Total fee', <Amount key="total" value={cost.total} />],
          cost?.total !== fee.amount && ['Fixed fee', <Amount key="fee" value={fee.amount} />],
          !!cost && cost.state_growth !== '0' && ['State growth', <Amount key="growth" value={cost.state_growth} />],
          !!cost && cost.service_fee !== '0' && ['Service fee', <Amount key="service" value={cost.service_fee} />],
          !!max_fee && ['Maximum fee', <Amount key="max" value={max_fee.amount} />],
        ]}
      />
    </section>
  );
}

/** What the signer asked for. */
function MessageFields(transaction: CommittedTx) {
  const message = messageOf(transaction);
  if (message.type === 'utility.MessageChangeParameter') return <ParameterChange {...message.fields} />;
  const tokens = tokensOf(message);
  // An amount is shown with its unit, but the name of a voucher is shortened there.
  const fields = Object.entries({ ...message.fields, ...tokens }).filter(
    ([field]) =>
      (field !== 'messages' || message.type !== 'utility.MessageIbc') &&
      field !== 'voucher' &&
      (field !== 'denom' || tokens?.denom !== 'upokt'),
  );
  return (
    <section>
      <Properties
        entries={fields.map(([field, value]) => [
          fieldName(field),
          <Field key={field} name={field} value={value} denom={tokens?.denom} />,
        ])}
      />
      {message.type === 'utility.MessageIbc' && <IbcMessages messages={message.fields.messages} />}
    </section>
  );
}
