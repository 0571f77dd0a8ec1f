import type { SyncedBlock } from './sync.ts';

/** A peer's claim that it has committed a block. Nothing in it is verified. */
export interface Announcement {
  readonly height: bigint;
  /** 32 bytes. */
  readonly blockHash: Uint8Array;
  /** The encoded size of the block that the peer pushes with this announcement, or 0 if it pushes none. */
  readonly pushBytes: number;
  /** Null at first. The announcement is repeated with the pushed block once that has arrived. */
  readonly block: SyncedBlock | null;
}
