/**
 * What messages do to the voting powers. A node refuses a message after which the validators that sign would lack a
 * quorum, but it must count a newcomer as signing. Only the signer can know better.
 */

import { EPOCH_ABSENT_AFTER_BLOCKS } from '../../../actors/pocket/chain/consensus/epoch-schedule.ts';
import { addressOf } from '../../../actors/pocket/chain/encoding/address.ts';
import { max } from '../../../actors/pocket/chain/encoding/bigint.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { ACTOR_VALIDATOR } from '../../../actors/pocket/chain/state/actor.ts';
import { isStakingMessage } from '../../../actors/pocket/chain/transactions/message-kinds.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';
import type { Actor } from '../queries/types.ts';
import { messagesDecidedBy } from './decided-messages.ts';
import { delegateOf, findActor } from './stakes.ts';
import type { Hazard, ReviewedChain, ReviewState } from './types.ts';

/** Delegations count from the end of the epoch, so an active validator has two stakes. */
interface Seat {
  readonly thisEpoch: bigint;
  readonly nextEpoch: bigint;
  readonly status: 'signing' | 'absent' | 'new';
}

type Seats = Map<string, Seat>;
const EPOCHS = ['thisEpoch', 'nextEpoch'] as const;

export function isAboutPower(message: Message): boolean {
  return isStakingMessage(message) ? message.actorType === ACTOR_VALIDATOR : delegateOf(message) !== null;
}

export function findHaltHazards(
  messages: readonly Message[],
  { chain, runningValidators = [] }: ReviewState,
): Hazard[] {
  if (chain === undefined || !messages.some(isAboutPower)) return [];
  const seats = [...seatsAfter(messages, chain)];
  const unseen = seats.filter(([address, { status }]) => status === 'new' && !runningValidators.includes(address));
  if (unseen.length === 0) return [];
  const silent = [...unseen, ...seats.filter(([, { status }]) => status === 'absent')];
  const powerOf = (some: typeof seats, epoch: (typeof EPOCHS)[number]): bigint =>
    isWeightedByStake(chain) ? some.reduce((sum, [, seat]) => sum + seat[epoch], 0n) : BigInt(some.length);
  const epoch = EPOCHS.find((one) => 3n * powerOf(silent, one) >= powerOf(seats, one));
  if (epoch === undefined) return [];
  const share = (100n * powerOf(silent, epoch)) / powerOf(seats, epoch);
  const others = silent.length > unseen.length ? ' together with the absent validators' : '';
  const problem = `validator ${unseen.map(([address]) => address).join(', ')} would have ${share}% of the votes${others}, so the chain halts unless a node with its key is in sync`;
  const remedy = 'Start that node and send this through it, or stake less';
  return [{ code: 'VALIDATOR_COULD_HALT', problem, remedy }];
}

/** A caution for each validator that gains stake, and then has a third of it. While it runs, that does no harm. */
export function describeLargeValidators(messages: readonly Message[], { chain }: ReviewState): string[] {
  const changes = messages.flatMap(messagesDecidedBy).filter(isAboutPower);
  if (chain === undefined || changes.length === 0 || !isWeightedByStake(chain)) return [];
  const [before, after] = [seatsAfter([], chain), seatsAfter(changes, chain)];
  const total = [...after.values()].reduce((sum, { nextEpoch }) => sum + nextEpoch, 0n);
  return [...after]
    .filter(([address, { nextEpoch }]) => nextEpoch > (before.get(address)?.nextEpoch ?? 0n) && 3n * nextEpoch >= total)
    .map(
      ([address, { nextEpoch }]) =>
        `validator ${address} would have ${(100n * nextEpoch) / total}% of the votes. The chain halts whenever it is down`,
    );
}

/** The powers show the rule that is in force. The parameter may still be pending. */
function isWeightedByStake({ actors }: ReviewedChain): boolean {
  return actors.some(({ votingPower = 0n }) => votingPower > 1n);
}

function seatsAfter(messages: readonly Message[], chain: ReviewedChain): Seats {
  const active = chain.actors.filter(
    (one) => one.actorType === 'validator' && one.pausedHeight === null && one.unstakingHeight === null,
  );
  const seats: Seats = new Map(
    active.map((one) => [
      one.address,
      seatOf(one, one.missedBlocks < EPOCH_ABSENT_AFTER_BLOCKS ? 'signing' : 'absent'),
    ]),
  );
  for (const message of messages.filter(isAboutPower)) applyChange(message, chain, seats);
  return seats;
}

function seatOf(
  { stakedAmount, totalStake = stakedAmount, delegatedTokens = 0n }: Actor,
  status: Seat['status'],
): Seat {
  return { thisEpoch: totalStake, nextEpoch: stakedAmount + delegatedTokens, status };
}

function applyChange(message: Message, { actors, delegations }: ReviewedChain, seats: Seats): void {
  const add = (validator: Uint8Array, later: bigint, now = 0n): void => {
    const seat = seats.get(toHex(validator));
    if (seat === undefined) return;
    seats.set(toHex(validator), {
      ...seat,
      thisEpoch: seat.thisEpoch + now,
      nextEpoch: max(0n, seat.nextEpoch + later),
    });
  };
  if (message.type === 'utility.MessageStakeDelegate') add(message.validator, message.amount);
  else if (message.type === 'utility.MessageStakeRedelegate') {
    const [delegator, validator] = [toHex(message.signer), toHex(message.validator)];
    const position = delegations.find((one) => one.delegator === delegator && one.validator === validator);
    const amount = message.amount === 'all' ? (position?.value ?? 0n) : message.amount;
    add(message.validator, -amount);
    add(message.destination, amount);
  } else if (message.type === 'utility.MessageStake') {
    const address = toHex(addressOf(message.publicKey));
    if (!seats.has(address))
      seats.set(address, { thisEpoch: message.amount, nextEpoch: message.amount, status: 'new' });
  } else if (isStakingMessage(message)) {
    const actor = findActor(actors, 'validator', toHex(message.address));
    if (actor === undefined) return;
    if (message.type === 'utility.MessageEditStake') {
      const added = max(0n, message.amount - actor.stakedAmount);
      add(message.address, added, added);
    } else if (message.type !== 'utility.MessageUnpause') seats.delete(actor.address);
    else if (!seats.has(actor.address)) seats.set(actor.address, seatOf(actor, 'new'));
  }
}
