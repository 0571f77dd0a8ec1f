import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { WalletSigner } from '../../../sdk/client/wallet.ts';
import { Properties } from '../../components/properties.tsx';
import { ChainText } from '../../components/values.tsx';
import { networkId } from '../../data/live.ts';
import { requireEmptyOutbox } from '../../data/outbox.ts';
import { client } from '../client.ts';
import { deliver } from '../delivery.ts';
import type { Plan } from '../plan.ts';
import { useTask } from '../task.tsx';
import { amountOf, summarize } from './summary.tsx';

/** The dry run, and the only place that asks for a transaction's signature. */
export function Review({ signer, plan, onBack }: { signer: WalletSigner; plan: Plan; onBack(): void }) {
  const { message, memo, maxFee, dryRun, warning } = plan;
  const { isBusy, failure, run } = useTask();
  const [isAccepted, setAccepted] = useState(warning === undefined);
  const section = useRef<HTMLElement>(null);
  useLayoutEffect(() => section.current!.focus(), []);

  async function signAndSend(): Promise<void> {
    requireEmptyOutbox(networkId.value!);
    const stored = await client.sign(signer, message, { memo, maxFee });
    // A prompt outlasts this step. A holder who has left it may already be making the same payment again.
    if (section.current !== null) deliver(stored);
  }

  return (
    <section ref={section} tabIndex={-1} aria-label="Review">
      <Properties
        entries={[
          ...summarize(message),
          memo !== '' && ['Memo', <ChainText key="memo" value={memo} />],
          ['Fee', amountOf(dryRun.cost.total)],
          ['Maximum fee', amountOf(maxFee)],
          ['Balance after', amountOf(dryRun.balanceAfter)],
        ]}
      />
      {warning && (
        <div class="notice warn">
          <p>{warning}</p>
          <label class="check">
            <input type="checkbox" onChange={(event) => setAccepted(event.currentTarget.checked)} /> Continue anyway
          </label>
        </div>
      )}
      <p class="soft" role="status">
        {isBusy
          ? 'Waiting for your wallet… If you leave this step, nothing is sent.'
          : 'The dry run succeeded. Your wallet shows this transaction as a message: sign only if it says the same.'}
      </p>
      {failure}
      <div class="buttons">
        <button type="button" class="primary" disabled={isBusy || !isAccepted} onClick={() => run(signAndSend)}>
          Sign and send
        </button>
        <button type="button" onClick={onBack}>
          Back
        </button>
      </div>
    </section>
  );
}
