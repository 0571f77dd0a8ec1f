import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../../encoding/canonical.ts';
import { MAX_VALUE_BYTES } from '../../encoding/sizes.ts';
import { GroupProposalSchema } from '../../gen/group_pb.ts';
import { copySummary, isAddressSet, isValidSummary, type ProposalSummary } from './group.ts';

const PROPOSAL_KEY_BYTES = ADDRESS_BYTES + 8;

/** A message that waits for the approvals of a group's members. */
export interface Proposal extends ProposalSummary {
  /** 20 bytes. */
  readonly group: Uint8Array;
  /** The full protobuf name of the message. */
  readonly messageType: string;
  /** Its canonical bytes. */
  readonly message: Uint8Array;
  /** Members, ascending. At least one. */
  readonly approvals: readonly Uint8Array[];
  /** The first height at which it can be executed; 0 while the approvals are below the threshold. */
  readonly executableHeight: bigint;
}

const PROPOSAL = defineFormat(GroupProposalSchema, 'proposal', 'STATE', MAX_VALUE_BYTES);

/** The key in the trie: the group's address, then the ID in 8 big-endian bytes. */
export function proposalKey({ group, id }: Pick<Proposal, 'group' | 'id'>): Uint8Array {
  const key = new Uint8Array(PROPOSAL_KEY_BYTES);
  key.set(group);
  new DataView(key.buffer).setBigUint64(ADDRESS_BYTES, id);
  return key;
}

export function encodeProposal(proposal: Proposal): Uint8Array {
  const { group, messageType, message, approvals, executableHeight } = proposal;
  return encodeCanonical(GroupProposalSchema, {
    group,
    summary: copySummary(proposal),
    message: { type: messageType, value: message },
    approvals: [...approvals],
    executableHeight,
  });
}

/** @throws STATE_* */
export function decodeProposal(bytes: Uint8Array): Proposal {
  const { group, summary, message, approvals, executableHeight } = decodeCanonical(PROPOSAL, bytes);
  ensure(group.length === ADDRESS_BYTES, 'STATE', 'group', 'is not an address');
  ensure(summary !== undefined && isValidSummary(summary), 'STATE', 'summary', 'is missing or invalid');
  ensure(message !== undefined && /^utility\.\w{1,64}$/.test(message.type), 'STATE', 'message', 'has no valid type');
  ensure(approvals.length > 0 && isAddressSet(approvals), 'STATE', 'approvals', 'must be ascending addresses');
  return {
    ...copySummary(summary),
    group,
    messageType: message.type,
    message: message.value,
    approvals,
    executableHeight,
  };
}
