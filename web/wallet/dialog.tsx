import { signal } from '@preact/signals';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { WalletSigner } from '#sdk/client/wallet.ts';
import { connection } from '../data/live.ts';
import { fieldName } from '../text/message.ts';
import { delivery, dismiss, isSettled } from './delivery.ts';
import type { Intent } from './intent.ts';
import type { Plan } from './plan.ts';
import { signer } from './session.ts';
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
  const [sent, connected] = [delivery.value, signer.value];
  if (sent !== null) {
    const onDismiss = (): void => {
      dismiss(sent);
      show(null);
    };
    return <Outcome delivery={sent} onDismiss={onDismiss} />;
  }
  if (connected === null) return <Connect />;
  if (intent === null) return <Home address={connected.address} onIntent={show} />;
  return <Compose key={connected.address} signer={connected} intent={intent} />;
}

/** The form stays mounted during the review, so that Back finds it filled in. */
function Compose({ signer, intent }: { signer: WalletSigner; intent: Intent }) {
  const [plan, setPlan] = useState<Plan | null>(null);
  return (
    <>
      <div hidden={plan !== null}>
        <Form address={signer.address} intent={intent} onPlan={setPlan} onBack={() => show(null)} />
      </div>
      {plan && <Review signer={signer} plan={plan} onBack={() => setPlan(null)} />}
    </>
  );
}
