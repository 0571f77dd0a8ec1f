import { blockHash, decodeHeader, type Header } from '#chain/blocks/block.ts';
import { verifyHeader } from '#chain/blocks/light-client.ts';
import { changesValidators, decodeNextValidators } from '#chain/blocks/validator-changes.ts';
import { validatorSetHash } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import type { SyncedHeader } from '#chain/sync/sync.ts';
import { invariant } from '#runtime/errors.ts';
import type { HeaderQuery } from '../effect.ts';
import type { State } from '../state.ts';
import { backOffPeer, penalizePeer } from './peers.ts';
import type { Anchor, SyncPeer } from './state.ts';

/** The local tip is trusted: it is either the genesis block or was verified by certificates. */
export function anchorAtTip(s: State, goal: bigint): Anchor {
  const { height, stateHash, timestamp_ms, blockHash: hash } = s.tip;
  const { networkId } = s.settings;
  const nextValSetHash = validatorSetHash(s.validators);
  return {
    goal,
    trusted: { header: { networkId, height, stateHash, timestamp_ms, nextValSetHash }, hash },
    validators: s.validators,
    changed: null,
    isListed: false,
    listed: new Set(),
    lacking: new Set(),
    changes: [],
    storedTo: height,
  };
}

/**
 * Rule C9. What to request from this peer on the way to the goal, or null if it cannot help. A list of the changes
 * comes first. Without one, the goal is probed, and if its validator set differs, bisection finds the last header
 * signed by the trusted set, which names the next set. Bisection skips a set that is replaced by the trusted one again;
 * the changes that it finds still form a chain.
 */
export function nextQuery(anchor: Anchor, peer: SyncPeer): HeaderQuery | null {
  const { goal, trusted, changed } = anchor;
  if (!peer.known || peer.max < goal || anchor.lacking.has(peer)) return null;
  const next = trusted.header.height + 1n;
  if (!anchor.listed.has(peer) && (changed || !anchor.isListed)) return { select: 'changes', height: next };
  const probe = changed ? (trusted.header.height + changed.height) / 2n : goal;
  // A peer also has the header before its first block, such as that of the snapshot that it restored.
  if (probe + 1n >= peer.min) return { select: 'exact', height: probe };
  // A pruned peer cannot bisect, but it keeps the headers that change the validator set.
  return changed ? { select: 'next', height: next } : null;
}

/** Verifies the response to a query and advances the anchor. A peer that sends a provably false header is penalized. */
export function verifyHeaders(
  s: State,
  anchor: Anchor,
  query: HeaderQuery,
  headers: readonly SyncedHeader[],
  peer: SyncPeer,
) {
  if (query.select === 'changes') return verifyList(s, anchor, headers, peer);
  const [shown] = headers;
  if (!shown) return backOffPeer(s, peer, 'empty');
  const header = nullIfInvalid(() => decodeHeader(shown.header));
  const isRequested = query.select === 'exact' ? header?.height === query.height : isAhead(anchor, header);
  if (!header || !isRequested) return penalizePeer(s, peer, 'header_malformed');
  if (query.select === 'exact') return verifyProbe(s, anchor, header, shown, peer);
  // An honest peer may lack changes before its snapshot, or may have pruned beyond the goal.
  if (header.height <= anchor.goal && isOfTrustedSet(anchor, header)) advance(s, anchor, header, shown, peer);
  else anchor.lacking.add(peer);
}

/** The peer is asked for more until its list is empty, passes the goal or has a gap. */
function verifyList(s: State, anchor: Anchor, changes: readonly SyncedHeader[], peer: SyncPeer) {
  let verified = 0;
  for (const shown of changes) {
    const header = nullIfInvalid(() => decodeHeader(shown.header));
    if (!header || !isAhead(anchor, header) || !changesValidators(header))
      return penalizePeer(s, peer, 'header_malformed');
    if (header.height > anchor.goal || !isOfTrustedSet(anchor, header)) break;
    if (!advance(s, anchor, header, shown, peer)) return;
    verified++;
  }
  anchor.isListed = verified === 0 || verified < changes.length;
  if (anchor.isListed) anchor.listed.add(peer);
}

function verifyProbe(s: State, anchor: Anchor, header: Header, shown: SyncedHeader, peer: SyncPeer) {
  if (isOfTrustedSet(anchor, header)) advance(s, anchor, header, shown, peer);
  // The trusted header names the set of the next height, so a different set there is a lie.
  else if (header.height === anchor.trusted.header.height + 1n) penalizePeer(s, peer, 'header_validators');
  else anchor.changed = { height: header.height, peer };
}

/** Rule C9. Makes a header of the trusted set the trusted one. Returns false if it is forged. */
function advance(s: State, anchor: Anchor, header: Header, shown: SyncedHeader, peer: SyncPeer): boolean {
  const { trusted, validators, changed } = anchor;
  const next = nullIfInvalid(() => {
    verifyHeader(trusted, header, shown.commitQc, validators, s.rules.verifyQc);
    return changesValidators(header) ? decodeNextValidators(header, shown.validators) : validators;
  });
  if (!next) {
    penalizePeer(s, peer, 'header_forged');
    return false;
  }
  // The header has a height that this node chose, or its caller has compared it with both bounds.
  invariant(isAhead(anchor, header) && header.height <= anchor.goal, 'the trusted header moves towards the goal');
  anchor.trusted = { header, hash: blockHash(header) };
  if (next !== validators) {
    anchor.validators = next;
    anchor.changed = null;
    anchor.lacking.clear();
    anchor.changes.push(shown);
  } else if (changed && changed.height <= header.height + 1n) {
    anchor.changed = null;
    if (changed.height > header.height) penalizePeer(s, changed.peer, 'header_validators');
  }
  return true;
}

function isAhead({ trusted }: Anchor, header: Header | null): boolean {
  return header !== null && header.height > trusted.header.height;
}

function isOfTrustedSet({ trusted }: Anchor, header: Header): boolean {
  return equalBytes(header.valSetHash, trusted.header.nextValSetHash);
}
