import { useRef } from 'preact/hooks';
import type { StakedActor } from '../../../actors/pocket/api/routes/actors.ts';
import { getGovernance } from '../../../actors/pocket/api/routes/governance/governance.ts';
import { ParameterValue } from '../../components/governance/parameter.tsx';
import { Address, formatAddress, formatAmount } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { addressPrefix, token } from '../../data/live.ts';
import { acceptsDelegations, useValidators } from '../../data/validators.ts';
import { escapeInvisible, shortenBech32, UNKNOWN } from '../../text/format.ts';
import { useFunds } from '../funds.ts';
import type { Answers, Intent } from '../intent.ts';
import { type Plan, planTransaction } from '../plan.ts';
import { useTask } from '../task.tsx';

interface FieldProps {
  readonly address: string;
  readonly intent: Intent;
}

export function Form({ address, intent, onPlan, onBack }: FieldProps & { onPlan(plan: Plan): void; onBack(): void }) {
  const { isBusy, failure, run } = useTask();
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const answers = Object.fromEntries(new FormData(event.currentTarget as HTMLFormElement)) as Answers;
    void run(async () => onPlan(await planTransaction(address, intent, answers)));
  };
  return (
    <form onSubmit={onSubmit} autocomplete="off">
      {'validator' in intent && intent.validator && <Address value={intent.validator} isWhole />}
      <Fields address={address} intent={intent} />
      {failure}
      <div class="buttons">
        <button type="submit" class="primary" disabled={isBusy}>
          Review
        </button>
        <button type="button" onClick={onBack}>
          Back
        </button>
      </div>
    </form>
  );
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
            <UnbondingPeriod />
          </p>
        </>
      );
    case 'undelegate':
      return (
        <>
          {amount}
          <p class="soft">
            <UnbondingPeriod /> The tokens earn nothing meanwhile. Withdraw them afterwards.
          </p>
        </>
      );
    case 'redelegate':
      return (
        <>
          <ValidatorField label="New validator" except={intent.validator} />
          {amount}
          <p class="soft">
            The part that a slash could take stays behind and unbonds. <UnbondingPeriod />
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
  };
  return (
    <div class="amount-field">
      <label>
        Amount in {token.value}
        <input ref={input} name="amount" required inputMode="decimal" />
      </label>
      {intent.kind !== 'pay' && (
        <button type="button" onClick={takeAll}>
          All
        </button>
      )}
      <small class="soft">
        {source ? 'Delegated' : 'Balance'}: {funds ? formatAmount(held ?? '0') : UNKNOWN}
      </small>
    </div>
  );
}

function ValidatorField({ label, except }: { label: string; except?: string }) {
  const { value, error } = useValidators();
  if (value === undefined) return <MissingValidators hasFailed={error !== undefined} />;
  const open = value.filter((one) => acceptsDelegations(one) && one.address !== except);
  return (
    <label>
      {label}
      <select name="chosen" required>
        <option value="">Choose…</option>
        {open.map(toOption)}
      </select>
    </label>
  );
}

/** An output address has one vote for each of its validators, and one for its delegations. */
function VoterField({ address }: { address: string }) {
  const { value, error } = useValidators();
  if (value === undefined) return <MissingValidators hasFailed={error !== undefined} />;
  const owned = value.filter(({ output_addr }) => output_addr === address);
  if (owned.length === 0) return null;
  return (
    <label>
      Vote with
      <select name="chosen">
        {owned.map(toOption)}
        <option value="">Your delegations</option>
      </select>
    </label>
  );
}

/** A required choice without options, so that the form cannot be submitted before the real one is known. */
function MissingValidators({ hasFailed }: { hasFailed: boolean }) {
  return (
    <select required aria-label="Choices" aria-busy={!hasFailed}>
      <option value="">{hasFailed ? 'The validators cannot be loaded' : 'Loading the validators…'}</option>
    </select>
  );
}

/** The address comes first, so that no name can hide it. */
function toOption({ address, name = '', paused_height }: StakedActor) {
  return (
    <option key={address} value={address}>
      {shortenBech32(formatAddress(address))} {paused_height >= 0 && '(paused)'} {escapeInvisible(name)}
    </option>
  );
}

function UnbondingPeriod() {
  const governance = useQuery(getGovernance, {}).value;
  const period = governance?.parameters.find(({ name }) => name === 'validator_unstaking_blocks');
  if (period === undefined) return null;
  return (
    <>
      Unbonding takes the rest of an epoch and <ParameterValue {...period} intervalMs={governance?.block_interval_ms} />
      .
    </>
  );
}
