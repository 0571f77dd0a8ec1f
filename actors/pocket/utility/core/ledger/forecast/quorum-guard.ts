import type { VoteWeight } from '#chain/consensus/validators.ts';
import {
  allowListInForce,
  isPermitted,
  VALIDATOR_ALLOW_LIST,
  VOTE_WEIGHT,
  voteWeightInForce,
} from '#chain/consensus/voting-rules.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type Actor, isActive } from '#chain/state/actor.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';
import { powerChangesRunBy, validatorsChangedBy } from './power-changes.ts';
import { Ranking, type Votes } from './ranking.ts';

type GuardedState = Pick<BlockState, 'rules' | 'changedParams' | 'validators' | 'stakes' | 'epoch' | 'undoLog'>;

interface VotingRules {
  readonly weight: VoteWeight;
  readonly allowList: string;
}

/** The validator sets under some voting rules. Delegations count only from the end of the epoch. */
interface Outlook extends VotingRules {
  readonly thisEpoch: Ranking;
  readonly nextEpoch: Ranking;
}

/** The absent validators that an error names. */
const MAX_NAMED = 3;

/**
 * Keeps messages from halting the chain. This is a node's policy: a block that ignores it is valid. A validator that
 * stakes or unpauses counts as signing, because it has had no chance to.
 */
export class QuorumGuard {
  readonly #state: GuardedState;
  readonly #delegated: ReadonlyMap<string, bigint>;
  /** Hex addresses, as they were before the first message. */
  readonly #absent: ReadonlySet<string>;
  /** That of the rules in force, then that of the pending ones if they differ. Empty while nobody is absent. */
  readonly #outlooks: Outlook[] = [];

  /** @param missedBlocks from this many on, a validator is absent. If one is, the state must have all bonds. */
  constructor(state: GuardedState, missedBlocks: bigint) {
    const { validators, epoch, rules } = state;
    this.#state = state;
    this.#delegated = new Map(epoch?.delegated.map(({ address, weight }) => [toHex(address), weight]));
    this.#absent = new Set(
      validators
        .list()
        .filter((actor) => isActive(actor) && actor.missedBlocks >= missedBlocks)
        .map(({ address }) => toHex(address)),
    );
    if (this.#absent.size === 0) return;
    const weight = voteWeightInForce(rules.params, rules.genesisVoteWeight);
    this.#outlooks.push(this.#outlookOf({ weight, allowList: allowListInForce(rules.params) }));
    this.#followParams();
  }

  /** True if the message need not be executed to know that it keeps the quorum, like most delegations. */
  isHarmless(message: Message): boolean {
    if (this.#absent.size === 0) return true;
    let moved = 0n;
    for (const change of powerChangesRunBy(message)) {
      if (change.kind !== 'delegation') return false;
      moved += change.amount === 'all' ? this.#bondedWith(change.from!) : change.amount;
    }
    return this.#outlooks.every(({ nextEpoch }) => moved < nextEpoch.spareStake);
  }

  /**
   * Applies a message, and undoes it if the signing validators then lack a quorum and have a smaller share than before.
   * So a message that helps passes, even if it is not enough.
   * @throws QUORUM_AT_RISK
   */
  protect<T>(message: Message, apply: () => T): T {
    if (this.#absent.size === 0) return apply();
    const { undoLog } = this.#state;
    const before = this.#comingVotes();
    return undoLog.atomically(() => {
      // Recorded first, so that it runs after the message's writes are undone.
      undoLog.record(() => this.#follow(message));
      const result = apply();
      this.#follow(message);
      const lost = this.#comingVotes().find((votes, at) => !isQuorum(votes) && isSmallerShare(votes, before[at]!));
      if (lost !== undefined) throw this.#refusal(lost);
      return result;
    });
  }

  /** Pending rules come into force only with a quorum, but that check does not see this epoch's delegations. */
  #comingVotes(): Votes[] {
    const [current, pending] = [this.#outlooks[0]!, this.#outlooks.at(-1)!];
    const later = isQuorum(pending.thisEpoch.votes) ? pending : current;
    return [current.thisEpoch.votes, current.nextEpoch.votes, later.nextEpoch.votes];
  }

  #follow(message: Message): void {
    this.#followParams();
    for (const address of new Set(powerChangesRunBy(message).flatMap(validatorsChangedBy).map(toHex))) {
      const actor = this.#state.validators.get(address);
      for (const outlook of this.#outlooks) {
        outlook.thisEpoch.remove(address);
        outlook.nextEpoch.remove(address);
        if (actor !== undefined) this.#rank(outlook, actor);
      }
    }
  }

  #followParams(): void {
    const { changedParams, rules } = this.#state;
    const param = (name: string): string | undefined => changedParams.get(name) ?? rules.params.get(name);
    const weight = (param(VOTE_WEIGHT) as VoteWeight | undefined) ?? rules.genesisVoteWeight;
    const allowList = param(VALIDATOR_ALLOW_LIST) ?? '';
    const latest = this.#outlooks.at(-1)!;
    if (weight !== latest.weight || allowList !== latest.allowList)
      this.#outlooks[1] = this.#outlookOf({ weight, allowList });
  }

  #outlookOf(voting: VotingRules): Outlook {
    const ranking = (): Ranking => new Ranking(voting.weight, this.#state.rules.validatorLimit);
    const outlook = { ...voting, thisEpoch: ranking(), nextEpoch: ranking() };
    for (const actor of this.#state.validators.list()) this.#rank(outlook, actor);
    return outlook;
  }

  #rank({ allowList, thisEpoch, nextEpoch }: Outlook, actor: Actor): void {
    if (!isActive(actor) || !isPermitted(allowList, actor.address)) return;
    const address = toHex(actor.address);
    // Pausing and unpausing in one batch resets the count, but brings nobody back.
    const isAbsent = this.#absent.has(address);
    thisEpoch.add({ address, isAbsent, stake: actor.stakedAmount + (this.#delegated.get(address) ?? 0n) });
    nextEpoch.add({ address, isAbsent, stake: actor.stakedAmount + this.#bondedWith(actor.address) });
  }

  #bondedWith(validator: Uint8Array): bigint {
    const { validators, stakes } = this.#state;
    return validators.get(toHex(validator)) === undefined ? 0n : stakes.bond(validator).tokens;
  }

  #refusal({ signing, total }: Votes): CodedError {
    const named =
      [...this.#absent].slice(0, MAX_NAMED).join(', ') + (this.#absent.size > MAX_NAMED ? ' and others' : '');
    return new CodedError(
      'QUORUM_AT_RISK',
      `The chain would halt: the validators that are signing would have ${(100n * signing) / total}% of the votes, and need more than two thirds. Absent: ${named}. Retry when they are back or paused, or move less stake.`,
    );
  }
}

function isQuorum({ signing, total }: Votes): boolean {
  return 3n * signing > 2n * total;
}

function isSmallerShare(votes: Votes, other: Votes): boolean {
  return votes.signing * other.total < other.signing * votes.total;
}
