import { CodedError, toErrorRecord } from '../../../../../runtime/errors.ts';
import { sha256 } from '../../../../../wasm/hash/hash.ts';
import { SparseMerkleTrie } from '../../../../../wasm/trie/trie.ts';
import { minAmount } from '../../../chain/encoding/amounts.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { computeDraw, drawnPosition, needsProof } from '../../../chain/relays/claim-draw.ts';
import { type VerifiedRecord, verifyRecord } from '../../../chain/relays/counted-relay.ts';
import { claimCap, priceOfUnits } from '../../../chain/relays/payment.ts';
import { CLAIM_TRIE, readUnitSum, verifyRelayPath } from '../../../chain/relays/relay-path.ts';
import { sessionId } from '../../../chain/relays/session.ts';
import { settlementHeight } from '../../../chain/relays/windows.ts';
import { ACTOR_APP, ACTOR_SERVICER, type Actor, termAt } from '../../../chain/state/actor.ts';
import type { Claim } from '../../../chain/state/claim.ts';
import type { SessionStart } from '../../../chain/state/session-start.ts';
import type { MessageClaim, MessageProof } from '../../../chain/transactions/messages.ts';
import type { BlockState } from '../block-state.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { requireAuthorizedActor } from '../staking.ts';
import type { RelayOverlay } from './relay-overlay.ts';
import { reserve } from './settlement.ts';

/** Like evidence, an invalid claim or proof makes its block invalid, so failing ones cannot use up a block's quota. */

const EVERY_RELAY_COUNTS = { target: null, secret: new Uint8Array(), minUnits: 1n } as const;

/** Caches verified records with the session that they were verified for. Each costs two signature checks. */
const verified = new WeakMap<PreparedTransaction, { readonly session: string; readonly shown: VerifiedRecord }>();

/**
 * Validates a claim or proof for a block at this height, and returns the resulting claim.
 * @throws CLAIMS_TOO_MANY, and the errors of judgeClaim and judgeProof
 */
export function validateClaimOrProof(book: RelayOverlay, prepared: PreparedTransaction, height: bigint): Claim {
  const { message, validUntilHeight } = prepared.transaction;
  const key = prepared.claim!;
  const { taken, rules } = book.quotaOf((message as MessageClaim | MessageProof).sessionHeight);
  if (message.type === 'utility.MessageClaim') {
    requireRoom(taken.claims, rules.claimsPerBlock);
    return judgeClaim(book, key, message, height, validUntilHeight);
  }
  requireRoom(taken.proofs, rules.proofsPerBlock);
  return { ...judgeProof(book, key, prepared, message as MessageProof, height), proved: true };
}

/** @param claim the result of validating the message */
export function applyClaimOrProof(state: BlockState, message: MessageClaim | MessageProof, claim: Claim): void {
  const isNew = message.type === 'utility.MessageClaim';
  if (isNew) reserve(state, claim);
  state.relays!.take(claim, isNew);
}

/**
 * Validates a claim and returns its state value.
 * @param key the claim's hex key
 * @throws SESSION_UNKNOWN, WINDOW_CLOSED, ACTOR_UNKNOWN, TX_SIGNER_INVALID, NOT_IN_SESSION, CLAIM_ROOT, CLAIM_EXISTS
 */
function judgeClaim(book: RelayOverlay, key: string, message: MessageClaim, height: bigint, until: bigint): Claim {
  const session = sessionOf(book, message.sessionHeight);
  const windows = book.windowsOf(session);
  requireWindow('claims', { from: windows.claimOpen, to: windows.claimClose }, height, until);
  requireAuthorizedActor(
    book.actors.get(ACTOR_SERVICER)!,
    { type: ACTOR_SERVICER, address: message.servicer },
    message.signer,
  );
  const seats = book.seats(key);
  if (seats === 0) {
    const text = `servicer ${toHex(message.servicer)} was not assigned to this application in the session at height ${session.height}`;
    throw new CodedError('NOT_IN_SESSION', text, { session: session.height });
  }
  const units = readUnitSum(message.root);
  if (units === 0n) throw new CodedError('CLAIM_ROOT', 'the claim root has zero compute units');
  if (book.claim(key) !== undefined) {
    throw new CodedError('CLAIM_EXISTS', 'the servicer has already submitted its claim for this session', {
      key,
    });
  }
  const { stake, chains } = termAt(applicationBefore(book, message.application), session.height);
  const cap = claimCap(stake, chains.length, seats);
  const value = priceOfUnits(units, book.rulesOf(session));
  const { servicer, application, service, sessionHeight, root } = message;
  return {
    ...{ servicer, application, service, sessionHeight, root },
    amount: minAmount(value, cap),
    proved: false,
    settleHeight: settlementHeight(height, windows),
  };
}

/**
 * Validates a proof and returns the claim that it proves.
 * @throws CLAIM_UNKNOWN, PROOF_NOT_NEEDED, WINDOW_CLOSED, ACTOR_UNKNOWN, TX_SIGNER_INVALID, PROOF_INVALID
 */
function judgeProof(
  book: RelayOverlay,
  key: string,
  prepared: PreparedTransaction,
  message: MessageProof,
  height: bigint,
): Claim {
  const claim = book.claim(key);
  if (claim === undefined)
    throw new CodedError('CLAIM_UNKNOWN', 'the claim does not exist or is already settled', { key });
  if (claim.proved) throw new CodedError('PROOF_NOT_NEEDED', 'the claim is already proved', { key });
  const session = sessionOf(book, claim.sessionHeight);
  const windows = book.windowsOf(session);
  const window = { from: windows.proofOpen, to: windows.proofClose };
  requireWindow('proofs', window, height, prepared.transaction.validUntilHeight);
  const servicer = requireAuthorizedActor(
    book.actors.get(ACTOR_SERVICER)!,
    { type: ACTOR_SERVICER, address: message.servicer },
    message.signer,
  );
  const draw = computeDraw(claim, session.proofSeed);
  if (!needsProof(claim.amount, draw, book.rulesOf(session))) {
    throw new CodedError('PROOF_NOT_NEEDED', 'the claim was not selected for a proof', { key });
  }
  try {
    const shown = recordOf(prepared, message, session, servicer, applicationBefore(book, message.application));
    const { sideNodes } = SparseMerkleTrie.expand(
      { ...message.path, nonMembershipLeafData: null, siblingData: null },
      CLAIM_TRIE,
    );
    const position = drawnPosition(draw, readUnitSum(claim.root));
    if (verifyRelayPath(claim.root, shown, sha256(message.record), sideNodes, position)) return claim;
  } catch (error) {
    const { code, message: text } = toErrorRecord(error);
    if (!(error instanceof CodedError)) throw error;
    throw new CodedError('PROOF_INVALID', `the proof is invalid: ${code}: ${text}`, { key }, { cause: error });
  }
  throw new CodedError('PROOF_INVALID', 'the record is not the selected relay of the claim', { key });
}

/**
 * Verifies and caches a proof's record ahead of validation, which reports any error. Returns false if there was nothing
 * to verify.
 */
export function preverifyRecord(book: RelayOverlay, prepared: PreparedTransaction): boolean {
  const { message } = prepared.transaction;
  if (message.type !== 'utility.MessageProof') return false;
  const session = book.session(message.sessionHeight);
  const servicer = book.actors.get(ACTOR_SERVICER)!.before(toHex(message.servicer));
  const application = book.actors.get(ACTOR_APP)!.before(toHex(message.application));
  if (session === undefined || servicer === undefined || application === undefined) return false;
  try {
    recordOf(prepared, message, session, servicer, application);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
  }
  return true;
}

/** Verifies a record once per session. */
function recordOf(
  prepared: PreparedTransaction,
  { record }: MessageProof,
  session: SessionStart,
  servicer: Actor,
  application: Actor,
): VerifiedRecord {
  const { service } = prepared.transaction.message as MessageProof;
  const id = sessionId(session, service, application.publicKey);
  const known = verified.get(prepared);
  if (known?.session === toHex(id)) return known.shown;
  const signers = [application.address, ...termAt(application, session.height).gateways];
  const terms = { ...EVERY_RELAY_COUNTS, sessionId: id, servicer: servicer.publicKey, signers };
  const shown = verifyRecord(record, terms);
  verified.set(prepared, { session: toHex(id), shown });
  return shown;
}

/** Reads the parent's state, because this block's writes do not affect past sessions. */
function applicationBefore(book: RelayOverlay, address: Uint8Array): Actor {
  return book.actors.get(ACTOR_APP)!.before(toHex(address))!;
}

function sessionOf(book: RelayOverlay, height: bigint): SessionStart {
  const session = book.session(height);
  if (session !== undefined) return session;
  throw new CodedError('SESSION_UNKNOWN', `no open session started at height ${height}`, {
    session: height,
  });
}

function requireRoom(taken: number, most: number): void {
  if (taken < most) return;
  throw new CodedError('CLAIMS_TOO_MANY', `a block holds at most ${most} claims or proofs`, { most });
}

/** The transaction must also expire within the window, or it would stay pending after it has become invalid. */
function requireWindow(
  what: string,
  { from, to }: { readonly from: bigint; readonly to: bigint },
  height: bigint,
  until: bigint,
): void {
  if (from <= height && height <= to && until <= to) return;
  const text = `${what} for this session must be in blocks ${from} to ${to}, with a valid_until_height of at most ${to}`;
  throw new CodedError('WINDOW_CLOSED', text, { height, from, to, valid_until_height: until });
}
