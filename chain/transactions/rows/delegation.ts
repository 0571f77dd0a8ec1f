import { formatAmount } from '../../encoding/amounts.ts';
import { check, ensure } from '../../encoding/canonical.ts';
import { equalBytes, toHex } from '../../encoding/hex.ts';
import {
  MessageStakeDelegateSchema,
  MessageStakeRedelegateSchema,
  MessageStakeUndelegateSchema,
  MessageStakeWithdrawSchema,
  MessageValidatorProfileSchema,
} from '../../gen/holder_pb.ts';
import { findProfileProblem } from '../../state/delegation/profile.ts';
import {
  bySigner,
  checkAddress,
  checkAmount,
  DELEGATOR_WEIGHT,
  type Fields,
  keepsPowers,
  readAmount,
  rowsOf,
  sameFields,
  upokt,
} from './row.ts';

/** Publishes a validator's name and commission, which opens it to delegations. */
export interface MessageValidatorProfile {
  type: 'utility.MessageValidatorProfile';
  validator: Uint8Array;
  name: string;
  website: string;
  /** Basis points. The value of a pending rise keeps that rise, and any other replaces it. */
  commission: number;
  /** The validator's output address. */
  signer: Uint8Array;
}

/** Stakes the signer's uPOKT with a validator. */
export interface MessageStakeDelegate {
  type: 'utility.MessageStakeDelegate';
  validator: Uint8Array;
  amount: bigint;
  signer: Uint8Array;
}

/** Begins to unbond delegated uPOKT. */
export interface MessageStakeUndelegate {
  type: 'utility.MessageStakeUndelegate';
  validator: Uint8Array;
  amount: bigint | 'all';
  signer: Uint8Array;
}

/** Moves delegated uPOKT to another validator. The part that a slash could take unbonds instead. */
export interface MessageStakeRedelegate {
  type: 'utility.MessageStakeRedelegate';
  validator: Uint8Array;
  amount: bigint | 'all';
  destination: Uint8Array;
  signer: Uint8Array;
}

/** Pays a delegator what has finished unbonding. */
export interface MessageStakeWithdraw {
  type: 'utility.MessageStakeWithdraw';
  delegator: Uint8Array;
  validator: Uint8Array;
  /** Anyone. */
  signer: Uint8Array;
}

export type DelegationMessage =
  | MessageValidatorProfile
  | MessageStakeDelegate
  | MessageStakeUndelegate
  | MessageStakeRedelegate
  | MessageStakeWithdraw;

const row = rowsOf<DelegationMessage>();

type Leaving = Fields<MessageStakeUndelegate>;
type OnValidator = Omit<Leaving, 'amount'>;

const delegation = {
  kind: 'delegation',
  requires: { rule: 'delegation', what: 'Delegation' },
  signer: bySigner,
  fee: () => 'message_stake_delegation_fee',
} as const;

const profile = row('utility.MessageValidatorProfile', MessageValidatorProfileSchema, {
  ...delegation,
  reads: ({ validator }) => ({ bonds: [validator] }),
  weight: () => 3,
  powerChanges: keepsPowers,
  growth: 'profile',
  canFreeState: false,
  isSelfFunded: false,
  json: ({ name, website, commission, ...parties }) => ({ ...partiesJson(parties), name, website, commission }),
  ...sameFields(({ signer, validator, name, website, commission }: Fields<MessageValidatorProfile>) => ({
    signer,
    validator,
    name,
    website,
    commission,
  })),
  check(message) {
    checkParties(message);
    const problem = findProfileProblem(message);
    check(problem === null, 'TX_PROFILE_INVALID', `invalid profile: ${problem}`);
  },
});

const delegate = row('utility.MessageStakeDelegate', MessageStakeDelegateSchema, {
  ...delegation,
  reads: ({ signer, validator }) => ({ delegators: [signer], bonds: [validator] }),
  amount: ({ amount }) => amount,
  spends: ({ amount }) => amount,
  weight: () => DELEGATOR_WEIGHT,
  powerChanges: ({ validator, amount }) => [{ kind: 'delegation', from: null, to: validator, amount }],
  growth: 'position',
  canFreeState: false,
  isSelfFunded: true,
  json: (message) => ({ ...partiesJson(message), ...upokt(message.amount) }),
  wire: ({ signer, validator, amount }) => ({ signer, validator, amount: formatAmount(amount) }),
  read: ({ signer, validator, amount }) => ({ signer, validator, amount: readAmount(amount) }),
  check(message) {
    checkParties(message);
    checkAmount(message.amount);
  },
});

const undelegate = row('utility.MessageStakeUndelegate', MessageStakeUndelegateSchema, {
  ...delegation,
  isVoteOrExit: true,
  reads: ({ signer }) => ({ delegators: [signer] }),
  weight: () => DELEGATOR_WEIGHT,
  powerChanges: ({ validator, amount }) => [{ kind: 'delegation', from: validator, to: null, amount }],
  growth: 'none',
  canFreeState: true,
  isSelfFunded: true,
  json: leavingJson,
  wire: writeLeaving,
  read: readLeaving,
  check: checkLeaving,
});

const redelegate = row('utility.MessageStakeRedelegate', MessageStakeRedelegateSchema, {
  ...delegation,
  reads: ({ signer, destination }) => ({ delegators: [signer], bonds: [destination] }),
  weight: () => DELEGATOR_WEIGHT,
  powerChanges: ({ validator, destination, amount }) => [
    { kind: 'delegation', from: validator, to: destination, amount },
  ],
  growth: 'position',
  canFreeState: false,
  isSelfFunded: true,
  json: (message) => ({ ...leavingJson(message), destination: toHex(message.destination) }),
  wire: (message) => ({ ...writeLeaving(message), destination: message.destination }),
  read: (wire) => ({ ...readLeaving(wire), destination: wire.destination }),
  check(message) {
    checkLeaving(message);
    checkAddress('destination', message.destination);
    ensure(!equalBytes(message.destination, message.validator), 'TX', 'destination', 'must be another validator');
  },
});

const withdraw = row('utility.MessageStakeWithdraw', MessageStakeWithdrawSchema, {
  ...delegation,
  isVoteOrExit: true,
  reads: ({ delegator }) => ({ accounts: [delegator], delegators: [delegator] }),
  recipient: ({ delegator }) => delegator,
  payees: ({ delegator }) => [delegator],
  weight: () => DELEGATOR_WEIGHT,
  powerChanges: keepsPowers,
  growth: 'none',
  canFreeState: true,
  isSelfFunded: true,
  json: (message) => ({ delegator: toHex(message.delegator), ...partiesJson(message) }),
  ...sameFields(({ signer, delegator, validator }: Fields<MessageStakeWithdraw>) => ({ signer, delegator, validator })),
  check(message) {
    checkParties(message);
    checkAddress('delegator', message.delegator);
  },
});

export const STAKE_DELEGATION_ROWS = [profile, delegate, undelegate, redelegate, withdraw];

function partiesJson({ validator, signer }: OnValidator) {
  return { validator: toHex(validator), signer: toHex(signer) };
}

function checkParties({ validator, signer }: OnValidator): void {
  checkAddress('signer', signer);
  checkAddress('validator', validator);
}

function leavingJson({ amount, ...parties }: Leaving) {
  return { ...partiesJson(parties), all: amount === 'all', ...(amount !== 'all' && upokt(amount)) };
}

function writeLeaving({ signer, validator, amount }: Leaving) {
  return { signer, validator, amount: amount === 'all' ? '' : formatAmount(amount), all: amount === 'all' };
}

function readLeaving({ signer, validator, amount, all }: ReturnType<typeof writeLeaving>): Leaving {
  ensure(all === (amount === ''), 'TX', 'amount', 'set either an amount or `all`');
  return { signer, validator, amount: all ? 'all' : readAmount(amount) };
}

function checkLeaving(message: Leaving): void {
  checkParties(message);
  if (message.amount !== 'all') checkAmount(message.amount);
}
