import type { CheckpointVote } from '#chain/ibc/checkpoint-vote.ts';

/** One vote of each of the most validators. */
export const MAX_HELD_PER_PEER = 1_000;
/** Peer identities are free, so the total has its own limit. It is about 8 MB. */
export const MAX_HELD = 16_000;

/** A vote and where it came from. */
export interface Received {
  readonly vote: CheckpointVote;
  /** Null for this node's own vote. */
  readonly peerId: string | null;
  /** Identifies a gossiped vote, whose verdict p2p awaits. */
  readonly id: number | null;
}

/** Unverified votes for heights whose block this node does not have yet. */
export class HeldVotes {
  readonly #byHeight = new Map<bigint, Received[]>();
  readonly #countByPeer = new Map<string | null, number>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** @returns false if a limit is reached */
  add(received: Received): boolean {
    const count = this.#countByPeer.get(received.peerId) ?? 0;
    if (count >= MAX_HELD_PER_PEER || this.#size >= MAX_HELD) return false;
    const { height } = received.vote;
    this.#byHeight.getOrInsert(height, []).push(received);
    this.#countByPeer.set(received.peerId, count + 1);
    this.#size++;
    return true;
  }

  /** Removes and returns the votes of a height. */
  take(height: bigint): Received[] {
    const votes = this.#byHeight.get(height) ?? [];
    this.#byHeight.delete(height);
    for (const { peerId } of votes) {
      const left = this.#countByPeer.get(peerId)! - 1;
      if (left === 0) this.#countByPeer.delete(peerId);
      else this.#countByPeer.set(peerId, left);
    }
    this.#size -= votes.length;
    return votes;
  }

  /** Removes and returns the votes below a height. */
  takeBelow(height: bigint): Received[] {
    return [...this.#byHeight.keys()].filter((held) => held < height).flatMap((held) => this.take(held));
  }
}
