/** The windows of a session, in blocks. */
export interface WindowOffsets {
  /** Blocks after the end in which relays of the session are still served. */
  readonly grace: bigint;
  /** Blocks from the end of the session to the claim window. */
  readonly claimOpen: bigint;
  /** Blocks from the first to the last block of the claim window. */
  readonly claimClose: bigint;
  /** Blocks from the end of the claim window to the proof window. */
  readonly proofOpen: bigint;
  readonly proofClose: bigint;
}

/** The heights of a session. Windows include both ends. */
export interface SessionWindows {
  /** Last block of the session. */
  readonly end: bigint;
  /** Last height at which its relays are served. */
  readonly graceEnd: bigint;
  readonly claimOpen: bigint;
  readonly claimClose: bigint;
  readonly proofOpen: bigint;
  readonly proofClose: bigint;
  /** The earliest claims settle when the proof window closes. Later claims settle correspondingly later. */
  readonly lastSettlement: bigint;
}

/** @param session its start height and length */
export function sessionWindows(
  { height, blocks }: { readonly height: bigint; readonly blocks: bigint },
  offsets: WindowOffsets,
): SessionWindows {
  const end = height + blocks - 1n;
  const claimOpen = end + offsets.claimOpen + 1n;
  const claimClose = claimOpen + offsets.claimClose;
  const proofOpen = claimClose + offsets.proofOpen;
  const proofClose = proofOpen + offsets.proofClose;
  const lastSettlement = proofClose + offsets.claimClose;
  return { end, graceEnd: end + offsets.grace, claimOpen, claimClose, proofOpen, proofClose, lastSettlement };
}

/** A claim committed at `height` is settled at the end of the returned height. */
export function settlementHeight(height: bigint, { claimOpen, proofClose }: SessionWindows): bigint {
  return height + proofClose - claimOpen;
}

/** True if a claim can wait another block for relays in progress: for up to half of its window. */
export function canDelayClaim(height: bigint, { claimOpen, claimClose }: SessionWindows): boolean {
  return 2n * (height + 1n) <= claimOpen + claimClose;
}
