import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { messageJson, type TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import type { StoredTransaction } from '#sdk/client/transactions/pending.ts';
import type { WalletSigner } from '#sdk/client/wallet.ts';
import { Properties } from '../../components/properties.tsx';
import { Sentence } from '../../components/sentence.tsx';
import { Amount, ChainText } from '../../components/values.tsx';
import { client } from '../client.ts';
import { resumeDelivery } from '../delivery.ts';
import { explain } from '../explain.ts';
import { type Plan, reviewOrder } from '../plan.ts';
import { useTask } from '../task.tsx';
import { findWorsening } from '../worsening.ts';

interface ReviewProps {
  readonly signer: WalletSigner;
  readonly plan: Plan;
  /** Called with a later plan, which the holder must read first. */
  onChange(plan: Plan): void;
  onSigned(stored: StoredTransaction): void;
  onBack(): void;
}

/** The dry run, and the only place that asks for a transaction's signature. */
export function Review({ signer, plan, onChange, onSigned, onBack }: ReviewProps) {
  const { message, moved, memo, maxFee, dryRun, hazards, notes = [], caution, prompt } = plan;
  const { isBusy, failure, run } = useTask();
  const [accepted, setAccepted] = useState<Plan | null>(null);
  const [isPrompting, setPrompting] = useState(false);
  const section = useRef<HTMLElement>(null);
  useLayoutEffect(() => section.current!.focus(), [plan]);

  /**
   * False if the holder has left this step, and may already be making the same payment again, or if another tab has
   * sent a transaction, which is then shown.
   * @throws if the transaction would now fail, or be worse than its review
   */
  async function isStillWanted(): Promise<boolean> {
    if (section.current === null || resumeDelivery()) return false;
    const latest = await reviewOrder(plan);
    if (section.current === null) return false;
    const worsening = findWorsening(plan, latest);
    if (worsening === null) return true;
    onChange(latest);
    throw new Error(`${worsening} Nothing was sent. Read the review again before you sign.`);
  }

  async function signAndSend(): Promise<void> {
    if (!(await isStillWanted())) return;
    setPrompting(true);
    const stored = await client.sign(signer, message, { memo, maxFee }).finally(() => setPrompting(false));
    // A prompt can stay open for minutes. A signature that is dropped here has never left the browser.
    if (await isStillWanted()) onSigned(stored);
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
      {hazards.length > 0 && (
        <div class="notice warn">
          {hazards.map(({ problem, remedy }) => (
            <p key={problem}>
              {explain(problem)} {remedy}.
            </p>
          ))}
          <label class="check">
            <input
              type="checkbox"
              checked={accepted === plan}
              onChange={(event) => setAccepted(event.currentTarget.checked ? plan : null)}
            />{' '}
            Continue anyway
          </label>
        </div>
      )}
      <figure class="prompt">
        <figcaption class="soft">
          Sign only if your wallet shows these lines, with a last block and an ID.
          {prompt.includes('%') && ' It writes accents and symbols as codes that begin with %.'}
        </figcaption>
        <pre>{prompt}</pre>
      </figure>
      <div class="decision">
        <p class="soft" role="status">
          {isBusy &&
            `${isPrompting ? 'Waiting for your wallet' : 'Checking again'}… If you leave this step, nothing is sent.`}
        </p>
        {failure}
        <div class="buttons">
          <button
            type="button"
            class="primary"
            disabled={isBusy || (hazards.length > 0 && accepted !== plan)}
            onClick={() => run(signAndSend)}
          >
            Sign and send
          </button>
          <button type="button" onClick={onBack}>
            Back
          </button>
        </div>
      </div>
    </section>
  );
}
