import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { sumAmounts } from '#chain/state/account.ts';
import { ACTOR_VALIDATOR, type Actor, NO_HEIGHT } from '#chain/state/actor.ts';
import { decodeDelegator } from '#chain/state/delegation/delegator.ts';
import { shareValue } from '#chain/state/delegation/shares.ts';
import { isVoteOrExit } from '#chain/transactions/message-codecs.ts';
import { effectiveMessage, isStakingMessage } from '#chain/transactions/message-kinds.ts';
import {
  isStakeOrEdit,
  type MessageEditStake,
  type MessageStake,
  type StakingMessage,
} from '#chain/transactions/messages.ts';
import type { PreparedTransaction } from '../ledger/prepared-transaction.ts';
import type { RelayOverlay } from '../ledger/relays/relay-overlay.ts';
import type { StateView } from '../ledger/state-view.ts';
import type { Entry } from './entry-store.ts';
import { isReferendumCurrent } from './referendum-lane.ts';

/** Keeping a delegator out takes this many accounts, each with at least half of its stake. */
const PLACES_PER_STAKE_CLASS = 32;

/** What admission has read for the messages that may get a lane. */
export interface LaneTip extends Pick<StateView, 'validators' | 'stakes'> {
  readonly height: bigint;
  readonly relays: RelayOverlay | null;
}

interface Place {
  /** Names the places that it competes for. */
  readonly quota: string;
  /** Higher ranks go first. */
  readonly rank: number;
}

/** Accounts are cheap, so these lanes are tied to stake. Their transactions enter a full mempool and a full block. */
abstract class StakeLane {
  readonly #placesPerQuota: number;
  /** Oldest first. */
  readonly #places = new Map<Entry, Place>();
  readonly #taken = new Map<string, number>();

  constructor(placesPerQuota: number) {
    this.#placesPerQuota = placesPerQuota;
  }

  get isEmpty(): boolean {
    return this.#places.size === 0;
  }

  hasRoomFor(prepared: PreparedTransaction): boolean {
    return this.#freePlaceOf(prepared) !== null;
  }

  /** Returns false, and adds nothing, unless the lane has room for it. */
  add(prepared: PreparedTransaction, entry: Entry): boolean {
    const place = this.#freePlaceOf(prepared);
    if (place === null) return false;
    this.#places.set(entry, place);
    this.#taken.set(place.quota, (this.#taken.get(place.quota) ?? 0) + 1);
    return true;
  }

  remove(entry: Entry): void {
    const place = this.#places.get(entry);
    if (place === undefined) return;
    this.#places.delete(entry);
    const left = this.#taken.get(place.quota)! - 1;
    if (left === 0) this.#taken.delete(place.quota);
    else this.#taken.set(place.quota, left);
  }

  /** By rank, and then by age. */
  entries(): Entry[] {
    return [...this.#places].sort(([, a], [, b]) => b.rank - a.rank).map(([entry]) => entry);
  }

  #freePlaceOf(prepared: PreparedTransaction): Place | null {
    const place = this.placeOf(prepared);
    return place !== null && (this.#taken.get(place.quota) ?? 0) < this.#placesPerQuota ? place : null;
  }

  /** Null for an ordinary transaction. */
  protected abstract placeOf(prepared: PreparedTransaction): Place | null;
}

/** One pause, unpause or unstake for each actor, if its status allows the message. Validators go first. */
export class ActorLane extends StakeLane {
  #tip: LaneTip | null = null;

  constructor() {
    super(1);
  }

  setTip(tip: LaneTip): void {
    this.#tip = tip;
  }

  protected placeOf(prepared: PreparedTransaction): Place | null {
    const message = statusChangeOf(prepared);
    if (message === null) return null;
    const address = toHex(message.address);
    const isValidator = message.actorType === ACTOR_VALIDATOR;
    const actor = (isValidator ? this.#tip?.validators : this.#tip?.relays?.actors.get(message.actorType))?.get(
      address,
    );
    if (actor === undefined || !canChangeStatus(actor, message)) return null;
    return { quota: `${actor.type}/${address}`, rank: Number(isValidator) };
  }
}

/** The votes and exits of delegators. Stakes within a factor of two form a class, and larger ones go first. */
export class DelegatorLane extends StakeLane {
  #tip: LaneTip | null = null;
  /** The number of bits of each delegator's uPOKT, by hex address. */
  readonly #classes = new Map<string, number>();

  constructor() {
    super(PLACES_PER_STAKE_CLASS);
  }

  setTip(tip: LaneTip): void {
    this.#tip = tip;
    this.#classes.clear();
    if (tip.stakes === undefined) return;
    const bonds = new Map(tip.stakes.bonds.found.map((bond) => [toHex(bond.validator), bond]));
    for (const { address, positions } of tip.stakes.delegators.found.map(decodeDelegator)) {
      let stake = 0n;
      for (const { validator, shares, entries } of positions) {
        stake += shareValue(bonds.get(toHex(validator))!, shares) + sumAmounts(entries);
      }
      this.#classes.set(toHex(address), stake.toString(2).length);
    }
  }

  protected placeOf(prepared: PreparedTransaction): Place | null {
    const rank = this.#classes.get(prepared.sender);
    if (rank === undefined || !isOwnVoteOrExit(prepared)) return null;
    const { message } = prepared.transaction;
    if (message.type === 'utility.MessageReferendumVote' && !isReferendumCurrent(message, this.#tip!)) return null;
    return { quota: String(rank), rank };
  }
}

type StatusChange = Exclude<StakingMessage, MessageStake | MessageEditStake>;

/** The pause, unpause or unstake that a transaction is, or that it may execute for a group. */
export function statusChangeOf({ transaction }: PreparedTransaction): StatusChange | null {
  const message = effectiveMessage(transaction.message);
  return isStakingMessage(message) && !isStakeOrEdit(message) ? message : null;
}

/** True if its signer votes with, undelegates or withdraws its own delegation. */
export function isOwnVoteOrExit({ transaction, reads, payer }: PreparedTransaction): boolean {
  return isVoteOrExit(transaction.message) && (reads.delegators ?? []).some((one) => equalBytes(one, payer!));
}

function canChangeStatus(actor: Actor, { type, signer }: StatusChange): boolean {
  if (!equalBytes(signer, actor.address) && !equalBytes(signer, actor.output)) return false;
  if (actor.unstakingHeight !== NO_HEIGHT) return false;
  return type !== (actor.pausedHeight === NO_HEIGHT ? 'utility.MessageUnpause' : 'utility.MessagePause');
}
