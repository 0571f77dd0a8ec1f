import type { Clock } from '#runtime/clock.ts';
import type { Random } from '#runtime/random.ts';

/**
 * What became of a compact proposal. Its batches were `known`, arrived while it was `awaited`, or were `requested`.
 * It is `dropped` if it stays incomplete or does not match its hash.
 */
export type CompactOutcome = 'sent' | 'known' | 'awaited' | 'requested' | 'dropped';

/** All that compact proposals need from a node or from the simulator. Peers are named by their peer ids. */
export interface CompactHost {
  readonly clock: Pick<Clock, 'monotonicMs' | 'after'>;
  readonly random: Pick<Random, 'fraction'>;
  isDistant(peer: string): boolean;
  send(peer: string, packet: Uint8Array): void;
  /** Broadcasts a whole proposal through a tree. @returns false if a tree is of no use for these peers */
  sendThroughTree(peers: readonly string[], proposal: Uint8Array): boolean;
  /** Passes a restored proposal to consensus, which verifies it. */
  deliver(peer: string, proposal: Uint8Array): void;
  /** Passes a leader's restored draft block to utility. */
  deliverPreview(height: bigint, draft: Uint8Array): void;
  count(outcome: CompactOutcome): void;
  /** The store was full, and has dropped a batch. */
  evicted(): void;
}
