import { request } from '#runtime/messaging/protocol.ts';

/** The requests of `persistenceProtocol` that concern IBC checkpoints. */
export const CHECKPOINT_REQUESTS = {
  /** The complete checkpoint of a height, or the newest one for height 0, as CometBFT's SignedHeader. May be null. */
  checkpoint: request<{ height: bigint }, { height: bigint; signedHeader: Uint8Array | null }>('normal', 10_000),
  /** Stores a checkpoint that the caller has verified. `sets` are its validator sets, unless already sent. */
  saveCheckpoint: request<{ signedHeader: Uint8Array; sets: Uint8Array[] }, object>('bulk', 10_000),
  /** The heights that have checkpoints: `first` is where `ibc` was last turned on, or null while it is off. */
  checkpointRange: request<object, { first: bigint | null; tip: bigint }>('normal', 10_000),
  /** CometBFT's ValidatorSet of a height. @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
  checkpointSet: request<{ height: bigint }, { validators: Uint8Array }>('normal', 10_000),
  /** The canonical validator set of a height. @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
  voters: request<{ height: bigint }, { voters: Uint8Array }>('normal', 10_000),
  /** A page of the heights that change the validator set and lack their checkpoint. Continue at `next`, if set. */
  missedChanges: request<{ from: bigint }, { heights: bigint[]; next: bigint | null }>('bulk', 10_000),
};
