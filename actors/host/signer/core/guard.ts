import { CodedError } from '../../../../runtime/errors.ts';
import { equalBytes } from '../../../pocket/chain/encoding/hex.ts';
import { compareViews, type SafetyState } from './rules.ts';

/** A view in which this key is seen to have signed. */
export interface Sighting {
  readonly height: bigint;
  readonly round: number;
}

/**
 * What the record knows about its own completeness. The rules of `rules.ts` are sound only for a record that holds all
 * that the key has signed; this is what is done where it may not.
 */
export interface Guard {
  /** Nothing is signed at this height or below: what was signed there may not be in the record. 0 for none. */
  readonly floor: bigint;
  /** The record was made new, and has not been shown a chain yet. */
  readonly fresh: boolean;
  /** Latest view with a signature of this key that the record does not hold. While there is one nothing is signed at all. */
  readonly stale: Sighting | null;
}

/** Of a record that holds all that its key has signed. */
export const COMPLETE: Guard = { floor: 0n, fresh: false, stale: null };
/** Of a record that was just made: right by itself for a new key only. */
export const FRESH: Guard = { floor: 0n, fresh: true, stale: null };

/** A message that somebody shows the signer as one of its key. */
export interface Shown extends Sighting {
  readonly type: number;
  readonly step: number;
  /** SHA-256 of what is signed. */
  readonly digest: Uint8Array;
}

/** @throws CodedError SIGNER_RECORD_STALE, SIGN_BELOW_FLOOR */
export function guardRule({ stale, floor }: Guard, state: SafetyState, height: bigint): void {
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
 * True if the record may end before this message of its own key, or says that another one was signed at its place. All
 * messages of the view last signed in are in the record, and of earlier views no more are signed: only these two cases
 * are news.
 */
export function isUnknown(guard: Guard, state: SafetyState, message: Shown): boolean {
  if (message.height <= guard.floor) return false;
  const view = compareViews(message, state);
  if (view !== 0) return view > 0;
  const known = state.signed.find(({ type, step }) => type === message.type && step === message.step);
  return known === undefined || !equalBytes(known.digest, message.digest);
}

/** The guard after a message was seen that `isUnknown`: the latest one is kept, for people and for `accepted`. */
export function latched(guard: Guard, { height, round }: Sighting): Guard {
  const { stale } = guard;
  if (stale !== null && compareViews(stale, { height, round }) >= 0) return guard;
  return { ...guard, stale: { height, round } };
}

/**
 * The guard of a fresh record that was shown the first certificate of a chain. Where the chain is ahead of what the
 * record has signed, the key may have signed before the record was made: the height shown is decided, and the next may
 * be in progress, so both are left out. A validator that takes part from the first block on has signed at the height
 * that it is shown, and leaves out none.
 */
export function oriented(guard: Guard, state: SafetyState, height: bigint): Guard {
  if (!guard.fresh) return guard;
  return { ...guard, fresh: false, floor: state.height < height ? height + 1n : guard.floor };
}

/**
 * The guard after an operator took the responsibility: nothing is signed up to the height after the one reached, which
 * may be in progress. Where that is not known, a fresh record still has to be shown a chain.
 * @param reached the network's height as the operator knows it; 0 for what was seen of it
 */
export function accepted({ stale, floor, fresh }: Guard, reached: bigint): Guard {
  const known = maximum(stale?.height ?? 0n, reached);
  if (known === 0n) return { stale: null, fresh, floor };
  return { stale: null, fresh: false, floor: maximum(floor, known + 1n) };
}

/**
 * The guard after an operator said from which height on the key has signed nothing at all. Without such a word a network
 * whose next height cannot be decided without this key would wait for ever: the floor is that height.
 * @throws CodedError SIGNER_RISK if the record has a signature at that height or above, or one was seen
 */
export function vouched({ stale }: Guard, state: SafetyState, from: bigint): Guard {
  const height = maximum(stale?.height ?? 0n, state.height);
  if (height < from) return { stale: null, fresh: false, floor: from - 1n };
  throw new CodedError(
    'SIGNER_RISK',
    `the key has signed at height ${height}, so --unsigned-from must be at least ${height + 1n}`,
    { from, height },
  );
}

/** The stricter of two guards of one key. */
export function strictest(a: Guard, b: Guard): Guard {
  const stricter = { ...a, floor: maximum(a.floor, b.floor), fresh: a.fresh && b.fresh };
  return b.stale === null ? stricter : latched(stricter, b.stale);
}

function maximum(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
