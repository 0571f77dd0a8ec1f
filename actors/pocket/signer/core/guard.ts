import { max } from '#chain/encoding/bigint.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { compareViews, type SafetyState } from './rules.ts';

/** A view in which a signature by this key was observed. */
export interface ObservedSignature {
  readonly height: bigint;
  readonly round: number;
}

/** Why a home may not sign, although no unknown signature has been seen. */
export type Hold =
  /** The record was exported, so another home may be signing. */
  | { readonly reason: 'exported' }
  /** The home got its key without a record at this time, so the key may have signed in another home. */
  | { readonly reason: 'unrecorded'; readonly sinceMs: bigint };

/**
 * Tracks whether the record is complete. The rules in `rules.ts` are sound only if the record contains everything that
 * the key has signed. The guard covers the cases where it may not.
 */
export interface Guard {
  /** Nothing is signed at or below this height, because the record may be incomplete there. 0 means no floor. */
  readonly floor: bigint;
  /** True for a new record that has not seen a certificate of the chain yet. */
  readonly fresh: boolean;
  /** The latest view with a signature by this key that the record lacks. While it is set, nothing is signed. */
  readonly stale: ObservedSignature | null;
  /** While it is set, nothing is signed. It belongs to one home, so an export does not carry it. */
  readonly hold: Hold | null;
}

/** The guard of a complete record. */
export const COMPLETE: Guard = { floor: 0n, fresh: false, stale: null, hold: null };
/** The guard of a new record, which is complete only if the key is new too. */
export const FRESH: Guard = { floor: 0n, fresh: true, stale: null, hold: null };

/** How an operator ends the hold of an unrecorded key. */
export const HOLD_ADVICE =
  "With the node stopped, run `potoroo signer import` with an export of the old home's record. If that is lost, make sure that the old node can never run again, and run `potoroo signer accept --sole-signer --height HEIGHT` with the network's current height. Only if no node has ever run with this key on this network, as before its launch, pass `--unsigned-from 1` instead of `--height`.";

/** A message that is claimed to be signed by this key. */
export interface ObservedMessage extends ObservedSignature {
  readonly type: number;
  readonly step: number;
  /** The SHA-256 of the signed bytes. */
  readonly digest: Uint8Array;
}

/**
 * Rule S5. Refuses to sign where the record may be incomplete.
 * @throws CodedError SIGNER_RECORD_EXPORTED, SIGNER_RECORD_INCOMPLETE, SIGNER_RECORD_STALE, SIGN_BELOW_FLOOR
 */
export function checkGuard({ stale, floor, hold }: Guard, state: SafetyState, height: bigint): void {
  if (hold?.reason === 'exported') {
    throw new CodedError(
      'SIGNER_RECORD_EXPORTED',
      "This home signs nothing, because its safety record was exported and another home may be signing. To move the validator back, stop both, and run `potoroo signer import` here with an export of the other home's record. If the export was never used, run `potoroo signer accept --sole-signer`.",
    );
  }
  if (hold !== null) {
    throw new CodedError(
      'SIGNER_RECORD_INCOMPLETE',
      `This home got its key without the safety record, and the key may have signed elsewhere. ${HOLD_ADVICE}`,
    );
  }
  if (stale !== null) {
    throw new CodedError(
      'SIGNER_RECORD_STALE',
      `Signing has stopped: the chain or the node's journal contains a signature by this key at height ${stale.height}, round ${stale.round}, but the safety record ends at height ${state.height}, round ${state.round}. Either the record is an old copy or another signer uses this key. Make sure that no other signer is running and stop this one. Then run \`potoroo signer import\` with an export of the newer record, or \`potoroo signer accept\`.`,
      { seenHeight: stale.height, seenRound: stale.round, height: state.height, round: state.round },
    );
  }
  if (height > floor) return;
  throw new CodedError(
    'SIGN_BELOW_FLOOR',
    `Not signed: the safety record does not show what this key signed up to height ${floor}, so it signs from height ${floor + 1n} on (requested: height ${height}). Wait for the chain to reach that height. If the chain cannot advance without this key, see \`potoroo signer accept --help\`.`,
    { height, floor },
  );
}

/**
 * Ends the hold of an unrecorded key that a later block adds to the validator set, such as that of a restored full node
 * which is then staked. No earlier home can have signed above that block.
 */
export function releaseOnJoining(guard: Guard, block: { height: bigint; timestamp_ms: bigint }): Guard {
  const { hold, floor } = guard;
  if (hold?.reason !== 'unrecorded' || block.timestamp_ms <= hold.sinceMs) return guard;
  return { ...guard, hold: null, fresh: false, floor: max(floor, block.height) };
}

/**
 * True if a message of this key is later than the record, or differs from the one recorded at its position. Earlier
 * views do not matter, because nothing is signed in them again.
 */
export function isUnknown(guard: Guard, state: SafetyState, message: ObservedMessage): boolean {
  if (message.height <= guard.floor) return false;
  const view = compareViews(message, state);
  if (view !== 0) return view > 0;
  const known = state.signed.find(({ type, step }) => type === message.type && step === message.step);
  return known === undefined || !equalBytes(known.digest, message.digest);
}

/**
 * Rule S5. Marks the record as stale. The latest unknown view is kept for the operator and for accepting the record.
 */
export function markStale(guard: Guard, { height, round }: ObservedSignature): Guard {
  const { stale } = guard;
  if (stale !== null && compareViews(stale, { height, round }) >= 0) return guard;
  return { ...guard, stale: { height, round } };
}

/**
 * Sets the floor of a new record from the first certificate that it sees. If the chain is ahead of the record, the key
 * may have signed before the record was created. The certified height is decided and the next may be in progress, so
 * both are skipped. A validator that has voted since the first block skips nothing.
 */
export function initializeFloor(guard: Guard, state: SafetyState, height: bigint): Guard {
  if (!guard.fresh) return guard;
  return { ...guard, fresh: false, floor: state.height < height ? height + 1n : guard.floor };
}

/**
 * The guard after an operator accepts the record. Nothing is signed up to the height after `reached`, which may be in
 * progress. If the height is unknown, a new record still waits for its first certificate.
 * @param reached the network's height according to the operator, or 0 to use the observed one
 */
export function acceptAtHeight({ stale, floor, fresh, hold }: Guard, reached: bigint): Guard {
  const known = max(stale?.height ?? 0n, reached);
  // Another home may have signed since an export, so the record learns the height like a new one.
  if (known === 0n) return { stale: null, hold: null, fresh: fresh || hold !== null, floor };
  return { stale: null, hold: null, fresh: false, floor: max(floor, known + 1n) };
}

/**
 * The guard after an operator confirms that the key has signed nothing from a given height on. Without this, a network
 * that needs this key to decide its next height would stay halted.
 * @throws CodedError SIGNER_RISK if a signature at or above that height is recorded or was observed
 */
export function acceptUnsignedFrom({ stale }: Guard, state: SafetyState, from: bigint): Guard {
  const height = max(stale?.height ?? 0n, state.height);
  if (height < from) return { stale: null, hold: null, fresh: false, floor: from - 1n };
  throw new CodedError(
    'SIGNER_RISK',
    `the key has signed at height ${height}, so --unsigned-from must be at least ${height + 1n}`,
    { from, height },
  );
}

/**
 * The guard of a home that imports a record. The home of an exported record has seen its successor's votes, which are
 * no sign of a third signer if the import reaches them.
 */
export function releaseOnImport(guard: Guard, imported: SafetyState): Guard {
  const { hold, stale } = guard;
  const isExplained = hold?.reason === 'exported' && stale !== null && compareViews(stale, imported) <= 0;
  return { ...guard, hold: null, stale: isExplained ? null : stale };
}

/** The stricter of two guards of one key. */
export function mergeGuards(a: Guard, b: Guard): Guard {
  const stricter = { ...a, floor: max(a.floor, b.floor), fresh: a.fresh && b.fresh, hold: a.hold ?? b.hold };
  return b.stale === null ? stricter : markStale(stricter, b.stale);
}
