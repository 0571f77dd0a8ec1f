import type { StoredTransaction } from '../../../sdk/client/transactions/pending.ts';
import { decodeTransaction } from '../../../sdk/client/transactions/sign.ts';
import { Deadline } from '../../components/deadline.tsx';
import { type Entry, Properties } from '../../components/properties.tsx';
import { ChainText, Hex } from '../../components/values.tsx';
import { formatNumber } from '../../text/format.ts';
import { type Delivery, follow, isSettled } from '../delivery.ts';
import { summarize } from './summary.tsx';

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
      <Properties entries={entriesOf(delivery.stored, isOver)} />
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
        return ['warn', 'The node refused it. It is sent again until its last block.', delivery.refusal];
      return ['', 'Waiting for a block…', 'You can reload this page. The transaction is executed at most once.'];
    case 'expired':
      return ['warn', 'Expired', delivery.reason];
    case 'unknown':
      return ['warn', 'The outcome is unknown. Do not sign it again.', delivery.reason];
    case 'committed': {
      const { resultCode, height, error } = delivery.result;
      if (resultCode !== 0) return ['down', 'The transaction failed. Its fee was charged.', error];
      return ['up', 'Succeeded', `The transaction is final, in block ${formatNumber(height)}.`];
    }
  }
}

function entriesOf(stored: StoredTransaction, isOver: boolean): (Entry | false)[] {
  try {
    const { message, hash, validUntilHeight } = decodeTransaction(stored.bytes);
    return [
      ...summarize(message),
      ['Transaction', <Hex key="hash" value={hash} what="hash" view="transaction" />],
      !isOver && ['Last block', <Deadline key="last" height={Number(validUntilHeight)} />],
    ];
  } catch {
    // The submission reports damaged bytes, and the holder must still be able to forget them.
    return [];
  }
}
