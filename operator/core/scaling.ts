import type { ChainState, Observation } from './observation.ts';
import { record, type Step, stall, wait } from './step.ts';
import { planTransaction } from './transactions.ts';
import { leastNeeded, setWithout, type Validator } from './validators.ts';

/** The rules that bring the number of staked validators to `spec.validators`. */

/** Stays in the treasury after a stake, for fees. It is 1,000 of the default fee. */
const FEE_RESERVE_UPOKT = 10_000_000n;
/** Only this validator keeps every block by default, and scaling down would delete its volume. */
const ARCHIVE_ID = 1;

/** The steps that remove validators: those that are leaving, and one if there are too many. */
export function planScaleDown(observation: Observation, chain: ChainState, validators: readonly Validator[]): Step[] {
  const kept = validators.filter(({ isLeaving }) => !isLeaving);
  const surplus =
    kept.length > observation.desired.validators ? [leastNeeded(kept.filter(({ id }) => id !== ARCHIVE_ID))!] : [];
  return [...validators.filter(({ isLeaving }) => isLeaving), ...surplus].map((validator) => {
    const { id, name, stake, isActive, isInSet } = validator;
    const { journal } = observation;
    if (stake === undefined || stake.isUnstaking) {
      if (isInSet) return wait('WaitingToLeaveSet', `Waiting for ${name} to leave the validator set`);
      return record('Removing', `Retiring ${name}`, { members: journal.members.filter((one) => one.id !== id) });
    }
    if (isActive && setWithout(validator, validators, chain) !== 'quorum') {
      return wait('WaitingForQuorum', `Waiting until the other validators have a quorum without ${name}`);
    }
    return planTransaction(journal, chain, validator, { type: 'unstake' });
  });
}

/** The steps that add validators. A new one gets a new key, because an unstaking key cannot stake again for weeks. */
export function planScaleUp(observation: Observation, chain: ChainState, validators: readonly Validator[]): Step[] {
  const { desired, journal } = observation;
  const kept = validators.filter(({ isLeaving }) => !isLeaving);
  if (kept.length < desired.validators) {
    const { members, nextId: id } = journal;
    return [record('Creating', `Adding validator ${id}`, { members: [...members, { id }], nextId: id + 1 })];
  }
  if (kept.length > desired.validators) return [];
  return kept.filter(({ stake }) => stake === undefined).map((validator) => planStake(observation, chain, validator));
}

function planStake({ desired, journal, treasury }: Observation, chain: ChainState, validator: Validator): Step {
  const { name, unready } = validator;
  if (desired.stake < chain.minimumStake) {
    return stall('StakeTooLow', `Cannot stake ${name}. Set spec.stake to at least "${chain.minimumStake}"`);
  }
  const needed = desired.stake + FEE_RESERVE_UPOKT;
  if (chain.treasuryBalance < needed) {
    return stall(
      'InsufficientFunds',
      `Cannot stake ${name}. Send at least ${needed - chain.treasuryBalance} uPOKT to the treasury, ${treasury}`,
    );
  }
  if (unready !== undefined)
    return wait('WaitingForSync', `Waiting for ${name} to sync before it is staked: ${unready}`);
  const stake = {
    publicKey: validator.key!.publicKey,
    amount: String(desired.stake),
    ...(chain.needsKeyProof && { hasKeyProof: true }),
  };
  return planTransaction(journal, chain, validator, { type: 'stake', stake });
}
