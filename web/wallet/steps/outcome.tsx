import { getTx } from '#api/routes/transactions/transactions.ts';
import { messageJson, type TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { decodeTransaction } from '#sdk/client/transactions/sign.ts';
import { Deadline } from '../../components/deadline.tsx';
import { Properties } from '../../components/properties.tsx';
import { Sentence } from '../../components/sentence.tsx';
import { ChainText, Hex } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { connection } from '../../data/live.ts';
import { outcomeOf } from '../../data/message.ts';
import { formatNumber } from '../../text/format.ts';
import { type Delivery, follow, isSettled } from '../delivery.ts';
import { explain } from '../explain.ts';

/** A signed transaction, from its submission to its result. It needs no wallet. */
export function Outcome({ delivery, onDismiss }: { delivery: Delivery; onDismiss(): void }) {
  const [tone, heading, text] = describe(delivery);
  const isOver = isSettled(delivery);
  return (
    <>
      <div class={`notice ${tone}`} role="status">
        <strong>{heading}</strong>
        <ChainText value={text} />
      </div>
      <Subject delivery={delivery} />
      {delivery.state !== 'pending' && (
        <div class="buttons">
          <button type="button" class="primary" onClick={isOver ? onDismiss : () => follow(delivery.stored)}>
            {isOver ? 'Done' : 'Check again'}
          </button>
        </div>
      )}
      {!isOver && (
        <details>
          <summary>Stop waiting</summary>
          <p>This cancels nothing. If you sign the same payment again, you may pay twice.</p>
          <button type="button" onClick={onDismiss}>
            Forget this transaction
          </button>
        </details>
      )}
    </>
  );
}

function describe(delivery: Delivery): [tone: string, heading: string, text: string] {
  switch (delivery.state) {
    case 'pending':
      if (delivery.refusal)
        return ['warn', 'The node refused it. It is sent again until it expires.', explain(delivery.refusal)];
      if (connection.value === 'disconnected')
        return ['warn', 'Waiting for the node…', 'The transaction is saved in this browser. Do not sign it again.'];
      return ['', 'Waiting for a block…', 'You can reload this page. The transaction is executed at most once.'];
    case 'expired':
      return ['warn', 'Expired', delivery.reason];
    case 'unknown':
      return ['warn', 'The outcome is unknown. Do not sign it again.', delivery.reason];
    case 'committed': {
      const { resultCode, height, error } = delivery.result;
      if (resultCode !== 0) return ['down', 'The transaction failed. Its fee was charged.', explain(error)];
      return ['up', 'Succeeded', `The transaction is final, in block ${formatNumber(height)}.`];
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
  const tense = isDone ? 'done' : isSettled(delivery) ? 'failed' : 'planned';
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
