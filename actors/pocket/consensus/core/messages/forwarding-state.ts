import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';

/** Enough for all messages of a large network over several views. */
const MAX_TAKEN = 8_192;

/** A received message. `via` is the forwarding peer, if it did not come directly from its author. */
export interface ReceivedMessage extends ConsensusMessage {
  readonly via?: Uint8Array;
}

/** The state of message forwarding. */
export interface ForwardingState {
  /** The hex addresses of the authors whose messages peers have asked this node to forward. */
  wanted: ReadonlySet<string>;
  /** When each message was processed, by signature, oldest first. */
  readonly taken: BoundedMap<string, number>;
  /** How often each message was forwarded, and when last, by signature. */
  readonly repeats: BoundedMap<string, { readonly count: number; readonly atMs: number }>;
  /** Forwarded messages by author. Reset at each tick and each view, because a busy validator has no ticks. */
  readonly passed: Map<string, number>;
}

export function newForwardingState(): ForwardingState {
  return { wanted: new Set(), taken: new BoundedMap(MAX_TAKEN), repeats: new BoundedMap(MAX_TAKEN), passed: new Map() };
}
