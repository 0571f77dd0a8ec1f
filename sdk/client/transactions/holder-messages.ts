import { checkArgument } from '#api/client/errors.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { REFERENDUM_ADDRESS as ADDRESS_BYTES } from '#chain/state/referenda/referendum.ts';
import type { BatchedMessage, GovernanceMessage, Message } from '#chain/transactions/messages.ts';
import { big, type Hex } from '../arguments.ts';
import type { VoteOption } from '../queries/types.ts';
import { buildSigned, type ReadAddress, type Signed } from './build.ts';

/** The builders for delegation, referenda and batches, which need protocol version 5. `messages.ts` exports them. */

/** The `signer` of the messages in a referendum, and the owner of what referenda govern. */
export const REFERENDUM_ADDRESS: string = /* @__PURE__ */ toHex(ADDRESS_BYTES);

interface Leaving extends Signed {
  readonly validator: Hex;
  /** `all` also takes the rewards that arrive before the transaction does. */
  readonly amount: bigint | 'all';
}

/**
 * Replaces a validator's profile, which opens it to delegations. Its output address signs. `commission` is in basis
 * points.
 */
export function validatorProfile(
  fields: Signed & {
    /** Default: the signer. */
    validator?: Hex | undefined;
    name: string;
    website?: string | undefined;
    /** In basis points: 500 is 5 %. */
    commission: number;
  },
): Message {
  const { signer, validator = signer, name, website = '', commission } = fields;
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageValidatorProfile',
    validator: address(validator),
    name: text('name', name),
    website: text('website', website),
    commission,
  }));
}

/** Stakes the signer's uPOKT with a validator that has a profile. */
export function delegateStake(fields: Signed & { validator: Hex; amount: bigint }): Message {
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageStakeDelegate',
    validator: address(fields.validator),
    amount: big('amount', fields.amount),
  }));
}

/**
 * Begins to unbond delegated uPOKT. `withdrawStake` pays them after their release height. To leave the validator
 * entirely, pass `amount: 'all'`.
 */
export function undelegateStake(fields: Leaving): Message {
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageStakeUndelegate',
    ...leavingFields(fields, address),
  }));
}

/** Moves delegated uPOKT to another validator. The part that a slash could take unbonds instead. */
export function redelegateStake(fields: Leaving & { destination: Hex }): Message {
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageStakeRedelegate',
    ...leavingFields(fields, address),
    destination: address(fields.destination),
  }));
}

/** Pays a delegator, by default the signer, what has finished unbonding. Anyone may sign. */
export function withdrawStake(fields: Signed & { validator: Hex; delegator?: Hex | undefined }): Message {
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageStakeWithdraw',
    delegator: address(fields.delegator ?? fields.signer),
    validator: address(fields.validator),
  }));
}

/**
 * Opens a referendum on governance messages whose signer is `REFERENDUM_ADDRESS`. Without any, it is a poll. The
 * committed transaction names the ID in `created`, such as `referendum-3`.
 */
export function submitReferendum(
  fields: Signed & { title: string; messages?: readonly Message[] | undefined; maxDeposit: bigint },
): Message {
  return buildSigned(fields, () => ({
    type: 'utility.MessageReferendumSubmit',
    title: text('title', fields.title),
    messages: (fields.messages ?? []) as GovernanceMessage[],
    maxDeposit: big('maxDeposit', fields.maxDeposit),
  }));
}

/** Votes with all the signer's delegations, or for the `validator` whose output address it is. */
export function voteOnReferendum(
  fields: Signed & { id: bigint; option: VoteOption; validator?: Hex | undefined },
): Message {
  const { id, option, validator } = fields;
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageReferendumVote',
    id: big('id', id),
    option,
    ...(validator !== undefined && { validator: address(validator) }),
  }));
}

/** Runs a passed referendum, as `client.referendum` returns it. Anyone may sign. Its delay must be over. */
export function executeReferendum(
  fields: Signed & { referendum: { readonly id: bigint; readonly messages: readonly Message[] } },
): Message {
  const { referendum } = fields;
  return buildSigned(fields, () => ({
    type: 'utility.MessageReferendumExecute',
    id: big('referendum.id', referendum?.id),
    messages: referendum.messages as GovernanceMessage[],
  }));
}

/** Runs 2 to 64 messages of the signer in order: all of them, or none. */
export function batch(fields: Signed & { messages: readonly Message[] }): Message {
  return buildSigned(fields, () => ({ type: 'utility.MessageBatch', messages: fields.messages as BatchedMessage[] }));
}

function leavingFields({ validator, amount }: Leaving, address: ReadAddress) {
  checkArgument(amount === 'all' || typeof amount === 'bigint', 'amount', "a bigint, such as 1000n, or 'all'");
  return { validator: address(validator), amount };
}

/** The encoder would take a missing text for an empty one. */
function text(name: string, value: string): string {
  checkArgument(typeof value === 'string', name, 'a string');
  return value;
}
