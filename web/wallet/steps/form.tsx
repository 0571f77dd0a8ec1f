import { useLayoutEffect, useRef } from 'preact/hooks';
import { getEpoch } from '#api/routes/actors.ts';
import { getParam } from '#api/routes/governance/governance.ts';
import { Deadline } from '../../components/deadline.tsx';
import { Address } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { addressPrefix, summaryCount, token } from '../../data/live.ts';
import { formatAddress, formatAmount } from '../../data/network-text.ts';
import { UNKNOWN } from '../../text/format.ts';
import { useFunds } from '../funds.ts';
import type { Answers, Intent } from '../intent.ts';
import { type Plan, planTransaction } from '../plan.ts';
import { useTask } from '../task.tsx';
import { ValidatorField, VoterField } from './validator-fields.tsx';

interface FieldProps {
  readonly address: string;
  readonly intent: Intent;
}

interface FormProps extends FieldProps {
  readonly isShown: boolean;
  onPlan(plan: Plan): void;
  onBack(): void;
}

export function Form({ address, intent, isShown, onPlan, onBack }: FormProps) {
  const { isBusy, failure, run, clearFailure } = useTask();
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => {
    if (isShown) focusFirstField(form.current!);
  }, [isShown]);
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const element = form.current!;
    const answers = readAnswers(element);
    void run(async () => {
      const plan = await planTransaction({ signer: address, intent, answers });
      if (JSON.stringify(readAnswers(element)) !== JSON.stringify(answers))
        throw new Error('You changed the form while it was checked. Choose Review again.');
      onPlan(plan);
    });
  };
  return (
    <form ref={form} onSubmit={onSubmit} onInput={clearFailure} autocomplete="off">
      {'validator' in intent && intent.validator && <Address value={intent.validator} isWhole />}
      <Fields address={address} intent={intent} />
      <div class="decision">
        {failure}
        <div class="buttons">
          <button type="submit" class="primary" disabled={isBusy}>
            Review
          </button>
          <button type="button" onClick={onBack}>
            Back
          </button>
        </div>
      </div>
    </form>
  );
}

function readAnswers(form: HTMLFormElement): Answers {
  return Object.fromEntries(new FormData(form));
}

function focusFirstField(form: HTMLFormElement): void {
  const field =
    form.querySelector<HTMLElement>('input:invalid') ?? form.querySelector<HTMLElement>('input, [type=submit]')!;
  // A dialog that opens afterwards would focus its first button.
  field.autofocus = true;
  field.focus();
}

function Fields({ address, intent }: FieldProps) {
  const amount = <AmountField address={address} intent={intent} />;
  switch (intent.kind) {
    case 'pay':
      return (
        <>
          <label>
            Recipient
            <input
              name="to"
              required
              autocapitalize="none"
              spellcheck={false}
              placeholder={`${addressPrefix.value}1…`}
              defaultValue={formatAddress(intent.to ?? '')}
            />
          </label>
          {amount}
          <label>
            Memo (optional and public)
            <input name="memo" />
          </label>
        </>
      );
    case 'delegate':
      return (
        <>
          {intent.validator === undefined && <ValidatorField label="Validator" />}
          {amount}
          <p class="soft">
            “All” keeps a little back for fees. If the validator is slashed, your delegation can be too.{' '}
            <Release lead="Tokens that you undelegated now would be locked until" />
          </p>
        </>
      );
    case 'undelegate':
      return (
        <>
          {amount}
          <p class="soft">
            <Release lead="The tokens stay locked until" /> They earn nothing meanwhile. Withdraw them afterwards.
          </p>
        </>
      );
    case 'redelegate':
      return (
        <>
          <ValidatorField label="New validator" except={intent.validator} />
          {amount}
          <p class="soft">
            The part that a slash could take stays behind and unbonds. <Release lead="It is locked until" />
          </p>
        </>
      );
    case 'withdraw':
      return <p>This returns the tokens that have finished unbonding to the delegator's balance.</p>;
    case 'vote':
      return (
        <>
          <p>
            Vote <strong>{intent.option}</strong> on referendum {intent.id}. Only staked tokens count.
          </p>
          <VoterField address={address} />
        </>
      );
  }
}

function AmountField({ address, intent }: FieldProps) {
  const input = useRef<HTMLInputElement>(null);
  const funds = useFunds(address).value;
  const source = intent.kind === 'undelegate' || intent.kind === 'redelegate' ? intent.validator : null;
  const held = source ? funds?.delegations.find(({ validator }) => validator === source)?.value : funds?.balance;
  const takeAll = (): void => {
    input.current!.value = 'all';
    input.current!.dispatchEvent(new Event('input', { bubbles: true }));
  };
  return (
    <div class="amount-field">
      <label>
        Amount in {token.value}
        <input ref={input} name="amount" required inputMode="decimal" />
      </label>
      <button type="button" onClick={takeAll}>
        All
      </button>
      <small class="soft">
        {source ? 'Delegated' : 'Balance'}: {funds ? formatAmount(held ?? '0') : UNKNOWN}
      </small>
    </div>
  );
}

/** A sentence that ends with the date on which tokens are released that begin to unbond now. */
function Release({ lead }: { lead: string }) {
  const epoch = useQuery(getEpoch, {}, summaryCount.value).value;
  const period = useQuery(getParam, { param_name: 'validator_unstaking_blocks' }).value;
  if (epoch === undefined || period === undefined) return null;
  return (
    <>
      {lead} <Deadline height={Number(epoch.last_height) + Number(period.parameter_value)} isDateFirst />.
    </>
  );
}
