/** The hazards of stakes and delegations for their owner. */

import { EPOCH_ABSENT_AFTER_BLOCKS } from '#chain/consensus/epoch-schedule.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_TYPE_NAMES } from '#chain/state/actor.ts';
import { isVoteOrExit, kindOf, powerChangesOf, signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Actor } from '../queries/types.ts';
import { feesToLeave } from '../transactions/leaving.ts';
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

/** Anyone can stake a public key first, and so become the owner of whatever its operator adds. */
function findForeignOutput(message: Message, { chain, ownAddresses = [] }: ReviewState): Hazard[] {
  const belongsTo = (output: string, signer: Uint8Array, remedy: string): Hazard[] => {
    if (output === toHex(signer) || ownAddresses.includes(output)) return [];
    const problem = 'the stake would belong to the address, which is its output address and not one of yours';
    return [{ code: 'OUTPUT_NOT_OWN', problem, remedy, address: output }];
  };
  if (message.type === 'utility.MessageStake')
    return belongsTo(toHex(message.output), message.signer, 'Sign with the key of the output address');
  if (message.type !== 'utility.MessageEditStake') return [];
  const actor = findActor(chain?.actors, ACTOR_TYPE_NAMES[message.actorType]!, toHex(message.address));
  if (actor === undefined || message.amount <= actor.stakedAmount) return [];
  const remedy = 'Sign with the key of that address. If someone else has it, unstake, and stake a new key';
  return belongsTo(actor.outputAddr, message.signer, remedy);
}

function findBadValidator(address: string, { chain, namedValidators = [] }: ReviewState): Hazard[] {
  const hazards: Hazard[] = [];
  if (namedValidators.includes(address)) {
    const problem = `that name is the one of validator ${address}, but anyone can take any name`;
    hazards.push({
      code: 'VALIDATOR_BY_NAME',
      problem,
      remedy: "Give the address that the validator's operator publishes",
    });
  }
  const validator = findActor(chain?.actors, 'validator', address);
  const flaw = validator && describeFlaw(validator);
  if (flaw) {
    const problem = `validator ${address} ${flaw}, and leaving it takes the whole unbonding period`;
    hazards.push({ code: 'VALIDATOR_UNPROFITABLE', problem, remedy: 'Choose another validator' });
  }
  return hazards;
}

export function describeFlaw({ pausedHeight, missedBlocks, commission }: Actor): string | null {
  if (pausedHeight !== null) return 'is paused, so it earns nothing';
  if (missedBlocks >= EPOCH_ABSENT_AFTER_BLOCKS)
    return `has missed the last ${missedBlocks} blocks, so it may be slashed`;
  return commission === WHOLE_COMMISSION ? 'keeps all rewards as its commission' : null;
}

/** Fees come only from the balance. A step towards leaving is never held back for the lack of later ones. */
function findStranding(messages: readonly Message[], state: ReviewState): Hazard[] {
  const { chain } = state;
  const [first] = messages;
  const balance = balanceAfterOf(state);
  if (chain === undefined || balance === undefined || first === undefined) return [];
  if (messages.every(isStepToLeave)) return [];
  const fees = feesToLeave(toHex(signerOf(first) ?? new Uint8Array()), chain.delegations, chain.params, messages);
  if (balance >= fees) return [];
  const unit = `u${chain.token}`;
  const problem = `this leaves ${balance} ${unit}, and the fees to undelegate and withdraw are ${fees} ${unit}. The account must be funded before it can leave`;
  return [{ code: 'DELEGATOR_STRANDED', problem, remedy: 'Keep that much in the balance' }];
}

/** A batch counts by the messages inside it. */
function isStepToLeave(message: Message): boolean {
  return kindOf(message) === 'batch' || (kindOf(message) === 'delegation' && isVoteOrExit(message));
}

export function balanceAfterOf({ balanceAfter, forecast }: ReviewState): bigint | undefined {
  return balanceAfter ?? (forecast?.resultCode === 0 ? forecast.balanceAfter : undefined);
}
