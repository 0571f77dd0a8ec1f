import {
  BEACON_BLOCK_VERSION,
  type BeaconProof,
  BLOCK_VERSION,
  HASH_BYTES,
  type Header,
  type LocatedBlock,
} from '#chain/blocks/block.ts';
import { presentValidators } from '#chain/blocks/late-votes.ts';
import { activeValidators } from '#chain/consensus/validators.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { CodedError } from '#runtime/errors.ts';
import { type LedgerRules, MAX_BLOCK_TRANSACTIONS } from './rules.ts';
import type { StateView } from './state-view.ts';

/** What a header is validated against: its parent, and the validators in the parent's state. */
export interface Parent extends Pick<StateView, 'validators' | 'epoch'> {
  readonly height: bigint;
  readonly timestamp_ms: bigint;
  readonly stateHash: Uint8Array;
}

/** The parameters of a proposal, set by consensus. */
export interface ProposalTerms {
  readonly parent: Uint8Array;
  readonly height: bigint;
  readonly timestamp_ms: bigint;
  readonly proposer: Uint8Array;
  readonly quorumCertificate: Uint8Array;
  /** Allowed from protocol version 4 on. Persistence verifies them when the block is staged. */
  readonly lateVotes?: Uint8Array | undefined;
  /** Present from protocol version 2 on. Persistence verifies it when the block is staged. */
  readonly beacon?: BeaconProof | undefined;
  /** A lower limit for the bytes of the transactions than the chain's. */
  readonly maxBytes?: number | undefined;
  /** The current timeout of round 0, of which the block may take a share. */
  readonly timeoutMs?: number | undefined;
  /** The part of the usual number of transactions that the block may have: below 1 after failed rounds. */
  readonly share?: number | undefined;
}

/** Bytes that state hash and tree roots add to a draft header: at most 32 trees of about 110 bytes each. */
export const STATE_HASHES_BYTES = 4_096;
/** Bytes that a transaction takes in a block beyond its own: a tag and a length of at most 3. */
export const TRANSACTION_OVERHEAD_BYTES = 4;

const NO_LATE_VOTES = 'late votes need protocol version 4';

/** A header without the hashes of the state and of the validators, which persistence fills in. */
export function draftHeader(
  terms: ProposalTerms,
  prevStateHash: Uint8Array,
  bodyRoot: Uint8Array,
  rules: LedgerRules,
): Header {
  return {
    height: terms.height,
    networkId: rules.networkId,
    stateHash: new Uint8Array(),
    prevStateHash,
    proposerAddress: terms.proposer,
    quorumCertificate: terms.quorumCertificate,
    ...(terms.lateVotes && { lateVotes: terms.lateVotes }),
    timestamp_ms: terms.timestamp_ms,
    stateTreeHashes: [],
    valSetHash: new Uint8Array(),
    nextValSetHash: new Uint8Array(),
    ...(terms.beacon ? { version: BEACON_BLOCK_VERSION, beacon: terms.beacon } : { version: BLOCK_VERSION }),
    parentHash: terms.parent,
    bodyRoot,
  };
}

/** @throws CodedError PROPOSAL_INVALID */
export function checkProposal(terms: ProposalTerms, parent: Parent, rules: LedgerRules): void {
  const refuse = (reason: string): never => {
    throw proposalInvalid(terms, reason);
  };
  if (terms.parent.length !== HASH_BYTES) refuse('the parent hash is not 32 bytes');
  if (terms.proposer.length !== ADDRESS_BYTES) refuse('the proposer address is not 20 bytes');
  if (terms.height !== parent.height + 1n) refuse(`the parent has height ${parent.height}`);
  if (terms.timestamp_ms <= parent.timestamp_ms) refuse(`the time is not after the parent's ${parent.timestamp_ms}`);
  if (!isActive(terms.proposer, parent, rules)) refuse('the proposer is not an active validator');
  if (hasRule(rules.version, 'beacon') !== (terms.beacon !== undefined)) refuse(beaconRule(rules));
  if (terms.lateVotes && !hasRule(rules.version, 'lateVotes')) refuse(NO_LATE_VOTES);
}

/** The signers of the certificate in a proposal request. @throws CodedError PROPOSAL_INVALID */
export function signersFor(terms: ProposalTerms): ReadonlySet<string> | null {
  try {
    return signersOf(terms);
  } catch (cause) {
    throw proposalInvalid(terms, "the parent's certificate cannot be decoded", { cause });
  }
}

function proposalInvalid({ height }: ProposalTerms, reason: string, options?: ErrorOptions): CodedError {
  return new CodedError('PROPOSAL_INVALID', `Cannot build a block: ${reason}.`, { height }, options);
}

/** The checks that do not need the parent. @throws BLOCK_INVALID */
export function checkBlock(block: LocatedBlock, encodedBytes: number, rules: LedgerRules): void {
  const { header, transactions } = block;
  const check = (ok: boolean, reason: string): void => requireBlock(header, ok, reason);
  check(encodedBytes <= rules.maxBlockBytes, `it has ${encodedBytes} bytes, and the limit is ${rules.maxBlockBytes}`);
  check(
    transactions.starts.length <= MAX_BLOCK_TRANSACTIONS,
    `it has more than ${MAX_BLOCK_TRANSACTIONS} transactions`,
  );
  check(header.height > 0n, 'the genesis block cannot be executed');
  check(header.networkId === rules.networkId, `it belongs to network ${header.networkId}`);
}

/** The checks against the parent. @throws BLOCK_INVALID */
export function checkSuccession(header: Header, parent: Parent, rules: LedgerRules): void {
  const check = (ok: boolean, reason: string): void => requireBlock(header, ok, reason);
  check(header.height === parent.height + 1n, `its parent has height ${parent.height}`);
  check(equalBytes(header.prevStateHash, parent.stateHash), "its previous state hash is not the parent's");
  check(header.timestamp_ms > parent.timestamp_ms, "its time is not after the parent's");
  check(isActive(header.proposerAddress, parent, rules), 'its proposer is not an active validator');
  check(hasRule(rules.version, 'beacon') === (header.beacon !== undefined), beaconRule(rules));
  check(header.lateVotes === undefined || hasRule(rules.version, 'lateVotes'), NO_LATE_VOTES);
}

function beaconRule({ version }: LedgerRules): string {
  const needs = hasRule(version, 'beacon') ? 'must have' : 'cannot have';
  return `headers of protocol version ${version} ${needs} a beacon proof (all nodes need the same upgrade_v2)`;
}

/** True for a member of the validator set of the height after the parent. */
function isActive(address: Uint8Array, { validators, epoch }: Parent, { validatorLimit }: LedgerRules): boolean {
  const active = activeValidators(validators.values(), 'validator', validatorLimit, epoch?.delegated);
  return active.some((validator) => equalBytes(validator.address, address));
}

/** Hex addresses in the parent's certificate and the late votes; null at height 1, which has neither. @throws QC_* */
export function signersOf({
  quorumCertificate,
  lateVotes,
}: Pick<ProposalTerms, 'quorumCertificate' | 'lateVotes'>): ReadonlySet<string> | null {
  if (quorumCertificate.length === 0) return null;
  return presentValidators({ quorumCertificate, ...(lateVotes && { lateVotes }) });
}

function requireBlock(header: Header, ok: boolean, reason: string): void {
  if (!ok) throw new CodedError('BLOCK_INVALID', `The block is invalid: ${reason}.`, { height: header.height, reason });
}
