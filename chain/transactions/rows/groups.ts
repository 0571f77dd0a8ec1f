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
import { BATCH_ROW, type BatchedMessage, type MessageBatch } from './batch.ts';
import { STAKE_DELEGATION_ROWS } from './delegation.ts';
import { GOVERNANCE_ROWS, type GovernanceMessage } from './governance.ts';
import { IBC_ROWS, type IbcTransactionMessage } from './ibc.ts';
import { MAX_PROPOSED_BYTES, NestedRows } from './nested.ts';
import { REFERENDUM_ROWS, type ReferendumMessage } from './referenda.ts';
import { DELEGATION_ROWS } from './relays.ts';
import { bySigner, checkAddress, keepsPowers, MAX_ID, RECORD_GROWTH, readsNothing, rowsOf } from './row.ts';
import { SEND_ROW } from './send.ts';
import { type MessageService, SERVICE_ROWS } from './services.ts';
import { STAKING_ROWS } from './staking.ts';
import type { Reads } from './traits.ts';

/** Creates a group. Its address follows from the three fields (`groupAddress`). The signer need not be a member. */
export interface MessageGroupCreate {
  type: 'utility.MessageGroupCreate';
  policy: GroupPolicy;
  salt: number;
  /** 20 bytes. */
  signer: Uint8Array;
}

/** Replaces a group's policy, and cancels its open proposals. It is valid only as a proposed message. */
export interface MessageGroupUpdate {
  type: 'utility.MessageGroupUpdate';
  policy: GroupPolicy;
  /** The group. */
  signer: Uint8Array;
}

/** What a group can sign. Claims, reports and their proofs are left to the operator, which must meet their windows. */
export type ProposedMessage =
  | BatchedMessage
  | MessageService
  | GovernanceMessage
  | IbcTransactionMessage
  | ReferendumMessage
  | MessageBatch
  | MessageGroupUpdate;

/** Proposes a message, and approves it. */
export interface MessageGroupPropose {
  type: 'utility.MessageGroupPropose';
  /** Its signer is the group. */
  message: ProposedMessage;
  /** A member. */
  signer: Uint8Array;
}

/**
 * It repeats the proposed message. A member therefore signs the message and not only a number, and a transaction's own
 * bytes decide its fee, the rules that it needs and the state that it reads.
 */
interface MessageOnProposal<T extends string> {
  type: T;
  /** The ID of the proposal. */
  proposal: bigint;
  message: ProposedMessage;
  /** A member. */
  signer: Uint8Array;
}
export type MessageGroupApprove = MessageOnProposal<'utility.MessageGroupApprove'>;
export type MessageGroupRevoke = MessageOnProposal<'utility.MessageGroupRevoke'>;
export type MessageGroupExecute = MessageOnProposal<'utility.MessageGroupExecute'>;

/** The messages that members send. */
export type MemberMessage = MessageGroupPropose | MessageGroupApprove | MessageGroupRevoke | MessageGroupExecute;

const row = rowsOf<MessageGroupCreate | MessageGroupUpdate | MemberMessage>();

const requires = { rule: 'groups', what: 'A group account' } as const;

const create = row('utility.MessageGroupCreate', MessageGroupCreateSchema, {
  kind: 'groupPolicy',
  signer: bySigner,
  reads: ({ signer, policy, salt }) => ({ groups: [groupAddress(signer, policy, salt)] }),
  requires,
  fee: () => 'message_group_create_fee',
  recipient: ({ signer, policy, salt }) => groupAddress(signer, policy, salt),
  weight: () => 6,
  powerChanges: keepsPowers,
  growth: RECORD_GROWTH,
  canFreeState: false,
  isSelfFunded: false,
  hasReceiptIds: true,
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
  weight: () => 2,
  powerChanges: keepsPowers,
  growth: RECORD_GROWTH,
  canFreeState: true,
  isSelfFunded: false,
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
  ...STAKE_DELEGATION_ROWS,
  ...REFERENDUM_ROWS,
  BATCH_ROW,
  update,
];

/** A later version may add a type, so an unknown one is not the fault of the peer that sent it. */
const nested = new NestedRows<ProposedMessage, (typeof PROPOSABLE_ROWS)[number]>(
  PROPOSABLE_ROWS,
  'TX_UNKNOWN_MESSAGE',
  'a group cannot sign a message of this type',
);

type Proposing = Omit<MessageGroupPropose, 'type'>;
type OnProposal = Omit<MessageGroupApprove | MessageGroupRevoke | MessageGroupExecute, 'type'>;

const propose = row('utility.MessageGroupPropose', MessageGroupProposeSchema, {
  kind: 'member',
  signer: bySigner,
  reads: executionReads,
  carries: ({ message }) => [message],
  runsCarried: true,
  requires,
  fee: () => 'message_group_propose_fee',
  recipient: groupOf,
  weight: () => 6,
  powerChanges: keepsPowers,
  growth: RECORD_GROWTH,
  canFreeState: true,
  isSelfFunded: false,
  hasReceiptIds: true,
  json: proposingJson,
  wire: ({ signer, message }) => ({ signer, message: nested.pack(message) }),
  read: ({ signer, message }) => ({ signer, message: unpack(message) }),
  check: checkProposing,
});

export const GROUP_ROWS = [
  create,
  propose,
  row(
    'utility.MessageGroupApprove',
    MessageGroupApproveSchema,
    onProposal('message_group_approve_fee', { runsCarried: true }),
  ),
  row(
    'utility.MessageGroupRevoke',
    MessageGroupRevokeSchema,
    onProposal('message_group_revoke_fee', { runsCarried: false }),
  ),
  row(
    'utility.MessageGroupExecute',
    MessageGroupExecuteSchema,
    onProposal('message_group_execute_fee', { runsCarried: true }),
  ),
];

/** The definition of a message that names an open proposal. */
function onProposal(fee: string, { runsCarried }: { runsCarried: boolean }) {
  const reads = runsCarried ? executionReads : groupReads;
  return {
    kind: 'member' as const,
    signer: bySigner,
    reads: (fields: OnProposal) => ({
      ...reads(fields),
      proposals: [proposalKey({ group: groupOf(fields), id: fields.proposal })],
    }),
    requires,
    carries: ({ message }: OnProposal) => [message],
    runsCarried,
    fee: () => fee,
    recipient: groupOf,
    weight: () => 6,
    powerChanges: keepsPowers,
    growth: RECORD_GROWTH,
    canFreeState: true,
    isSelfFunded: false,
    hasReceiptIds: true,
    json: (fields: OnProposal) => ({ ...proposingJson(fields), proposal: Number(fields.proposal) }),
    wire: ({ signer, proposal, message }: OnProposal) => ({ signer, proposal, message: nested.pack(message) }),
    read: (wire: { signer: Uint8Array; proposal: bigint; message?: WireMessage | undefined }): OnProposal => ({
      signer: wire.signer,
      proposal: wire.proposal,
      message: unpack(wire.message),
    }),
    check(fields: OnProposal): void {
      checkProposing(fields);
      const { proposal } = fields;
      check(proposal > 0n && proposal <= MAX_ID, 'TX_GROUP_INVALID', `a proposal ID is from 1 to ${MAX_ID}`);
    },
  };
}

function groupOf({ message }: Pick<Proposing, 'message'>): Uint8Array {
  return nested.rowOf(message).signer(message)!;
}

function groupReads(fields: Proposing): Partial<Reads> {
  return { groups: [groupOf(fields)] };
}

/** The group, and all that the proposed message would read in a transaction that the group signed. */
function executionReads({ message }: Proposing): Partial<Reads> {
  const group = groupOf({ message });
  const { accounts = [], groups = [], ...others } = nested.rowOf(message).reads(message);
  return { ...others, accounts: [group, ...accounts], groups: [group, ...groups] };
}

/** The proposed message is nested, so that its amount cannot be mistaken for a payment by the member. */
function proposingJson({ signer, message }: Proposing) {
  return {
    group: toHex(groupOf({ message })),
    ...nested.json(message),
    signer: toHex(signer),
  };
}

function checkProposing({ signer, message }: Proposing): void {
  checkAddress('signer', signer);
  nested.rowOf(message).check(message);
  checkGroup(groupOf({ message }));
  const bytes = nested.pack(message).value.length;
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

function unpack(wire: WireMessage | undefined): ProposedMessage {
  check(wire !== undefined, 'TX_GROUP_INVALID', 'the proposed message is missing');
  return nested.unpack(wire);
}
