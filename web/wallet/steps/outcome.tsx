import type { ComponentChildren } from 'preact';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { messageJson, type TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { isDelegatorVote } from '#sdk/client/review/votes.ts';
import { decodeTransaction } from '#sdk/client/transactions/sign.ts';
import { Deadline } from '../../components/deadline.tsx';
import { EmptyVote } from '../../components/governance/empty-vote.tsx';
import { Properties } from '../../components/properties.tsx';
import { Sentence } from '../../components/sentence.tsx';
import { ChainText, Hex } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { type CastVote, useIsEmptyVote } from '../../data/holders/empty-vote.ts';
import { connection } from '../../data/live.ts';
import { outcomeOf } from '../../data/message.ts';
import { formatNumber } from '../../text/format.ts';
import { type Delivery, isSettled, sendAgain } from '../delivery.ts';
import { explain } from '../explain.ts';

interface OutcomeProps {
  readonly delivery: Delivery;
  /** The label of the button that dismisses a settled transaction. */
  readonly next: string;
  onDismiss(): void;
  /** Dismisses it, and returns to its form. Absent if this dialog does not have that form. */
  readonly onRedo: (() => void) | undefined;
}

/** A signed transaction, from its submission to its result. It needs no wallet. */
export function Outcome(props: OutcomeProps) {
  const isEmptyVote = useIsEmptyVote(voteOf(props.delivery));
  const [tone, heading, text] = describe(props.delivery, isEmptyVote);
  return (
    <>
      <div class={`notice ${tone}`} role="status">
        <strong>{heading}</strong>
        <ChainText value={text} />
      </div>
      {isEmptyVote && <EmptyVote />}
      <Subject delivery={props.delivery} />
      <Choices {...props} />
    </>
  );
}

function Choices({ delivery, next, onDismiss, onRedo }: OutcomeProps) {
  const redo = onRedo && <Button onClick={onRedo}>Edit and sign again</Button>;
  const forget = <Button onClick={onDismiss}>Forget this transaction</Button>;
  if (isSettled(delivery))
    return (
      <div class="buttons decision">
        <button type="button" class="primary" onClick={onDismiss}>
          {next}
        </button>
        {delivery.state === 'expired' && redo}
      </div>
    );
  if (delivery.stored.refusal !== undefined)
    return (
      <>
        <p class="soft">
          A node that has kept a copy could still execute it until it expires. A new signature is a second transaction.
        </p>
        <div class="buttons decision">
          {redo}
          <Button onClick={() => sendAgain(delivery)}>Send again</Button>
          {forget}
        </div>
      </>
    );
  return (
    <details>
      <summary>Stop waiting</summary>
      <p>
        No tab will send it again, but a node that already has it can still execute it. If you sign the same payment
        again, you may pay twice.
      </p>
      {forget}
    </details>
  );
}

function Button({ onClick, children }: { onClick(): void; children: ComponentChildren }) {
  return (
    <button type="button" onClick={onClick}>
      {children}
    </button>
  );
}

function voteOf(delivery: Delivery): CastVote | null {
  if (delivery.state !== 'committed' || delivery.result.resultCode !== 0) return null;
  const message = tryDecode(delivery.stored.bytes)?.message;
  if (message === undefined || !isDelegatorVote(message)) return null;
  return { delegator: toHex(message.signer), height: Number(delivery.result.height) };
}

function describe(delivery: Delivery, isEmptyVote: boolean | undefined): [tone: string, heading: string, text: string] {
  const { refusal } = delivery.stored;
  if (refusal !== undefined && !isSettled(delivery))
    return ['warn', 'The node refused it. It is not sent again unless you ask.', explain(refusal)];
  switch (delivery.state) {
    case 'pending':
      if (connection.value === 'disconnected')
        return ['warn', 'Waiting for the node…', 'The transaction is saved in this browser. Do not sign it again.'];
      return ['', 'Waiting for a block…', 'You can reload this page. The transaction is executed at most once.'];
    case 'expired':
      return ['warn', 'Expired', 'It was never executed, and cost no fee. It is safe to sign it again.'];
    case 'unknown':
      return [
        'warn',
        'The outcome is unknown. Do not sign it again.',
        "The node has not reported a result, and this page keeps asking. Your account's history also shows whether it was executed.",
      ];
    case 'forgotten':
      return [
        '',
        'Closed in another tab',
        'No tab sends it any more. Before you sign it again, follow its link to see whether it was executed.',
      ];
    case 'committed': {
      const { resultCode, height, error } = delivery.result;
      if (resultCode !== 0) return ['down', 'The transaction failed. Its fee was charged.', explain(error)];
      const text = `The transaction is final, in block ${formatNumber(height)}.`;
      if (isEmptyVote === undefined) return ['', 'Committed', text];
      return isEmptyVote ? ['warn', 'The vote had no stake. Its fee was charged.', text] : ['up', 'Succeeded', text];
    }
  }
}

function Subject({ delivery }: { delivery: Delivery }) {
  const isDone = delivery.state === 'committed' && delivery.result.resultCode === 0;
  const committed = useQuery(getTx, isDone ? { hash: delivery.stored.hash, with_effects: true } : null).value;
  const transaction = tryDecode(delivery.stored.bytes);
  if (transaction === null) return null;
  const { message, hash, validUntilHeight } = transaction;
  const json = { type: message.type, fields: messageJson(message) } as TypedMessageJson;
  const hasFailed = delivery.state === 'committed' || delivery.state === 'expired';
  const tense = isDone ? 'done' : hasFailed ? 'failed' : 'planned';
  return (
    <>
      <p class="summary">
        <Sentence message={json} tense={tense} moved={committed && outcomeOf(committed).moved} />
      </p>
      <Properties
        entries={[
          ['Transaction', <Hex key="hash" value={hash} what="hash" view="transaction" />],
          !isSettled(delivery) && ['Expires', <Deadline key="last" height={Number(validUntilHeight)} isDateFirst />],
        ]}
      />
    </>
  );
}

function tryDecode(bytes: string): ReturnType<typeof decodeTransaction> | null {
  try {
    return decodeTransaction(bytes);
  } catch {
    // The submission reports damaged bytes, and the holder must still be able to forget them.
    return null;
  }
}
