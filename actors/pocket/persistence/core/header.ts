import { CodedError } from '../../../../runtime/errors.ts';
import { continuesBeacon, hasValidBeaconProof } from '../../chain/blocks/beacon.ts';
import type { Header } from '../../chain/blocks/block.ts';
import type { ValidatorSet } from '../../chain/consensus/validators.ts';
import { equalBytes, toHex } from '../../chain/encoding/hex.ts';

/** The expected header fields, derived from the block's parent and execution. */
export interface HeaderFields {
  readonly height: bigint;
  readonly networkId: string;
  readonly prevStateHash: Uint8Array;
  readonly stateHash: Uint8Array;
  readonly stateTreeHashes: readonly { name: string; root: Uint8Array }[];
  readonly valSetHash: Uint8Array;
  readonly nextValSetHash: Uint8Array;
}

const FILLED_IN = ['prevStateHash', 'valSetHash', 'nextValSetHash'] as const;

/**
 * Fills in a draft (a header without state hash), or checks a complete header.
 * @throws HEADER_INVALID, STATE_HASH_MISMATCH
 */
export function completeHeader(header: Header, facts: HeaderFields): Header {
  if (header.height !== facts.height) throw invalid('height', String(facts.height), String(header.height));
  if (header.networkId !== facts.networkId) throw invalid('network_id', facts.networkId, header.networkId);
  const isDraft = header.stateHash.length === 0;
  const complete: Header = { ...header };
  for (const field of FILLED_IN) {
    if (isDraft && header[field].length === 0) complete[field] = facts[field];
    else if (!equalBytes(header[field], facts[field])) {
      throw invalid(field, toHex(facts[field]), toHex(header[field]));
    }
  }
  if (!isDraft) requireState(header, facts);
  complete.stateHash = facts.stateHash;
  complete.stateTreeHashes = facts.stateTreeHashes.map(({ name, root }) => ({ name, root }));
  return complete;
}

/** @param validators the validators of the header's height @throws HEADER_INVALID */
export function requireBeacon(header: Header, parent: Header, validators: ValidatorSet): void {
  const { proof = new Uint8Array(), previous = new Uint8Array() } = header.beacon ?? {};
  if (!continuesBeacon(header, parent)) throw invalid('prev_beacon', "the parent's beacon", toHex(previous));
  if (!hasValidBeaconProof(header, validators)) throw invalid('beacon_proof', "the proposer's VRF proof", toHex(proof));
}

function requireState(header: Header, facts: HeaderFields): void {
  const differing = findDifferingTrees(facts.stateTreeHashes, header.stateTreeHashes);
  if (equalBytes(header.stateHash, facts.stateHash) && differing.length === 0) return;
  throw new CodedError(
    'STATE_HASH_MISMATCH',
    `block ${header.height} leads to state ${toHex(facts.stateHash)}, its header claims ${toHex(header.stateHash)}`,
    { height: header.height, computed: toHex(facts.stateHash), claimed: toHex(header.stateHash), trees: differing },
  );
}

/** The names of the trees whose roots differ. */
export function findDifferingTrees(
  ours: readonly { name: string; root: Uint8Array }[],
  theirs: readonly { name: string; root: Uint8Array }[],
): string[] {
  const a = new Map(ours.map(({ name, root }) => [name, toHex(root)]));
  const b = new Map(theirs.map(({ name, root }) => [name, toHex(root)]));
  return [...new Set([...a.keys(), ...b.keys()])].filter((name) => a.get(name) !== b.get(name));
}

function invalid(field: string, expected: string, found: string): CodedError {
  return new CodedError('HEADER_INVALID', `header: ${field} must be ${expected}, it is ${found || 'empty'}`, {
    field,
    expected,
    found,
  });
}
