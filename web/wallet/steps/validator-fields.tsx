import type { StakedActor } from '#api/routes/actors.ts';
import { type PerformanceQuery, usePerformance, Yield } from '../../components/holders/performance.tsx';
import { StakingStatus } from '../../components/holders/staking-status.tsx';
import { ChainText } from '../../components/values.tsx';
import { stakeOf } from '../../data/holders/ranking.ts';
import { acceptsDelegations, isEarning, useValidators } from '../../data/holders/validators.ts';
import { powerShareOf } from '../../data/labels.ts';
import { formatAddress } from '../../data/network-text.ts';
import {
  escapeInvisible,
  formatBasisPoints,
  formatNumber,
  formatShare,
  orUnknown,
  shortenBech32,
} from '../../text/format.ts';

/** Twice the largest validator set. */
const MAX_CHOICES = 200;

/** The validators that accept delegations, earning and large ones first, with what a holder compares. */
export function ValidatorField({ label, except }: { label: string; except?: string }) {
  const { value, error } = useValidators();
  const performance = usePerformance();
  if (value === undefined) return <MissingValidators text={error && 'The validators cannot be loaded'} />;
  const open = value
    .filter((one) => acceptsDelegations(one) && one.address !== except)
    .sort((a, b) => Number(isEarning(b)) - Number(isEarning(a)) || Number(stakeOf(b) - stakeOf(a)));
  if (open.length === 0)
    return <MissingValidators text={`No ${except ? 'other ' : ''}validator accepts delegations`} />;
  return (
    <fieldset class="choices">
      <legend>{label}</legend>
      <div>
        {open.slice(0, MAX_CHOICES).map((one) => (
          <Choice key={one.address} validator={one} performance={performance} />
        ))}
      </div>
      {open.length > MAX_CHOICES && (
        <small class="soft">These are the {formatNumber(MAX_CHOICES)} largest. Choose another on its own page.</small>
      )}
    </fieldset>
  );
}

function Choice({ validator, performance }: { validator: StakedActor; performance: PerformanceQuery }) {
  const { address, name = '', commission = 0, pending_commission: next } = validator;
  const share = powerShareOf(address);
  return (
    <label class="check">
      <input type="radio" name="chosen" value={address} required />
      <span class="who">
        <strong>
          <ChainText value={name} />
        </strong>
        <code class="soft">{shortenBech32(formatAddress(address))}</code>
        {!isEarning(validator) && <StakingStatus actor={validator} />}
        {share !== null && 3 * share >= 1 && <span class="tag warn">can halt the chain</span>}
      </span>
      <span class="facts">
        <span>
          <small class="soft">Commission</small> {formatBasisPoints(commission)}
          {next !== undefined && `, soon ${formatBasisPoints(next)}`}
        </span>
        <span>
          <small class="soft">Annual yield</small> <Yield performance={performance} validator={validator} />
        </span>
        <span>
          <small class="soft">Voting power</small> {orUnknown(share, formatShare)}
        </span>
      </span>
    </label>
  );
}

/** An output address has one vote for each of its validators, and one for its delegations. */
export function VoterField({ address }: { address: string }) {
  const { value, error } = useValidators();
  if (value === undefined) return <MissingValidators text={error && 'The validators cannot be loaded'} />;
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

/** A required choice without options, so that the form cannot be submitted. @param text absent while they load */
function MissingValidators({ text }: { text: string | undefined }) {
  return (
    <select required aria-label="Choices" aria-busy={text === undefined}>
      <option value="">{text ?? 'Loading the validators…'}</option>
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
