import { divideUp, max, min } from '#chain/encoding/bigint.ts';
import { compareBytes, equalBytes, toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { MAX_ENTRIES, MAX_POSITIONS, type Position } from '#chain/state/delegation/delegator.ts';
import { settleEntries, sharesFor, shareValue } from '#chain/state/delegation/shares.ts';
import { integerParam } from '#chain/state/param-value.ts';
import type {
  MessageStakeDelegate,
  MessageStakeRedelegate,
  MessageStakeUndelegate,
  MessageStakeWithdraw,
} from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';
import { stakingRules } from '../rules.ts';
import { payIntoPool, requireNotUnstaking, requireUncovered } from '../staking.ts';
import { requireValidator, STAKE_POOL, setProfile, validatorError } from './validators.ts';
import { withCountedShares } from './vote-counts.ts';

export const DELEGATION_HANDLERS = {
  'utility.MessageValidatorProfile': setProfile,
  'utility.MessageStakeDelegate': delegateStake,
  'utility.MessageStakeUndelegate': undelegateStake,
  'utility.MessageStakeRedelegate': redelegateStake,
  'utility.MessageStakeWithdraw': withdrawStake,
};

type Leaving = MessageStakeUndelegate | MessageStakeRedelegate;

/** @throws INSUFFICIENT_FUNDS, and as buyShares */
function delegateStake(state: BlockState, { signer, validator, amount }: MessageStakeDelegate): void {
  state.undoLog.atomically(() => {
    buyShares(state, signer, validator, amount);
    payIntoPool(state, STAKE_POOL, signer, amount, { reason: 'delegation', counterparty: toHex(validator) });
  });
}

/** @throws UNBONDINGS_TOO_MANY, and as quoteSale */
function undelegateStake(state: BlockState, message: MessageStakeUndelegate): void {
  const { rest, amount, atRisk } = quoteSale(state, message);
  putPosition(state, message.signer, amount === 0n ? rest : withEntry(state, rest, amount, atRisk), -amount);
}

/**
 * What a slash could take stays behind and unbonds. The moved tokens are therefore free, and no chain of moves needs
 * tracking.
 * @throws UNBONDINGS_TOO_MANY, and as quoteSale and buyShares
 */
function redelegateStake(state: BlockState, message: MessageStakeRedelegate): void {
  const { rest, amount, atRisk } = quoteSale(state, message);
  const kept = max(atRisk, 1n);
  state.undoLog.atomically(() => {
    putPosition(state, message.signer, withEntry(state, rest, kept, atRisk), -amount);
    buyShares(state, message.signer, message.destination, max(amount - kept, 0n));
  });
}

/** A validator that was paid out cannot be slashed, so all is due. @throws DELEGATION_UNKNOWN, NOTHING_TO_WITHDRAW */
function withdrawStake(state: BlockState, { delegator, validator }: MessageStakeWithdraw): void {
  const { stakes, accounts, height } = state;
  const position = positionOf(state, delegator, validator);
  if (isEmpty(position)) throw unknownDelegation(delegator, validator);
  const isRetired = state.validators.get(toHex(validator)) === undefined;
  const due = position.entries.filter(({ release }) => isRetired || release < height);
  if (due.length === 0 && !isRetired) throw nothingToWithdraw(position);
  const bond = stakes.bond(validator);
  const { paid, burned } = settleEntries(bond, due);
  const sold = isRetired ? position.shares : 0n;
  const value = shareValue(bond, sold);
  const entries = position.entries.filter((entry) => !due.includes(entry));
  putPosition(state, delegator, { validator, shares: position.shares - sold, entries }, -value);
  if (isRetired) stakes.releaseBond(validator);
  state.pools.add(STAKE_POOL, -(paid + value + burned));
  const counterparty = toHex(validator);
  // Only a delegator of a genesis file can lack an account.
  state.undoLog.exempt(() => accounts.add(toHex(delegator), paid + value, { reason: 'undelegation', counterparty }));
  accounts.recordLoss(toHex(delegator), { reason: 'delegation_slash', counterparty, burned });
}

/**
 * @throws ACTOR_UNKNOWN, ACTOR_STATUS, VALIDATOR_SLASHED, DELEGATION_TOO_SMALL, DELEGATION_CLOSED, DELEGATIONS_TOO_MANY,
 * UNBONDINGS_TOO_MANY
 */
function buyShares(state: BlockState, delegator: Uint8Array, validator: Uint8Array, amount: bigint): void {
  const { stakes } = state;
  const actor = requireValidator(state, validator);
  requireNotUnstaking(actor);
  requireUncovered(state, actor);
  const minimum = integerParam(state.rules.params, 'minimum_delegation');
  if (amount < minimum) {
    throw validatorError(
      'DELEGATION_TOO_SMALL',
      validator,
      `would get ${amount} uPOKT, but minimum_delegation is ${minimum}`,
    );
  }
  if (stakes.profiles.get(toHex(validator)) === undefined) {
    throw validatorError('DELEGATION_CLOSED', validator, 'accepts no delegations until it has a profile');
  }
  const shares = sharesFor(stakes.bond(validator), amount);
  if (shares === null)
    throw validatorError('DELEGATION_CLOSED', validator, 'cannot issue shares that are worth this amount');
  const position = positionOf(state, delegator, validator);
  // Invariant: a position with shares has room for the entry of a full exit.
  if (position.entries.length > MAX_ENTRIES) {
    const text = `A position with ${position.entries.length} unbonding entries accepts no delegation. Withdraw one first, from height ${firstWithdrawal(position)}.`;
    throw new CodedError('UNBONDINGS_TOO_MANY', text);
  }
  if (isEmpty(position) && stakes.delegator(delegator).positions.length >= MAX_POSITIONS) {
    const text = `An account can have positions with ${MAX_POSITIONS} validators. Undelegate and withdraw one, or use another account.`;
    throw new CodedError('DELEGATIONS_TOO_MANY', text);
  }
  putPosition(state, delegator, { ...position, shares: position.shares + shares }, amount);
}

/**
 * The uPOKT that leave the bond, the part of them that evidence would burn, and the position that remains.
 * @throws ACTOR_UNKNOWN, DELEGATION_UNKNOWN, DELEGATION_EXCEEDED, DELEGATION_TOO_SMALL
 */
function quoteSale(
  state: BlockState,
  { signer, validator, amount: asked }: Leaving,
): { amount: bigint; atRisk: bigint; rest: Position } {
  requireValidator(state, validator);
  const position = positionOf(state, signer, validator);
  if (position.shares === 0n) throw unknownDelegation(signer, validator);
  const bond = state.stakes.bond(validator);
  const value = shareValue(bond, position.shares);
  const amount = asked === 'all' ? value : asked;
  if (amount > value)
    throw new CodedError('DELEGATION_EXCEEDED', `The delegation is worth only ${value} uPOKT.`, { value });
  const shares = amount === value ? 0n : position.shares - divideUp(amount * bond.shares, bond.tokens);
  const minimum = integerParam(state.rules.params, 'minimum_delegation');
  // If rounding took the last share, the remaining tokens would belong to nobody.
  if (amount < value && (value - amount < minimum || shares === 0n)) {
    const text = `Of ${value} uPOKT, at least ${minimum} and one share must remain delegated. Take less, or all.`;
    throw new CodedError('DELEGATION_TOO_SMALL', text, { value, minimum });
  }
  return {
    amount,
    atRisk: divideUp(amount * state.rules.doubleSignBurnPercentage, 100n),
    rest: { ...position, shares },
  };
}

/** The wait begins when the epoch ends, because the stake has power until then. @throws UNBONDINGS_TOO_MANY */
function withEntry({ stakes, epoch, rules }: BlockState, position: Position, amount: bigint, atRisk: bigint): Position {
  const mayExit = hasRule(rules.version, 'fullExit');
  if (position.entries.length >= MAX_ENTRIES && !(mayExit && position.shares === 0n)) {
    const text = `A position can have ${MAX_ENTRIES} unbonding entries. Withdraw one first, from height ${firstWithdrawal(position)}.`;
    throw new CodedError('UNBONDINGS_TOO_MANY', mayExit ? `${text} Or take all that is left.` : text);
  }
  const slashes = stakes.bond(position.validator).slashes.length;
  const release = epoch!.lastHeight + stakingRules(rules, ACTOR_VALIDATOR).unstakingBlocks;
  return { ...position, entries: [...position.entries, { amount, atRisk, slashes, release }] };
}

/**
 * The only writer of positions. It keeps the bond's shares, number of positions and vote counts in step with them.
 * @param tokens what the bond gains, or loses if negative
 */
function putPosition(state: BlockState, address: Uint8Array, position: Position, tokens: bigint): void {
  const { stakes } = state;
  const delegator = stakes.delegator(address);
  const before = positionOf(state, address, position.validator);
  const shares = position.shares - before.shares;
  const bond = stakes.bond(position.validator);
  stakes.putBond({
    ...withCountedShares(bond, delegator.votes, shares),
    tokens: bond.tokens + tokens,
    shares: bond.shares + shares,
    positions: bond.positions + Number(isEmpty(before)) - Number(isEmpty(position)),
  });
  const others = delegator.positions.filter(({ validator }) => !equalBytes(validator, position.validator));
  const positions = isEmpty(position) ? others : [...others, position];
  stakes.putDelegator({ ...delegator, positions: positions.sort((a, b) => compareBytes(a.validator, b.validator)) });
}

/** An empty one if there is none. */
function positionOf({ stakes }: BlockState, delegator: Uint8Array, validator: Uint8Array): Position {
  const held = stakes.delegator(delegator).positions.find((one) => equalBytes(one.validator, validator));
  return held ?? { validator, shares: 0n, entries: [] };
}

function isEmpty({ shares, entries }: Position): boolean {
  return shares === 0n && entries.length === 0;
}

function firstWithdrawal({ entries }: Position): bigint {
  return entries.map(({ release }) => release).reduce(min) + 1n;
}

function unknownDelegation(delegator: Uint8Array, validator: Uint8Array): CodedError {
  return validatorError('DELEGATION_UNKNOWN', validator, `has no delegation from ${toHex(delegator)}`);
}

function nothingToWithdraw(position: Position): CodedError {
  const fix = position.entries.length === 0 ? 'Undelegate first' : `Retry from height ${firstWithdrawal(position)}`;
  return new CodedError('NOTHING_TO_WITHDRAW', `No tokens have finished unbonding. ${fix}.`);
}
