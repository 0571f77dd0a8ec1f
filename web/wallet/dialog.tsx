import { signal } from '@preact/signals';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { StoredTransaction } from '#sdk/client/transactions/pending.ts';
import { connection } from '../data/live.ts';
import { fieldName } from '../text/message.ts';
import { type Delivery, deliver, delivery, dismiss, isSettled } from './delivery.ts';
import type { Intent } from './intent.ts';
import type { Plan } from './plan.ts';
import { signer } from './session.ts';
import type { Account } from './signing.ts';
import { Connect } from './steps/connect.tsx';
import { Form } from './steps/form.tsx';
import { Home } from './steps/home.tsx';
import { Outcome } from './steps/outcome.tsx';
import { Review } from './steps/review.tsx';

/** Null while the dialog is closed. Without an intent, it shows the account. */
export const request = signal<{ readonly intent: Intent | null } | null>(null);

function show(intent: Intent | null): void {
  request.value = { intent };
}

function onClose(): void {
  if (delivery.value !== null && isSettled(delivery.value)) dismiss(delivery.value);
  request.value = null;
}

export function WalletDialog() {
  return request.value && <Modal intent={request.value.intent} />;
}

function Modal({ intent }: { intent: Intent | null }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = (): void => dialog.current?.close();
  useLayoutEffect(() => {
    dialog.current!.showModal();
    // A link in the dialog leads to a view behind it.
    addEventListener('hashchange', close);
    return () => removeEventListener('hashchange', close);
  }, []);
  return (
    <dialog ref={dialog} class="wallet" aria-labelledby="wallet-title" onClose={onClose}>
      <header class="title">
        <h2 id="wallet-title">{intent === null ? 'Your wallet' : fieldName(intent.kind)}</h2>
        <button type="button" onClick={close}>
          Close
        </button>
      </header>
      {/* The dialog covers the page's own banner. */}
      {connection.value === 'disconnected' && (
        <p class="notice down" role="alert">
          The node does not respond. Keep this page open: it cannot be reloaded until the node is back.
        </p>
      )}
      <Step intent={intent} />
    </dialog>
  );
}

function Step({ intent }: { intent: Intent | null }) {
  /** The hash of the transaction that the form of this intent has led to. */
  const [ownHash, setOwnHash] = useState('');
  const [sent, connected] = [delivery.value, signer.value];
  return (
    <>
      {sent && <Sent sent={sent} intent={intent} isOwn={sent.stored.hash === ownHash} />}
      {sent === null && connected === null && <Connect />}
      {sent === null && connected && intent === null && <Home address={connected.address} onIntent={show} />}
      {connected && intent && (
        <Compose
          key={connected.address}
          signer={connected}
          intent={intent}
          isCovered={sent !== null}
          onSent={setOwnHash}
        />
      )}
    </>
  );
}

/** An earlier transaction comes first, and the intent waits for it. */
function Sent({ sent, intent, isOwn }: { sent: Delivery; intent: Intent | null; isOwn: boolean }) {
  const waiting = isOwn ? null : intent;
  const onDismiss = (): void => {
    dismiss(sent);
    show(waiting);
  };
  return (
    <>
      {waiting && <h3>Before you {waiting.kind}: your earlier transaction</h3>}
      <Outcome
        delivery={sent}
        next={waiting ? `Continue to ${waiting.kind}` : 'Done'}
        onDismiss={onDismiss}
        onRedo={isOwn ? () => dismiss(sent) : undefined}
      />
    </>
  );
}

interface ComposeProps {
  readonly signer: Account;
  readonly intent: Intent;
  /** True while the dialog shows a signed transaction instead. */
  readonly isCovered: boolean;
  onSent(hash: string): void;
}

/** The form stays mounted during the later steps, so that the holder finds it filled in. */
function Compose({ signer, intent, isCovered, onSent }: ComposeProps) {
  const [plan, setPlan] = useState<Plan | null>(null);
  const isShown = plan === null && !isCovered;
  const fields = useRef<HTMLDivElement>(null);
  // The transaction that has covered a review may have changed its figures.
  useLayoutEffect(() => {
    if (isCovered || plan === null) return;
    setPlan(null);
    fields.current!.querySelector('form')!.requestSubmit();
  }, [isCovered]);
  const onSigned = (stored: StoredTransaction): void => {
    deliver(stored);
    onSent(stored.hash);
    setPlan(null);
  };
  return (
    <>
      <div ref={fields} hidden={!isShown}>
        <Form address={signer.address} intent={intent} isShown={isShown} onPlan={setPlan} onBack={() => show(null)} />
      </div>
      {plan && !isCovered && (
        <Review signer={signer} plan={plan} onChange={setPlan} onSigned={onSigned} onBack={() => setPlan(null)} />
      )}
    </>
  );
}
