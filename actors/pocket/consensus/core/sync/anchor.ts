import { blockHash, decodeHeader, type Header } from '../../../chain/blocks/block.ts';
import { verifyHeader } from '../../../chain/blocks/light-client.ts';
import type { SyncedHeader } from '../../../chain/blocks/sync.ts';
import { decodeValidatorSet, type ValidatorSet, validatorSetHash } from '../../../chain/consensus/validators.ts';
import { equalBytes } from '../../../chain/encoding/hex.ts';
import { nullIfInvalid } from '../../../chain/encoding/invalid-data.ts';
import { emit, type State } from '../state.ts';
import { backOffPeer, penalizePeer } from './peers.ts';
import type { Anchor, SyncPeer } from './state.ts';

/** The local tip is trusted: it is either the genesis block or was verified by certificates. */
export function anchorAtTip(s: State): Anchor {
  const { height, stateHash, timestamp_ms, blockHash: hash } = s.tip;
  const { networkId } = s.settings;
  const nextValSetHash = validatorSetHash(s.validators);
  return {
    trusted: { header: { networkId, height, stateHash, timestamp_ms, nextValSetHash }, hash },
    validators: s.validators,
    changed: null,
  };
}

/**
 * The height of the next header to request on the way to `goal`. This is the goal itself unless the validator set is
 * known to have changed. Then it bisects towards the last header signed by the trusted set, which names the next set.
 */
export function nextProbe({ trusted, changed }: Anchor, goal: bigint): bigint {
  return changed ? (trusted.header.height + changed.height) / 2n : goal;
}

/** Verifies a probed header and advances the anchor. A peer that sends a provably false header is penalized. */
export function verifyProbe(s: State, anchor: Anchor, probe: bigint, shown: SyncedHeader, peer: SyncPeer) {
  const header = nullIfInvalid(() => decodeHeader(shown.header));
  if (!header || header.height !== probe) return penalizePeer(s, peer, 'header_malformed');
  const { trusted, validators } = anchor;
  if (!equalBytes(header.valSetHash, trusted.header.nextValSetHash)) {
    // The trusted header names the set of the next height, so a different set there is a lie.
    if (probe === trusted.header.height + 1n) return penalizePeer(s, peer, 'header_validators');
    anchor.changed = { height: probe, peer };
    return;
  }
  const next = nextSet(header, shown.validators, validators);
  if (!next || !isProven(s, anchor, header, shown.commitQc)) return penalizePeer(s, peer, 'header_forged');
  anchor.trusted = { header, hash: blockHash(header) };
  const { changed } = anchor;
  if (next !== validators) {
    anchor.validators = next;
    anchor.changed = null;
    emit(s, { kind: 'setChanged', shown: { ...shown, validators: [...next.list] } });
  } else if (changed && changed.height === header.height + 1n) {
    anchor.changed = null;
    penalizePeer(s, changed.peer, 'header_validators');
  }
}

/** Verifies the first header after the trusted one that a pruned peer has kept, and advances the anchor. */
export function verifyKeptHeader(s: State, anchor: Anchor, goal: bigint, shown: SyncedHeader, peer: SyncPeer) {
  const header = nullIfInvalid(() => decodeHeader(shown.header));
  if (!header || header.height <= anchor.trusted.header.height) return penalizePeer(s, peer, 'header_malformed');
  // An honest peer that started from a snapshot lacks the earlier changes, and one that went on pruning may have passed the goal.
  const isUsable = header.height <= goal && equalBytes(header.valSetHash, anchor.trusted.header.nextValSetHash);
  if (!isUsable) return backOffPeer(s, peer, 'empty');
  verifyProbe(s, anchor, header.height, shown, peer);
  if (anchor.changed && anchor.changed.height <= anchor.trusted.header.height) anchor.changed = null;
}

function isProven(s: State, { trusted, validators }: Anchor, header: Header, commitQc: Uint8Array): boolean {
  return nullIfInvalid(() => verifyHeader(trusted, header, commitQc, validators, s.rules.verifyQc)) !== null;
}

/** The validator set of the height after the header: unchanged, or the one sent with it. Null if that is invalid. */
function nextSet(header: Header, shown: Uint8Array, same: ValidatorSet): ValidatorSet | null {
  if (equalBytes(header.nextValSetHash, header.valSetHash)) return same;
  const set = nullIfInvalid(() => decodeValidatorSet(shown));
  return set && equalBytes(validatorSetHash(set), header.nextValSetHash) ? set : null;
}
