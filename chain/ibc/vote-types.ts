/** These types are public in `potoroo/client`, so they stay apart from code that names generated protobuf types. */

/** Everything that a CometBFT precommit states, apart from the chain ID. */
export interface VoteContent {
  height: bigint;
  round: number;
  /** Of the CometBFT header, 32 bytes. */
  headerHash: Uint8Array;
  partCount: number;
  /** At most 32 bytes. */
  partsHash: Uint8Array;
  /** The vote's time. */
  seconds: bigint;
  nanos: number;
}

/** A validator's signature with all that it covers, so that a vote for a false checkpoint is its own evidence. */
export interface CheckpointVote extends VoteContent {
  /** 20 bytes. */
  address: Uint8Array;
  /** 64 bytes. */
  signature: Uint8Array;
}
