import { sha256 } from '#wasm/hash/hash.ts';
import { equalRanges } from '#wasm/slices.ts';
import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../../encoding/canonical.ts';
import { compareBytes, equalBytes } from '../../encoding/hex.ts';
import { MAX_VALUE_BYTES } from '../../encoding/sizes.ts';
import { GroupSchema, MessageGroupCreateSchema } from '../../gen/group_pb.ts';

export const MAX_GROUP_MEMBERS = 20;
/** Each member has its own limit, so a stolen key cannot keep the others from proposing its removal. */
export const MAX_PROPOSALS_PER_MEMBER = 4;
/** One to two weeks at the default block intervals. */
export const DEFAULT_VOTING_BLOCKS = 1_200_000n;
/** With less, approvals could not reach a block in time, and the group could never act again. */
const MIN_VOTING_BLOCKS = 10n;
/** About two months of the fastest blocks. */
export const MAX_POLICY_BLOCKS = 10_000_000n;

/**
 * Every group's address begins with these bytes. From protocol version 4 on, no key can sign for such an address, so a
 * key and a group never share an account, even if someone finds a hash collision. A random key has this prefix once in
 * 2^48.
 */
const ADDRESS_PREFIX = new TextEncoder().encode('Group:');

/** Who controls a group, and how. */
export interface GroupPolicy {
  /** Addresses of keys, ascending. */
  readonly members: readonly Uint8Array[];
  /** The number of approvals that a proposal needs. */
  readonly threshold: number;
  /** How long a proposal must hold the threshold before it can be executed. */
  readonly delayBlocks: bigint;
  /** A proposal expires this many blocks, plus the delay, after it was made. */
  readonly votingBlocks: bigint;
}

export interface ProposalSummary {
  /** A group numbers its proposals from 1. */
  readonly id: bigint;
  readonly proposer: Uint8Array;
  /** The last height at which it can be approved or executed. */
  readonly lastHeight: bigint;
}

/** An account that M of N members control. Its balance is in the trie `account`, like any other. */
export interface Group {
  /** 20 bytes, and the key in the trie. */
  readonly address: Uint8Array;
  readonly policy: GroupPolicy;
  /** The ID of its latest proposal; 0 before the first. */
  readonly lastProposal: bigint;
  /** Invariant: exactly its values in the trie `proposal`, sorted by ID. Expired ones stay until its next message. */
  readonly proposals: readonly ProposalSummary[];
}

const GROUP = defineFormat(GroupSchema, 'group', 'STATE', MAX_VALUE_BYTES);

export function newGroup(address: Uint8Array, policy: GroupPolicy): Group {
  return { address, policy, lastProposal: 0n, proposals: [] };
}

/** @param creator empty for a group of a genesis file */
export function groupAddress(creator: Uint8Array, policy: GroupPolicy, salt: number): Uint8Array {
  const terms = encodeCanonical(MessageGroupCreateSchema, { signer: creator, policy: copyPolicy(policy), salt });
  return Uint8Array.of(...ADDRESS_PREFIX, ...sha256(terms).subarray(0, ADDRESS_BYTES - ADDRESS_PREFIX.length));
}

/** True if the address at `bytes[at]` is reserved for groups. The group need not exist. */
export function isGroupAddress(bytes: Uint8Array, at = 0): boolean {
  return equalRanges(bytes, at, ADDRESS_PREFIX, 0, ADDRESS_PREFIX.length);
}

export function isMember({ members }: GroupPolicy, address: Uint8Array): boolean {
  return members.some((member) => equalBytes(member, address));
}

/** True for addresses in strictly ascending order. */
export function isAddressSet(addresses: readonly Uint8Array[]): boolean {
  return addresses.every(
    (one, i) => one.length === ADDRESS_BYTES && (i === 0 || compareBytes(addresses[i - 1]!, one) < 0),
  );
}

/** How to fix a policy; null if it is valid. */
export function findPolicyProblem({ members, threshold, delayBlocks, votingBlocks }: GroupPolicy): string | null {
  if (members.length < 1 || members.length > MAX_GROUP_MEMBERS) return `a group has 1 to ${MAX_GROUP_MEMBERS} members`;
  if (!isAddressSet(members)) return 'the members must be different addresses, in ascending order';
  if (members.some((member) => isGroupAddress(member))) return 'a group cannot be a member';
  if (!Number.isInteger(threshold) || threshold < 1 || threshold > members.length) {
    return `the threshold must be from 1 to the number of members, ${members.length}`;
  }
  if (delayBlocks < 0n || delayBlocks > MAX_POLICY_BLOCKS) return `the delay must be 0 to ${MAX_POLICY_BLOCKS} blocks`;
  const isVotable = votingBlocks >= MIN_VOTING_BLOCKS && votingBlocks <= MAX_POLICY_BLOCKS;
  return isVotable ? null : `the voting period must be ${MIN_VOTING_BLOCKS} to ${MAX_POLICY_BLOCKS} blocks`;
}

/** Copies between the wire and the code. A missing policy becomes one that fails validation. */
export function copyPolicy(policy: GroupPolicy | undefined): GroupPolicy & { members: Uint8Array[] } {
  const { members = [], threshold = 0, delayBlocks = 0n, votingBlocks = 0n } = policy ?? {};
  return { members: [...members], threshold, delayBlocks, votingBlocks };
}

export function copySummary({ id, proposer, lastHeight }: ProposalSummary): ProposalSummary {
  return { id, proposer, lastHeight };
}

/** Heights and IDs are JSON numbers in the API. */
export function isValidSummary({ id, proposer, lastHeight }: ProposalSummary): boolean {
  const largest = BigInt(Number.MAX_SAFE_INTEGER);
  return id > 0n && id <= largest && lastHeight <= largest && proposer.length === ADDRESS_BYTES;
}

export function encodeGroup({ address, policy, lastProposal, proposals }: Group): Uint8Array {
  return encodeCanonical(GroupSchema, {
    address,
    policy: copyPolicy(policy),
    lastProposal,
    proposals: proposals.map(copySummary),
  });
}

/** @throws STATE_* */
export function decodeGroup(bytes: Uint8Array): Group {
  const wire = decodeCanonical(GROUP, bytes);
  const { address, lastProposal } = wire;
  const [policy, proposals] = [copyPolicy(wire.policy), wire.proposals.map(copySummary)];
  ensure(address.length === ADDRESS_BYTES && isGroupAddress(address), 'STATE', 'address', 'is not that of a group');
  const problem = findPolicyProblem(policy);
  ensure(problem === null, 'STATE', 'policy', problem ?? '');
  ensure(proposals.every(isValidSummary), 'STATE', 'proposals', 'has an invalid entry');
  return { address, policy, lastProposal, proposals };
}
