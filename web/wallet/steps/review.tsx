import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { StoredTransaction } from '#sdk/client/transactions/pending.ts';
import { Properties } from '../../components/properties.tsx';
import { Sentence } from '../../components/sentence.tsx';
import { Amount, ChainText, Hex } from '../../components/values.tsx';
import type { Waiting } from '../../data/waiting.ts';
import { formatNumber } from '../../text/format.ts';
import { explain } from '../explain.ts';
import type { Plan } from '../plan.ts';
import { type Account, needsConsent } from '../signing.ts';
import { useTask } from '../task.tsx';

interface ReviewProps {
  readonly signer: Account;
  readonly plan: Plan;
  /** Called with a later plan, which the holder must read first. */
  onChange(plan: Plan): void;
  onSigned(stored: StoredTransaction): void;
  onBack(): void;
}

/** The dry run, and the only place that asks for a transaction's signature. */
export function Review({ signer, plan, onChange, onSigned, onBack }: ReviewProps) {
  const { json, moved, memo, dryRun, hazards, duplicates, notes = [], caution, prompt } = plan;
  const { isBusy, failure, run } = useTask();
  const [accepted, setAccepted] = useState<Plan | null>(null);
  const [isPrompting, setPrompting] = useState(false);
  const section = useRef<HTMLElement>(null);
  useLayoutEffect(() => section.current!.focus(), [plan]);

  async function signAndSend(): Promise<void> {
    const isOpen = (): boolean => section.current !== null;
    const shown = { plan, isAccepted: accepted === plan, isOpen, onChange, onPrompt: setPrompting };
    const stored = await signer.signReviewed(shown);
    if (stored !== null) onSigned(stored);
  }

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
      {needsConsent(plan) && (
        <div class="notice warn">
          {duplicates.length > 0 && <Duplicate {...duplicates.at(-1)!} />}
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
            disabled={isBusy || (needsConsent(plan) && accepted !== plan)}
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

function Duplicate({ hash, type, lastHeight }: Waiting) {
  const isPayment = type === 'utility.MessageSend';
  return (
    <p>
      An identical {isPayment ? 'payment' : 'transaction'} is still waiting, and can run until block{' '}
      {formatNumber(lastHeight)}: <Hex value={hash} what="hash" view="transaction" /> If you sign this one too,{' '}
      {isPayment ? 'you may pay twice' : 'both can run'}.
    </p>
  );
}
