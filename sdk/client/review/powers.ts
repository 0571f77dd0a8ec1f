/**
 * What messages do to the voting powers. A node refuses a message after which the validators that sign would lack a
 * quorum, but it must count a newcomer as signing. Only the signer can know better.
 */

import { EPOCH_ABSENT_AFTER_BLOCKS } from '#chain/consensus/epoch-schedule.ts';
import { max } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { powerChangesOf, signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message, PowerChange } from '#chain/transactions/messages.ts';
import type { Actor } from '../queries/types.ts';
import { messagesDecidedBy } from './decided-messages.ts';
import { findActor } from './stakes.ts';
import type { Hazard, ReviewedChain, ReviewState } from './types.ts';

/** Delegations count from the end of the epoch, so an active validator has two stakes. */
interface Seat {
  readonly thisEpoch: bigint;
  readonly nextEpoch: bigint;
  readonly status: 'signing' | 'absent' | 'new';
}

type Seats = Map<string, Seat>;
const EPOCHS = ['thisEpoch', 'nextEpoch'] as const;

/** True if it makes a validator active. */
export function addsValidator(message: Message): boolean {
  return powerChangesOf(message).some(({ kind }) => kind === 'stake' || kind === 'resume');
}

/** True if it gives some validator more votes. Only then does the review look at the powers. */
export function addsVotes(message: Message): boolean {
  return powerChangesOf(message).some((change) =>
    change.kind === 'delegation' ? change.to !== null : change.kind !== 'leave' && change.kind !== 'rules',
  );
}

export function findHaltHazards(
  messages: readonly Message[],
  { chain, runningValidators = [] }: ReviewState,
): Hazard[] {
  if (chain === undefined || !messages.some(addsValidator)) return [];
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
  const addresses = unseen.map(([address]) => address).sort();
  const problem = `validator ${addresses.join(', ')} would have ${share}% of the votes${others}, so the chain halts unless a node with its key is in sync`;
  const isNewStake = messages.flatMap(powerChangesOf).some(({ kind }) => kind === 'stake');
  const remedy = `Start that node and send this through it${isNewStake && isWeightedByStake(chain) ? ', or stake less' : ''}`;
  return [{ code: 'VALIDATOR_COULD_HALT', problem, remedy, subject: addresses.join(':') }];
}

/** A caution for each validator that gains stake, and then has a third of it. While it runs, that does no harm. */
export function describeLargeValidators(messages: readonly Message[], { chain }: ReviewState): string[] {
  const decided = messages.flatMap(messagesDecidedBy);
  if (chain === undefined || !decided.some(addsVotes) || !isWeightedByStake(chain)) return [];
  const [before, after] = [seatsAfter([], chain), seatsAfter(decided, chain)];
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
  // The signers' delegations by delegator and validator, which decide what `all` means.
  const positions = new Map(chain.delegations.map((one) => [one.delegator + one.validator, one.value]));
  for (const message of messages) {
    for (const change of powerChangesOf(message)) {
      if (change.kind === 'delegation') moveDelegation(change, toHex(signerOf(message)!), positions, seats);
      else if (change.kind !== 'rules') changeSeat(change, chain.actors, seats);
    }
  }
  return seats;
}

function seatOf(
  { stakedAmount, totalStake = stakedAmount, delegatedTokens = 0n }: Actor,
  status: Seat['status'],
): Seat {
  return { thisEpoch: totalStake, nextEpoch: stakedAmount + delegatedTokens, status };
}

function moveDelegation(
  { from, to, amount }: Extract<PowerChange, { kind: 'delegation' }>,
  delegator: string,
  positions: Map<string, bigint>,
  seats: Seats,
): void {
  const held = (validator: Uint8Array): bigint => positions.get(delegator + toHex(validator)) ?? 0n;
  const add = (validator: Uint8Array, tokens: bigint): void => {
    positions.set(delegator + toHex(validator), held(validator) + tokens);
    addStake(seats, toHex(validator), 0n, tokens);
  };
  const moved = amount === 'all' ? held(from!) : amount;
  if (from !== null) add(from, -moved);
  if (to !== null) add(to, moved);
}

function changeSeat(
  change: Extract<PowerChange, { validator: Uint8Array }>,
  actors: readonly Actor[],
  seats: Seats,
): void {
  const address = toHex(change.validator);
  const actor = findActor(actors, 'validator', address);
  switch (change.kind) {
    case 'stake':
      if (!seats.has(address))
        seats.set(address, { thisEpoch: change.amount, nextEpoch: change.amount, status: 'new' });
      break;
    case 'raise': {
      const added = actor ? max(0n, change.amount - actor.stakedAmount) : 0n;
      addStake(seats, address, added, added);
      break;
    }
    case 'leave':
      seats.delete(address);
      break;
    case 'resume':
      if (actor && !seats.has(address)) seats.set(address, seatOf(actor, 'new'));
      break;
    default:
      change satisfies never;
  }
}

function addStake(seats: Seats, address: string, now: bigint, later: bigint): void {
  const seat = seats.get(address);
  if (seat === undefined) return;
  seats.set(address, { ...seat, thisEpoch: seat.thisEpoch + now, nextEpoch: max(0n, seat.nextEpoch + later) });
}
