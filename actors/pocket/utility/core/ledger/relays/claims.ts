import { min } from '#chain/encoding/bigint.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { BASE_TARGET, decodeTarget } from '#chain/pricing/relay-mining.ts';
import { computeDraw, drawnPosition, needsProof } from '#chain/relays/claim-draw.ts';
import type { VerifiedRecord } from '#chain/relays/counted-relay.ts';
import { claimCap, priceOfUnits } from '#chain/relays/payment.ts';
import { CLAIM_TRIE, readUnitSum, verifyRelayPath } from '#chain/relays/relay-path.ts';
import { settlementHeight } from '#chain/relays/windows.ts';
import { ACTOR_APP, ACTOR_SERVICER, termAt } from '#chain/state/actor.ts';
import type { Claim } from '#chain/state/relays/claim.ts';
import type { MessageClaim, MessageProof } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { requireAuthorizedActor } from '../staking.ts';
import { requireOpenWindow } from './open-window.ts';
import { checkProof, verifyProofRecord } from './proof-records.ts';
import type { RelayOverlay } from './relay-overlay.ts';

/**
 * The draw for which a proof's path was verified, by that transaction's own record object. A draw covers the claim's
 * root, and gives the position.
 */
const provedDraws = new WeakMap<VerifiedRecord, Uint8Array>();

/**
 * Validates a claim and returns its state value.
 * @throws SESSION_UNKNOWN, WINDOW_CLOSED, ACTOR_UNKNOWN, TX_SIGNER_INVALID, NOT_IN_SESSION, CLAIM_ROOT, CLAIM_EXISTS
 */
export function validateClaim(
  relays: RelayOverlay,
  prepared: PreparedTransaction,
  message: MessageClaim,
  height: bigint,
): Claim {
  const { servicer, application, service, sessionHeight, root } = message;
  const key = prepared.claim!;
  const session = requireOpenWindow(relays, 'claims', sessionHeight, prepared, height);
  requireServicer(relays, message);
  const seats = relays.seats(key);
  if (seats === 0) {
    const text = `servicer ${toHex(servicer)} was not assigned to this application in the session at height ${sessionHeight}`;
    throw new CodedError('NOT_IN_SESSION', text, { session: sessionHeight });
  }
  const units = readUnitSum(root);
  if (units === 0n) throw new CodedError('CLAIM_ROOT', 'the claim root has zero compute units');
  if (relays.claims.get(key) !== undefined) {
    throw new CodedError('CLAIM_EXISTS', 'the servicer has already submitted its claim for this session', { key });
  }
  // This block's writes do not affect past sessions.
  const { stake, chains } = termAt(relays.actors.get(ACTOR_APP)!.before(toHex(application))!, sessionHeight);
  const { target } = relays.settingsOf(service, session);
  const value = priceOfUnits(units, relays.rulesOf(session), target === null ? BASE_TARGET : decodeTarget(target));
  return {
    servicer,
    application,
    service,
    sessionHeight,
    root,
    amount: min(value, claimCap(stake, chains.length, seats)),
    proved: false,
    settleHeight: settlementHeight(height, relays.windowsOf(session)),
  };
}

/**
 * Validates a proof and returns the proved claim.
 * @throws CLAIM_UNKNOWN, PROOF_NOT_NEEDED, WINDOW_CLOSED, ACTOR_UNKNOWN, TX_SIGNER_INVALID, PROOF_INVALID
 */
export function validateProof(
  relays: RelayOverlay,
  prepared: PreparedTransaction,
  message: MessageProof,
  height: bigint,
): Claim {
  const key = prepared.claim!;
  const claim = relays.claims.get(key);
  if (claim === undefined) {
    throw new CodedError('CLAIM_UNKNOWN', 'the claim does not exist or is already settled', { key });
  }
  if (claim.proved) throw new CodedError('PROOF_NOT_NEEDED', 'the claim is already proved', { key });
  const session = requireOpenWindow(relays, 'proofs', claim.sessionHeight, prepared, height);
  requireServicer(relays, message);
  const draw = computeDraw(claim, session.proofSeed);
  if (!needsProof(claim.amount, draw, relays.rulesOf(session))) {
    throw new CodedError('PROOF_NOT_NEEDED', 'the claim was not selected for a proof', { key });
  }
  checkProof(key, () => {
    const shown = verifyProofRecord(relays, prepared, message, session);
    const provedDraw = provedDraws.get(shown);
    if (provedDraw !== undefined && equalBytes(provedDraw, draw)) return;
    const { sideNodes } = SparseMerkleTrie.expand(
      { ...message.path, nonMembershipLeafData: null, siblingData: null },
      CLAIM_TRIE,
    );
    const position = drawnPosition(draw, readUnitSum(claim.root));
    if (!verifyRelayPath(claim.root, shown, sha256(message.record), sideNodes, position)) {
      throw new CodedError('RELAY_RECORD_INVALID', 'the record is not the selected relay of the claim');
    }
    provedDraws.set(shown, draw);
  });
  return { ...claim, proved: true };
}

function requireServicer(relays: RelayOverlay, { servicer, signer }: MessageClaim | MessageProof): void {
  requireAuthorizedActor(relays.actors.get(ACTOR_SERVICER)!, { type: ACTOR_SERVICER, address: servicer }, signer);
}
