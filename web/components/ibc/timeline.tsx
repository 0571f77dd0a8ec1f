import type { ComponentChildren } from 'preact';
import type { Transfer, TransferStep } from '#api/routes/ibc-transfers.ts';
import { explainReason, explainState } from '#api/text/transfers.ts';
import { capitalize, formatNsTime } from '../../text/format.ts';
import { Address, Amount, ChainText, Height, Hex, Time } from '../values.tsx';

interface StepProps {
  readonly title: string;
  /** `next` has not happened yet. */
  readonly tone: 'done' | 'up' | 'down' | 'warn' | 'next';
  readonly children?: ComponentChildren;
}

/** The steps of an IBC transfer, as far as this chain sees them. */
export function Timeline({ transfer }: { transfer: Transfer }) {
  return (
    <ol class="timeline" aria-label="Timeline">
      {transfer.direction === 'in' ? <Incoming {...transfer} /> : <Outgoing {...transfer} />}
    </ol>
  );
}

function Outgoing(transfer: Transfer) {
  const { tokens, sent, settled, refunded, state } = transfer;
  return (
    <>
      <Step title="Sent" tone="done">
        {tokens && (
          <p>
            <Amount value={tokens.amount} denom={tokens.denom} /> from <Address value={tokens.address ?? ''} /> to{' '}
            <ChainText value={tokens.receiver} /> on <ChainText value={transfer.chain_id} />
          </p>
        )}
        <Place step={sent} />
      </Step>
      <Outcome {...transfer} />
      {state === 'pending' && <Step title="Delivered or refunded" tone="next" />}
      {refunded && (
        <Step title="Refunded" tone="done">
          {tokens && (
            <p>
              <Amount value={tokens.amount} denom={tokens.denom} /> to <Address value={tokens.address ?? ''} />
            </p>
          )}
          <Place step={settled} />
        </Step>
      )}
    </>
  );
}

function Incoming(transfer: Transfer) {
  const { tokens, counterparty_channel_id, sequence } = transfer;
  return (
    <>
      <Step title="Sent by the other chain" tone="done">
        {tokens && (
          <p>
            <Amount value={tokens.amount} denom={tokens.denom} /> from <ChainText value={tokens.sender} /> to{' '}
            {tokens.address === null ? <ChainText value={tokens.receiver} /> : <Address value={tokens.address} />}
          </p>
        )}
        <p class="soft">
          On <ChainText value={transfer.chain_id} />, it is packet{' '}
          <ChainText value={`${counterparty_channel_id}/${sequence}`} />.
        </p>
      </Step>
      <Outcome {...transfer} />
    </>
  );
}

const OUTCOMES: Readonly<Record<string, Pick<StepProps, 'title' | 'tone'>>> = {
  pending: { title: 'Pending', tone: 'warn' },
  delivered: { title: 'Delivered', tone: 'up' },
  refused: { title: 'Refused', tone: 'down' },
  timed_out: { title: 'Timed out', tone: 'down' },
};

function Outcome(transfer: Transfer) {
  const { state, reason, timeout_ns, settled, refunded } = transfer;
  const meaning = explainReason(reason);
  return (
    <Step {...(OUTCOMES[state] ?? { title: 'Outcome unknown', tone: 'next' })}>
      <p>{explainState(transfer)}</p>
      {reason !== '' && (
        <p>
          {meaning === null ? 'Its reason:' : `${capitalize(meaning)}:`} <ChainText value={reason} />
        </p>
      )}
      {timeout_ns !== null && (state === 'pending' || state === 'timed_out') && (
        <p class="soft">Timeout: {formatNsTime(timeout_ns)}, by the other chain's clock</p>
      )}
      {state !== 'pending' && !refunded && <Place step={settled} />}
    </Step>
  );
}

function Step({ title, tone, children }: StepProps) {
  return (
    <li class={tone}>
      <strong>{title}</strong>
      {children}
    </li>
  );
}

function Place({ step }: { step: TransferStep | null }) {
  if (step === null) return <p class="soft">This node does not have that block.</p>;
  return (
    <p class="place soft">
      <Time atMs={step.timestamp_ms} isWhole />
      <span>
        Block <Height value={step.height} />
      </span>
      {step.hash === null ? (
        <span>This node cannot tell which transaction.</span>
      ) : (
        <Hex value={step.hash} what="hash" view="transaction" />
      )}
    </p>
  );
}
