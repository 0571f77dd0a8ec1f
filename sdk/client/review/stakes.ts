/** The hazards of stakes and delegations for their owner. */

import { EPOCH_ABSENT_AFTER_BLOCKS } from '#chain/consensus/epoch-schedule.ts';
import { fromBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_TYPE_NAMES } from '#chain/state/actor.ts';
import { isVoteOrExit, kindOf, powerChangesOf, signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Actor } from '../queries/types.ts';
import { feesToLeave } from '../transactions/leaving.ts';
import { ASK_AGAIN, typedInHex } from './addresses.ts';
import type { Hazard, ReviewState } from './types.ts';

/** In basis points. */
const WHOLE_COMMISSION = 10_000;

export function findStakeHazards(messages: readonly Message[], state: ReviewState): Hazard[] {
  return [
    ...messages.flatMap((message) => [
      ...findForeignOutput(message, state),
      ...delegatesOf(message).flatMap((address) => findBadValidator(address, state)),
    ]),
    ...findStranding(messages, state),
  ];
}

/** The validators that a message delegates to, in hex. */
function delegatesOf(message: Message): string[] {
  return powerChangesOf(message).flatMap((change) =>
    change.kind === 'delegation' && change.to ? toHex(change.to) : [],
  );
}

export function findActor(actors: readonly Actor[] | undefined, type: string, address: string): Actor | undefined {
  return actors?.find((one) => one.actorType === type && one.address === address);
}

/**
 * An output address that its user typed with a checksum is a choice, like the recipient of a payment. One that comes from
 * a file is not. Nor is that of an edit: anyone can stake a public key first, and so own whatever its operator adds.
 */
function findForeignOutput(message: Message, state: ReviewState): Hazard[] {
  const { chain, ownAddresses = [], typedAddresses = [] } = state;
  const belongsTo = (output: string, signer: Uint8Array, remedy: string): Hazard[] => {
    if (output === toHex(signer) || ownAddresses.includes(output)) return [];
    const problem = 'the stake would belong to the address, which is its output address and not one of yours';
    return [{ code: 'OUTPUT_NOT_OWN', problem, remedy, address: output }];
  };
  const ifOwn = "If it is yours, sign with its key, or list it in the home's output_addresses";
  if (message.type === 'utility.MessageStake') {
    const output = toHex(message.output);
    if (typedAddresses.some((text) => fromBech32(text) === output)) return [];
    return belongsTo(output, message.signer, typedInHex(state).has(output) ? ASK_AGAIN : ifOwn);
  }
  if (message.type !== 'utility.MessageEditStake') return [];
  const actor = findActor(chain?.actors, ACTOR_TYPE_NAMES[message.actorType]!, toHex(message.address));
  if (actor === undefined || message.amount <= actor.stakedAmount) return [];
  return belongsTo(actor.outputAddr, message.signer, `${ifOwn}. Otherwise unstake, and stake a new key`);
}

function findBadValidator(address: string, { chain, namedValidators = [] }: ReviewState): Hazard[] {
  const hazards: Hazard[] = [];
  if (namedValidators.includes(address)) {
    const problem = `that name is the one of validator ${address}, but anyone can take any name`;
    const remedy = "Give the address that the validator's operator publishes";
    hazards.push({ code: 'VALIDATOR_BY_NAME', problem, remedy, subject: address });
  }
  const validator = findActor(chain?.actors, 'validator', address);
  const flaw = validator && describeFlaw(validator);
  if (flaw) {
    const problem = `validator ${address} ${flaw.text}, and leaving it takes the whole unbonding period`;
    const subject = `${address}:${flaw.name}`;
    hazards.push({ code: 'VALIDATOR_UNPROFITABLE', problem, remedy: 'Choose another validator', subject });
  }
  return hazards;
}

export function describeFlaw({ pausedHeight, missedBlocks, commission }: Actor): { name: string; text: string } | null {
  const flaws = [
    pausedHeight !== null
      ? { name: 'paused', text: 'is paused, so it earns nothing' }
      : missedBlocks >= EPOCH_ABSENT_AFTER_BLOCKS && {
          name: 'absent',
          text: `has missed the last ${missedBlocks} blocks, so it may be slashed`,
        },
    commission === WHOLE_COMMISSION && { name: 'whole-commission', text: 'keeps all rewards as its commission' },
  ].filter((flaw) => flaw !== false);
  if (flaws.length === 0) return null;
  return { name: flaws.map(({ name }) => name).join(':'), text: flaws.map(({ text }) => text).join(', and ') };
}

/** Fees come only from the balance. A step towards leaving is never held back for the lack of later ones. */
function findStranding(messages: readonly Message[], state: ReviewState): Hazard[] {
  const { chain } = state;
  const [first] = messages;
  const balance = balanceAfterOf(state);
  if (chain === undefined || balance === undefined || first === undefined) return [];
  if (messages.every(isStepToLeave)) return [];
  const signer = toHex(signerOf(first) ?? new Uint8Array());
  const fees = feesToLeave(signer, chain.delegations, chain.params, messages);
  if (balance >= fees) return [];
  const unit = `u${chain.token}`;
  const problem = `this leaves ${balance} ${unit}, and the fees to undelegate and withdraw are ${fees} ${unit}. The account must be funded before it can leave`;
  return [{ code: 'DELEGATOR_STRANDED', problem, remedy: 'Keep that much in the balance', subject: signer }];
}

/** A batch counts by the messages inside it. */
function isStepToLeave(message: Message): boolean {
  return kindOf(message) === 'batch' || (kindOf(message) === 'delegation' && isVoteOrExit(message));
}

export function balanceAfterOf({ balanceAfter, forecast }: ReviewState): bigint | undefined {
  return balanceAfter ?? (forecast?.resultCode === 0 ? forecast.balanceAfter : undefined);
}
