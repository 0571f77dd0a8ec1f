import { check, isUint32 } from '../../encoding/canonical.ts';
import { toHex } from '../../encoding/hex.ts';
import {
  MessageGroupApproveSchema,
  MessageGroupCreateSchema,
  MessageGroupExecuteSchema,
  MessageGroupProposeSchema,
  MessageGroupRevokeSchema,
  MessageGroupUpdateSchema,
  type ProposedMessage as WireMessage,
} from '../../gen/group_pb.ts';
import {
  copyPolicy,
  findPolicyProblem,
  type GroupPolicy,
  groupAddress,
  isGroupAddress,
} from '../../state/groups/group.ts';
import { policyJson } from '../../state/groups/group-json.ts';
import { proposalKey } from '../../state/groups/proposal.ts';
import type {
  MessageGroupApprove,
  MessageGroupExecute,
  MessageGroupPropose,
  MessageGroupRevoke,
  ProposedMessage,
} from '../group-messages.ts';
import { GOVERNANCE_ROWS } from './governance.ts';
import { IBC_ROWS } from './ibc.ts';
import { DELEGATION_ROWS } from './relays.ts';
import { bySigner, checkAddress, type MessageRow, type Reads, readsNothing, row } from './row.ts';
import { SEND_ROW } from './send.ts';
import { SERVICE_ROWS } from './services.ts';
import { STAKING_ROWS } from './staking.ts';

/** The largest IBC transfer fits, and so does every approval of such a message in a transaction. */
const MAX_PROPOSED_BYTES = 12_288;
/** IDs are JSON numbers in the API. */
const MAX_PROPOSAL_ID = BigInt(Number.MAX_SAFE_INTEGER);

const requires = { rule: 'groups', what: 'A group account' } as const;

const create = row('utility.MessageGroupCreate', MessageGroupCreateSchema, {
  kind: 'groupPolicy',
  signer: bySigner,
  reads: ({ signer, policy, salt }) => ({ groups: [groupAddress(signer, policy, salt)] }),
  requires,
  fee: () => 'message_group_create_fee',
  recipient: ({ signer, policy, salt }) => groupAddress(signer, policy, salt),
  json: ({ signer, policy, salt }) => ({
    group: toHex(groupAddress(signer, policy, salt)),
    ...policyJson(policy),
    salt,
    signer: toHex(signer),
  }),
  wire: ({ signer, policy, salt }) => ({ signer, policy: copyPolicy(policy), salt }),
  read: ({ signer, policy, salt }) => ({ signer, policy: copyPolicy(policy), salt }),
  check({ signer, policy, salt }) {
    checkAddress('signer', signer);
    checkPolicy(policy);
    check(isUint32(salt), 'TX_GROUP_INVALID', 'the salt must be from 0 to 2^32 - 1');
  },
});

const update = row('utility.MessageGroupUpdate', MessageGroupUpdateSchema, {
  kind: 'groupPolicy',
  signer: bySigner,
  reads: readsNothing,
  requires,
  fee: () => 'message_group_update_fee',
  json: ({ signer, policy }) => ({ ...policyJson(policy), signer: toHex(signer) }),
  wire: ({ signer, policy }) => ({ signer, policy: copyPolicy(policy) }),
  read: ({ signer, policy }) => ({ signer, policy: copyPolicy(policy) }),
  check({ signer, policy }) {
    checkAddress('signer', signer);
    checkGroup(signer);
    checkPolicy(policy);
  },
});

/** The message types that a group can sign. None of them contains a proposal, so decoding never recurses. */
export const PROPOSABLE_ROWS = [
  SEND_ROW,
  ...STAKING_ROWS,
  ...DELEGATION_ROWS,
  ...SERVICE_ROWS,
  ...GOVERNANCE_ROWS,
  ...IBC_ROWS,
  update,
];

type ProposableRow = MessageRow<ProposedMessage, ReturnType<(typeof PROPOSABLE_ROWS)[number]['json']>>;
type Proposing = Omit<MessageGroupPropose, 'type'>;
type OnProposal = Omit<MessageGroupApprove | MessageGroupRevoke | MessageGroupExecute, 'type'>;

const propose = row('utility.MessageGroupPropose', MessageGroupProposeSchema, {
  kind: 'member',
  signer: bySigner,
  reads: executionReads,
  requires,
  fee: () => 'message_group_propose_fee',
  recipient: groupOf,
  json: proposingJson,
  wire: ({ signer, message }) => ({ signer, message: pack(message) }),
  read: ({ signer, message }) => ({ signer, message: unpack(message) }),
  check: checkProposing,
});

export const GROUP_ROWS = [
  create,
  propose,
  row(
    'utility.MessageGroupApprove',
    MessageGroupApproveSchema,
    onProposal('message_group_approve_fee', executionReads),
  ),
  row('utility.MessageGroupRevoke', MessageGroupRevokeSchema, onProposal('message_group_revoke_fee', groupReads)),
  row(
    'utility.MessageGroupExecute',
    MessageGroupExecuteSchema,
    onProposal('message_group_execute_fee', executionReads),
  ),
];

/** The definition of a message that names an open proposal. */
function onProposal(fee: string, reads: (fields: Proposing) => Partial<Reads>) {
  return {
    kind: 'member' as const,
    signer: bySigner,
    reads: (fields: OnProposal) => ({
      ...reads(fields),
      proposals: [proposalKey({ group: groupOf(fields), id: fields.proposal })],
    }),
    requires,
    fee: () => fee,
    recipient: groupOf,
    json: (fields: OnProposal) => ({ ...proposingJson(fields), proposal: Number(fields.proposal) }),
    wire: ({ signer, proposal, message }: OnProposal) => ({ signer, proposal, message: pack(message) }),
    read: (wire: { signer: Uint8Array; proposal: bigint; message?: WireMessage | undefined }): OnProposal => ({
      signer: wire.signer,
      proposal: wire.proposal,
      message: unpack(wire.message),
    }),
    check(fields: OnProposal): void {
      checkProposing(fields);
      const { proposal } = fields;
      check(
        proposal > 0n && proposal <= MAX_PROPOSAL_ID,
        'TX_GROUP_INVALID',
        `a proposal ID is from 1 to ${MAX_PROPOSAL_ID}`,
      );
    },
  };
}

function groupOf({ message }: Pick<Proposing, 'message'>): Uint8Array {
  return proposableRow(message.type).signer(message)!;
}

function groupReads(fields: Proposing): Partial<Reads> {
  return { groups: [groupOf(fields)] };
}

/** The group, and all that the proposed message would read in a transaction that the group signed. */
function executionReads({ message }: Proposing): Partial<Reads> {
  const group = groupOf({ message });
  const { accounts = [], groups = [], ...others } = proposableRow(message.type).reads(message);
  return { ...others, accounts: [group, ...accounts], groups: [group, ...groups] };
}

/** The proposed message is nested, so that its amount cannot be mistaken for a payment by the member. */
function proposingJson({ signer, message }: Proposing) {
  return {
    group: toHex(groupOf({ message })),
    message_type: message.type as string,
    message: proposableRow(message.type).json(message),
    signer: toHex(signer),
  };
}

function checkProposing({ signer, message }: Proposing): void {
  checkAddress('signer', signer);
  proposableRow(message.type).check(message);
  checkGroup(groupOf({ message }));
  const bytes = pack(message).value.length;
  check(bytes <= MAX_PROPOSED_BYTES, 'TX_TOO_LARGE', `a proposed message has at most ${MAX_PROPOSED_BYTES} bytes`, {
    bytes,
  });
}

function checkGroup(address: Uint8Array): void {
  check(isGroupAddress(address), 'TX_GROUP_INVALID', `${toHex(address)} is not the address of a group`);
}

function checkPolicy(policy: GroupPolicy): void {
  const problem = findPolicyProblem(policy);
  check(problem === null, 'TX_GROUP_INVALID', `invalid group: ${problem}`);
}

function pack(message: ProposedMessage): { type: string; value: Uint8Array } {
  return { type: message.type, value: proposableRow(message.type).encode(message) };
}

function unpack(wire: WireMessage | undefined): ProposedMessage {
  check(wire !== undefined, 'TX_GROUP_INVALID', 'the proposed message is missing');
  return proposableRow(wire.type).decode(wire.value);
}

/** A later version may add a type, so an unknown one is not the fault of the peer that sent it. */
function proposableRow(type: string): ProposableRow {
  const found = PROPOSABLE_ROWS.find((one) => one.type === type);
  check(found !== undefined, 'TX_UNKNOWN_MESSAGE', 'a group cannot sign a message of this type', {
    type: type.slice(0, 128),
  });
  return found as ProposableRow;
}
