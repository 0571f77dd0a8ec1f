import { CodedError } from '#runtime/errors.ts';
import type { CompactProof } from '#wasm/trie/proof.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import { decodeHeader, type Header } from '../blocks/block.ts';
import {
  type TrustedHeader,
  trustHeader,
  type VerifiedHeader,
  verifyDecided,
  verifyHeader,
} from '../blocks/light-client.ts';
import { type Validator, type ValidatorSet, validatorSet, validatorSetHash } from '../consensus/validators.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure, nullIfEmpty } from '../encoding/canonical.ts';
import { equalBytes, toHex } from '../encoding/hex.ts';
import { HASH_BYTES } from '../encoding/sizes.ts';
import { TrieProofSchema } from '../gen/proof_pb.ts';
import { type Genesis, genesisValidators } from '../genesis/genesis.ts';
import { stateHashOf } from '../state/state-root.ts';
import {
  decodeStateValue,
  OPTIONAL_TREES,
  type ProvableTree,
  type StateValue,
  trieKeyOf,
} from '../state/state-values.ts';

/** The fields of a validator that the validator set hash covers. */
export type Voter = Pick<Validator, 'address' | 'publicKey' | 'power'>;

/** A header with its commit certificate and validator set. */
export interface CertifiedHeader {
  /** Canonical bytes. */
  readonly header: Uint8Array;
  /** Canonical bytes of the commit QC of that block; empty for genesis. */
  readonly commitQc: Uint8Array;
  /** The validator set of that block. */
  readonly validators: readonly Voter[];
}

/** A self-contained proof that the state of a committed header has a value, or no value, at a key. */
export interface StateProof extends CertifiedHeader {
  readonly tree: ProvableTree;
  /** A 20-byte address, a parameter name in UTF-8, or the trie key of a session or claim. */
  readonly key: Uint8Array;
  /** Null if the key is absent. */
  readonly value: Uint8Array | null;
  /** The path to the trie root, encoded by encodeTrieProof. */
  readonly proof: Uint8Array;
}

/** The root of trust for a proof, which the verifier must get from another source. */
export type Trust =
  /** These validators, by validatorSetHash; see verifyDecided. A network id that is absent is taken from the proof. */
  | { readonly kind: 'validators'; readonly hash: Uint8Array; readonly networkId?: string }
  /** The block of the proof itself, by blockHash. */
  | { readonly kind: 'block'; readonly hash: Uint8Array }
  /** An earlier header; see verifyHeader. */
  | { readonly kind: 'header'; readonly trusted: TrustedHeader };

/** The result of a verified proof. */
export interface Proven {
  readonly tree: ProvableTree;
  readonly key: Uint8Array;
  /** Null: the key is absent. */
  readonly value: StateValue | null;
  /** The verified header, for verifying later ones. */
  readonly header: TrustedHeader;
}

/** A trie proof of 256 side nodes takes 8.8 KB. */
const TRIE_PROOF = defineFormat(TrieProofSchema, 'trie proof', 'PROOF', 16_384);

/** Trusts the validators of a genesis file. A client follows later changes of the set from there. */
export function trustGenesis(genesis: Genesis): Trust {
  const hash = validatorSetHash(genesisValidators(genesis));
  return { kind: 'validators', hash, networkId: genesis.networkId };
}

/** The canonical encoding of a trie proof, without the data that is needed only to delete the leaf. */
export function encodeTrieProof(proof: CompactProof): Uint8Array {
  const { sideNodes, nonMembershipLeafData, bitMask, numSideNodes } = proof;
  const nonMembershipLeaf = nonMembershipLeafData ?? new Uint8Array();
  return encodeCanonical(TrieProofSchema, { sideNodes: [...sideNodes], nonMembershipLeaf, bitMask, numSideNodes });
}

/** @throws PROOF_* */
function decodeTrieProof(bytes: Uint8Array): CompactProof {
  const { sideNodes, nonMembershipLeaf, bitMask, numSideNodes } = decodeCanonical(TRIE_PROOF, bytes);
  return { sideNodes, nonMembershipLeafData: nullIfEmpty(nonMembershipLeaf), bitMask, numSideNodes, siblingData: null };
}

/**
 * Verifies the header, then the tree roots against its state hash, then the value or its absence.
 * @throws PROOF_* for an invalid proof; LIGHT_*, QC_*, VALIDATORS_INVALID for a header that fails verification
 */
export function verifyStateProof(proof: StateProof, trust: Trust): Proven {
  const { tree, key, value } = proof;
  const header = verifyCertifiedHeader(proof, trust);
  if (!shows(header.header, proof)) {
    const what = value === null ? 'the absence of the key' : 'the value';
    throw new CodedError(
      'PROOF_WRONG',
      `the proof does not show ${what} under the state of its header: fetch it again`,
      {
        height: header.header.height,
        tree,
        key: toHex(key),
      },
    );
  }
  return { tree, key, value: value === null ? null : decodeStateValue(tree, value), header };
}

/** Verifies a header with its certificate and validator set. @throws LIGHT_*, QC_*, VALIDATORS_INVALID */
export function verifyCertifiedHeader(proof: CertifiedHeader, trust: Trust): VerifiedHeader {
  const header = decodeHeader(proof.header);
  const validators = voters(proof.validators);
  switch (trust.kind) {
    case 'validators': {
      requireCertificate(header, proof.commitQc);
      const trusted = { networkId: trust.networkId ?? header.networkId, validatorsHash: trust.hash };
      return verifyDecided(trusted, header, proof.commitQc, validators);
    }
    case 'header':
      if (equalBytes(trustHeader(header).hash, trust.trusted.hash)) return requireOwn(proof, header, validators);
      requireCertificate(header, proof.commitQc);
      return verifyHeader(trust.trusted, header, proof.commitQc, validators);
    case 'block':
      if (!equalBytes(trustHeader(header).hash, trust.hash)) {
        throw new CodedError('LIGHT_HASH_FOREIGN', 'the header does not match the trusted hash', {
          height: header.height,
          trusted: toHex(trust.hash),
          found: toHex(trustHeader(header).hash),
        });
      }
      return requireOwn(proof, header, validators);
  }
}

/** The header is trusted by its hash, but the certificate and validator set must still match it. */
function requireOwn({ commitQc }: CertifiedHeader, header: Header, validators: ValidatorSet): VerifiedHeader {
  const trusted = { networkId: header.networkId, validatorsHash: header.valSetHash };
  if (header.height > 0n) return verifyDecided(trusted, header, commitQc, validators);
  const fits = commitQc.length === 0 && equalBytes(validatorSetHash(validators), header.valSetHash);
  ensure(fits, 'PROOF', 'validators', 'must be the genesis validators, without a certificate');
  return trustHeader(header);
}

function requireCertificate({ height }: Header, commitQc: Uint8Array): void {
  if (commitQc.length > 0) return;
  throw new CodedError(
    'LIGHT_UNDECIDED',
    'the header has no commit certificate, so it can only be verified against a trusted hash',
    { height },
  );
}

function shows(header: Header, { tree, key, value, proof }: StateProof): boolean {
  const trees = header.stateTreeHashes;
  // A header omits these trees while they are empty.
  const empty = OPTIONAL_TREES.has(tree) ? new Uint8Array(HASH_BYTES) : undefined;
  const root = trees.find(({ name }) => name === tree)?.root ?? empty;
  ensure(root !== undefined, 'PROOF', 'header', `has no trie ${tree}`);
  ensure(value === null || value.length > 0, 'PROOF', 'value', 'must not be empty');
  const compact = decodeTrieProof(proof);
  ensure(
    value === null || compact.nonMembershipLeafData === null,
    'PROOF',
    'proof',
    'cannot prove both a value and its absence',
  );
  const whole = SparseMerkleTrie.expand(compact);
  // Trailing mask bits, or an explicit empty side node, would give one proof a second encoding.
  if (!equalBytes(encodeTrieProof(SparseMerkleTrie.compact(whole)), proof)) {
    throw new CodedError('PROOF_NOT_CANONICAL', 'a trie proof must be in its canonical encoding');
  }
  if (!equalBytes(stateHashOf(trees), header.stateHash)) return false;
  return SparseMerkleTrie.verify(root, { key: trieKeyOf(tree, key), value }, whole);
}

/** @throws VALIDATORS_INVALID */
function voters(list: readonly Voter[]): ValidatorSet {
  return validatorSet(list.map((voter) => ({ ...voter, serviceUrl: '' })));
}
