import { addressOf } from '#chain/encoding/address.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { hasControlCharacter } from '#chain/encoding/text.ts';
import { hasRule, type ProtocolRule, RULES_SINCE } from '#chain/governance/versions.ts';
import type { CheckpointVote } from '#chain/ibc/checkpoint-vote.ts';
import { ACTOR_TYPE_NAMES, stakesItself } from '#chain/state/actor.ts';
import { isGroupAddress } from '#chain/state/groups/group.ts';
import { claimKey } from '#chain/state/relays/claim.ts';
import { reportKey } from '#chain/state/relays/report.ts';
import type { Evidence } from '#chain/transactions/evidence.ts';
import { carriedBy, payeesOf, readsOf, requirementsOf, signerOf } from '#chain/transactions/message-codecs.ts';
import { effectiveMessage, isEvidence, isStakingMessage, isSubmission } from '#chain/transactions/message-kinds.ts';
import {
  isClaimOrProof,
  isMeteredBySize,
  isReportOrProof,
  isStakeOrEdit,
  type Message,
  type MessageEditStake,
  type MessageStake,
  type Offence,
  offenceOf,
} from '#chain/transactions/messages.ts';
import type { Reads, Requirement } from '#chain/transactions/rows/traits.ts';
import { renderText } from '#chain/transactions/signed-text.ts';
import { decodeTransaction, signedPart, type Transaction, transactionHash } from '#chain/transactions/transaction.ts';
import { transactionWeight } from '#chain/transactions/weight.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import { isPool, type LedgerRules, relaysAt, stakeableAt } from './rules.ts';

/** A decoded transaction, with everything that can be derived from its bytes. */
export interface PreparedTransaction {
  readonly bytes: Uint8Array;
  readonly transaction: Transaction;
  readonly hash: Uint8Array;
  readonly hashHex: string;
  readonly replayKey: Uint8Array;
  /** Who signs and pays, 20 bytes; null for evidence. */
  readonly payer: Uint8Array | null;
  /** False if the public key does not belong to the payer. */
  readonly isPayersKey: boolean;
  /** The mempool's accounting key: the payer's hex address or, for evidence, the offender and height. */
  readonly sender: string;
  /** Hex key of the claim or report that it makes or proves. */
  readonly claim: string | null;
  readonly reads: Partial<Reads>;
  /** Its work, in transfers. */
  readonly weight: number;
  /** True once the signatures in its evidence are verified. */
  isProven: boolean;
}

/** Decodes and checks a transaction. The result keeps a reference to `bytes`. @throws CodedError TX_* */
export function prepareTransaction(bytes: Uint8Array, hash = transactionHash(bytes)): PreparedTransaction {
  const transaction = decodeTransaction(bytes, true);
  const replayKey = sha3_256(signedPart(bytes));
  const payer = signerOf(transaction.message);
  return {
    bytes,
    transaction,
    hash,
    hashHex: toHex(hash),
    replayKey,
    payer,
    isPayersKey: payer === null || equalBytes(addressOf(transaction.publicKey), payer),
    sender: senderOf(transaction.message),
    claim: submissionKeyOf(transaction.message),
    reads: readsOf(transaction.message),
    weight: transactionWeight(transaction, bytes.length),
    isProven: false,
  };
}

/** One part of the state that must be loaded for these transactions. */
export function readsOfAll<K extends keyof Reads>(
  transactions: readonly PreparedTransaction[],
  part: K,
): Reads[K][number][] {
  const keys: Reads[K][number][] = [];
  for (const { reads } of transactions) {
    const own = reads[part];
    if (own !== undefined) keys.push(...own);
  }
  return keys;
}

/** The offence that a transaction is evidence of, or null for other message types. */
export function getOffence({ transaction: { message } }: PreparedTransaction): Offence | null {
  return isEvidence(message) ? offenceOf(message) : null;
}

/** The vote that a transaction reports as false, or null for other message types. */
export function getFalseVote({ transaction: { message } }: PreparedTransaction): CheckpointVote | null {
  return message.type === 'utility.MessageFalseCheckpoint' ? message.vote : null;
}

/** @param prepared null for a plain transfer */
export function weightOf(prepared: PreparedTransaction | null): number {
  return prepared === null ? 1 : prepared.weight;
}

/** What a transaction takes of `ibc_bytes_per_block`. @param prepared null for a plain transfer */
export function ibcBytesOf(prepared: PreparedTransaction | null): number {
  return prepared !== null && isMeteredBySize(effectiveMessage(prepared.transaction.message))
    ? prepared.bytes.length
    : 0;
}

function submissionKeyOf(message: Message): string | null {
  if (isClaimOrProof(message)) return toHex(claimKey(message));
  return isReportOrProof(message) ? toHex(reportKey(message)) : null;
}

function senderOf(message: Message): string {
  if (!isEvidence(message)) return toHex(signerOf(message)!);
  const { address, height } = offenceOf(message);
  return `${toHex(address)} at ${height}`;
}

/**
 * The checks that need neither the state nor the signature.
 * @param height of the block that would contain the transaction
 * @throws CodedError TX_*, EVIDENCE_TERMS
 */
export function checkStatelessRules(prepared: PreparedTransaction, rules: LedgerRules, height: bigint): void {
  const { transaction } = prepared;
  checkBinding(transaction, rules, height);
  if (!prepared.isPayersKey) {
    throw new CodedError('TX_SIGNER_INVALID', 'The public key does not belong to the paying address.', {
      payer: prepared.sender,
    });
  }
  if (hasRule(rules.version, 'groups') && prepared.payer !== null && isGroupAddress(prepared.payer)) {
    throw new CodedError('TX_SIGNER_INVALID', 'A key cannot sign for the address of a group.', {
      payer: prepared.sender,
    });
  }
  if (transaction.signsText) requireText(prepared, rules);
  if (transaction.memo !== undefined) requireRule(rules, 'memoAndMaxFee', 'A memo');
  if (transaction.maxFee !== undefined) requireRule(rules, 'memoAndMaxFee', 'A maximum fee');
  if (hasRule(rules.version, 'strictUrls')) requirePrintableUrl(prepared);
  if (hasRule(rules.version, 'boundClaims')) requireBoundClaim(prepared);
  for (const message of liveMessages(transaction.message))
    checkMessageTerms(message, transaction.validUntilHeight, rules, height);
  if (transaction.message.type === 'utility.MessageGroupRevoke') requireKnownFormat(transaction.message, rules);
}

/** Rules T1 to T4 of docs/protocol/signed-text.md. @throws CodedError TX_UNKNOWN_MESSAGE, TX_TEXT_INVALID */
function requireText({ transaction, replayKey }: PreparedTransaction, rules: LedgerRules): void {
  requireRule(rules, 'signedText', 'A signature over text');
  renderText(transaction, replayKey, rules);
}

/** The message and those inside it that may run, now or after a vote. */
export function liveMessages(message: Message): Message[] {
  const live = [message];
  if (message.type === 'utility.MessageGroupRevoke') return live;
  for (const inner of carriedBy(message)) live.push(...liveMessages(inner));
  return live;
}

/**
 * A revoked message need not be valid any more. But the nodes of this protocol version must be able to decode it, or they
 * would refuse a block that later releases accept.
 */
function requireKnownFormat(message: Message, rules: LedgerRules): void {
  for (const requirement of requirementsOf(message)) {
    if (typeof requirement === 'object') requireRule(rules, requirement.rule, requirement.what);
  }
  for (const inner of carriedBy(message)) requireKnownFormat(inner, rules);
}

/** @throws CodedError TX_SERVICE_URL_INVALID */
export function requirePrintableUrl({ transaction }: PreparedTransaction): void {
  const stakes = liveMessages(transaction.message).filter(isStakeOrEdit);
  if (!stakes.some(({ serviceUrl }) => hasControlCharacter(serviceUrl))) return;
  throw new CodedError('TX_SERVICE_URL_INVALID', 'The service URL contains a control character. Remove it.');
}

/** Without a last valid height, it would stay in the mempool after its window closes. @throws TX_UNBOUND */
export function requireBoundClaim({ transaction, claim }: PreparedTransaction): void {
  if (claim === null || transaction.validUntilHeight !== 0n) return;
  throw new CodedError('TX_UNBOUND', 'A claim or proof must set network_id and a valid_until_height in its window.');
}

function checkMessageTerms(message: Message, validUntilHeight: bigint, rules: LedgerRules, height: bigint): void {
  for (const requirement of requirementsOf(message)) checkRequirement(requirement, message, rules, height);
  for (const address of payeesOf(message)) requireNoPool(address, rules, height);
  if (isStakeOrEdit(message)) checkStakeTerms(message, rules, height);
  else if (isStakingMessage(message)) stakeableAt(rules, height, message.actorType);
  if (message.type === 'utility.MessageStake') checkStakeSigner(message);
  if (message.type === 'utility.MessageDoubleSign') checkEvidenceTerms(message, validUntilHeight, rules, height);
}

/** @throws CodedError TX_UNKNOWN_MESSAGE */
function checkRequirement(requirement: Requirement, message: Message, rules: LedgerRules, height: bigint): void {
  if (requirement === 'ibc') {
    if (rules.ibc !== null) return;
    throw new CodedError('TX_UNKNOWN_MESSAGE', 'The feature ibc is not enabled on this network at this height.');
  }
  if (requirement === 'relays') {
    if (relaysAt(rules, height) !== null) return;
    throw new CodedError('TX_UNKNOWN_MESSAGE', 'Relays are not enabled on this network at this height.', {
      type: message.type,
    });
  }
  if (requirement !== 'nothing') requireRule(rules, requirement.rule, requirement.what);
}

/** @throws CodedError TX_UNKNOWN_MESSAGE */
function requireRule({ version }: LedgerRules, rule: ProtocolRule, what: string): void {
  if (hasRule(version, rule)) return;
  const text = `${what} needs protocol version ${RULES_SINCE[rule]}. This network is at version ${version}.`;
  throw new CodedError('TX_UNKNOWN_MESSAGE', text, { version });
}

function checkStakeSigner({ actorType, publicKey, output, signer }: MessageStake): void {
  if (equalBytes(signer, addressOf(publicKey))) return;
  if (equalBytes(signer, output) && !stakesItself(actorType)) return;
  const who = stakesItself(actorType)
    ? `the ${ACTOR_TYPE_NAMES[actorType]} itself`
    : 'the operator or the output address';
  throw new CodedError('TX_SIGNER_INVALID', `A stake must be signed by ${who}.`, { signer: toHex(signer) });
}

function checkStakeTerms(
  { actorType, chains }: MessageStake | MessageEditStake,
  rules: LedgerRules,
  height: bigint,
): void {
  const { maxChains } = stakeableAt(rules, height, actorType);
  if (chains.length <= maxChains) return;
  throw new CodedError('TX_CHAINS_TOO_MANY', `An actor of this type can list at most ${maxChains} relay chains.`, {
    chains: chains.length,
    max_chains: maxChains,
  });
}

/**
 * The last valid height is fixed so that evidence has one encoding. Slashing for a future height would excuse all
 * earlier offences.
 */
function checkEvidenceTerms({ first }: Evidence, validUntil: bigint, rules: LedgerRules, height: bigint): void {
  const last = first.height + rules.maxEvidenceAge;
  if (validUntil === last && first.height <= height) return;
  throw new CodedError(
    'EVIDENCE_TERMS',
    `Evidence of height ${first.height} can be included from that height, and its valid_until_height must be ${last}.`,
    { offence: first.height, height, validUntilHeight: validUntil },
  );
}

function requireNoPool(address: Uint8Array, rules: LedgerRules, height: bigint): void {
  if (!isPool(rules, height, address)) return;
  throw new CodedError(
    'TX_RECIPIENT_POOL',
    'The recipient is a pool address. Funds sent there could not be recovered.',
    {
      to: toHex(address),
    },
  );
}

export function expiredError(validUntilHeight: bigint, height: bigint): CodedError {
  const message = `The transaction expired at height ${validUntilHeight}. The next height is ${height}.`;
  return new CodedError('TX_EXPIRED', message, { height, validUntilHeight });
}

function checkBinding(transaction: Transaction, rules: LedgerRules, height: bigint): void {
  const { networkId, validUntilHeight } = transaction;
  if (networkId === '') {
    if (rules.allowV1Transactions) return;
    throw new CodedError(
      'TX_UNBOUND',
      `Set network_id (${rules.networkId}) and valid_until_height in the transaction.`,
    );
  }
  if (networkId !== rules.networkId) {
    throw new CodedError(
      'TX_WRONG_NETWORK',
      `The transaction is for another network. This network is ${rules.networkId}.`,
      { networkId },
    );
  }
  const last = height + rules.txWindowBlocks;
  if (validUntilHeight < height) throw expiredError(validUntilHeight, height);
  const { message } = transaction;
  // Each has a limit of its own: the age of the evidence, or the end of the window.
  const isExempt =
    (message.type === 'utility.MessageDoubleSign' && hasRule(rules.version, 'promptEvidence')) ||
    (isSubmission(message) && hasRule(rules.version, 'wholeWindows'));
  if (validUntilHeight > last && !isExempt) {
    throw new CodedError('TX_TOO_FAR', `valid_until_height is too far ahead. The current maximum is ${last}.`, {
      height,
      validUntilHeight,
    });
  }
}
