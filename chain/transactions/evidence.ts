import { verifyAll } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import {
  type ConsensusMessage,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_PREPARE,
  signBytesOf,
} from '../consensus/consensus.ts';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import { isUint32, isUint64 } from '../encoding/canonical.ts';
import { compareBytes, equalBytes } from '../encoding/hex.ts';
import { HASH_BYTES, SIGNATURE_BYTES } from '../encoding/sizes.ts';

/** A consensus message that a validator has signed, on the network of the enclosing transaction. */
export interface Statement {
  /** MESSAGE_PROPOSE or MESSAGE_VOTE. */
  type: number;
  height: bigint;
  round: number;
  step: number;
  /** 32 bytes. */
  blockHash: Uint8Array;
  /** SHA-256 of the QC that the message carried, 32 bytes; empty for none. */
  justifyHash: Uint8Array;
  /** 64 bytes. */
  signature: Uint8Array;
}

/**
 * Two statements by one validator for different blocks at the same height, round and step. An honest validator's signer
 * refuses the second.
 */
export interface Evidence {
  /** By ascending block hash: the same two always give the same bytes. */
  first: Statement;
  second: Statement;
  /** The validator, 20 bytes. */
  address: Uint8Array;
}

/** The evidence from two messages, or null if they do not conflict. Does not verify signatures. */
export function evidenceOf(a: ConsensusMessage, b: ConsensusMessage): Evidence | null {
  if (a.networkId !== b.networkId || !equalBytes(a.address, b.address)) return null;
  const [first, second] = [statementOf(a), statementOf(b)];
  return first && second && evidenceBetween(a.address, first, second);
}

/** The evidence from two statements by one validator, or null if they do not conflict. */
export function evidenceBetween(address: Uint8Array, a: Statement, b: Statement): Evidence | null {
  const ordered = compareBytes(a.blockHash, b.blockHash) < 0 ? { first: a, second: b } : { first: b, second: a };
  const evidence = { ...ordered, address };
  return findEvidenceProblem(evidence) === null ? evidence : null;
}

/** The statement in a message, or null if the message cannot be used as evidence. */
export function statementOf(message: ConsensusMessage): Statement | null {
  const { type, height, round, step, blockHash, justify, signature } = message;
  if (blockHash === null || !choosesBlock(message)) return null;
  return { type, height, round, step, blockHash, justifyHash: justify ? sha256(justify) : new Uint8Array(), signature };
}

/** True for a vote or a PREPARE proposal. Later proposals only repeat a certificate. */
function choosesBlock({ type, step }: { type: number; step: number }): boolean {
  if (type === MESSAGE_PROPOSE) return step === STEP_PREPARE;
  return type === MESSAGE_VOTE && step >= STEP_PREPARE && step <= STEP_COMMIT;
}

/** Describes why the evidence is malformed, or returns null. Does not verify signatures. */
export function findEvidenceProblem({ first, second, address }: Evidence): string | null {
  if (address.length !== ADDRESS_BYTES) return 'the address of the validator must be 20 bytes';
  for (const statement of [first, second]) {
    const problem = statementProblem(statement);
    if (problem !== null) return problem;
  }
  for (const field of ['type', 'height', 'round', 'step'] as const) {
    if (first[field] !== second[field]) return `both statements must have the same ${field}`;
  }
  return compareBytes(first.blockHash, second.blockHash) < 0
    ? null
    : 'the statements must be for different blocks, in ascending order of hash';
}

function statementProblem(statement: Statement): string | null {
  const { type, height, round, blockHash, justifyHash, signature } = statement;
  if (!choosesBlock(statement)) return 'it must be a PREPARE proposal or a vote';
  if (!isUint64(height) || height === 0n || !isUint32(round)) return 'height or round is out of range';
  if (blockHash.length !== HASH_BYTES) return 'a block hash must be 32 bytes';
  if (justifyHash.length !== 0 && (type === MESSAGE_VOTE || justifyHash.length !== HASH_BYTES)) {
    return 'the hash of a QC must be 32 bytes, and is allowed only in proposals';
  }
  return signature.length === SIGNATURE_BYTES ? null : 'a signature must be 64 bytes';
}

/** True if this key signed both statements for this network. The decoder has checked their form. */
export function verifyEvidence({ first, second }: Evidence, publicKey: Uint8Array, networkId: string): boolean {
  const items = [first, second].map(({ justifyHash, signature, ...view }) => ({
    publicKey,
    message: signBytesOf({ ...view, networkId }, justifyHash),
    signature,
  }));
  return verifyAll(items);
}
