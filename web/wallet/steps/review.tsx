import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { messageJson, type TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import type { WalletSigner } from '#sdk/client/wallet.ts';
import { Properties } from '../../components/properties.tsx';
import { Sentence } from '../../components/sentence.tsx';
import { Amount, ChainText } from '../../components/values.tsx';
import { networkId } from '../../data/live.ts';
import { requireEmptyOutbox } from '../../data/outbox.ts';
import { client } from '../client.ts';
import { deliver } from '../delivery.ts';
import type { Plan } from '../plan.ts';
import { useTask } from '../task.tsx';

/** The dry run, and the only place that asks for a transaction's signature. */
export function Review({ signer, plan, onBack }: { signer: WalletSigner; plan: Plan; onBack(): void }) {
  const { message, moved, memo, maxFee, dryRun, warnings, notes = [], caution, prompt } = plan;
  const { isBusy, failure, run } = useTask();
  const [isAccepted, setAccepted] = useState(warnings.length === 0);
  const section = useRef<HTMLElement>(null);
  useLayoutEffect(() => section.current!.focus(), []);

  async function signAndSend(): Promise<void> {
    requireEmptyOutbox(networkId.value!);
    const stored = await client.sign(signer, message, { memo, maxFee });
    // A prompt outlasts this step. A holder who has left it may already be making the same payment again.
    if (section.current !== null) deliver(stored);
  }

  const json = { type: message.type, fields: messageJson(message) } as TypedMessageJson;
  return (
    <section ref={section} tabIndex={-1} aria-label="Review">
      <p class="summary">
        <Sentence message={json} tense="planned" moved={[moved]} />
      </p>
      <Properties
        entries={[
          memo !== '' && ['Memo', <ChainText key="memo" value={memo} />],
          ['Fee', <Amount key="fee" value={String(dryRun.cost.total)} />],
          ['Balance after', <Amount key="after" value={String(dryRun.balanceAfter)} />],
        ]}
      />
      {notes.map((note) => (
        <p key={note} class="notice">
          {note}
        </p>
      ))}
      {caution && <p class="notice warn">{caution}</p>}
      {warnings.length > 0 && (
        <div class="notice warn">
          {warnings.map((warning) => (
            <p key={warning}>{warning}</p>
          ))}
          <label class="check">
            <input type="checkbox" onChange={(event) => setAccepted(event.currentTarget.checked)} /> Continue anyway
          </label>
        </div>
      )}
      <figure class="prompt">
        <figcaption class="soft">
          The check succeeded. Sign only if your wallet shows these lines, with a last block and an ID.
          {prompt.includes('%') && ' It writes accents and symbols as codes that begin with %.'}
        </figcaption>
        <pre>{prompt}</pre>
      </figure>
      <p class="soft" role="status">
        {isBusy && 'Waiting for your wallet… If you leave this step, nothing is sent.'}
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
