import { checkArgument } from '#api/client/errors.ts';
import { listsBech32 } from '#chain/encoding/address-text.ts';
import { compareBytes, toHex } from '#chain/encoding/hex.ts';
import { unpackIbcMessage } from '#chain/ibc/messages.ts';
import { NATIVE_DENOM, normalizeDenom } from '#chain/ibc/packet.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import type { MethodUnits } from '#chain/pricing/price.ts';
import { ACTOR_TYPE_NAMES } from '#chain/state/actor.ts';
import { DEFAULT_VOTING_BLOCKS, type GroupPolicy } from '#chain/state/groups/group.ts';
import { normalizeParamValue } from '#chain/state/param-value.ts';
import { recipientOf } from '#chain/transactions/message-codecs.ts';
import type { Message, MessageRateLimit, ProposedMessage } from '#chain/transactions/messages.ts';
import { DEFAULT_TRANSFER_TIMEOUT_MS } from '#chain/transactions/rows/ibc.ts';
import { big, type Hex, toBytes } from '../arguments.ts';
import type { ActorType } from '../queries/types.ts';
import { build, buildSigned, type Prefixed, type ReadAddress, type Signed } from './build.ts';

export * from './holder-messages.ts';

/**
 * Builders of messages. They take addresses as bytes, hex or Bech32, and amounts as bigint in uPOKT. They run the
 * checks that need no state, and throw ARGUMENT_INVALID, ADDRESS_INVALID or the TX_* code that a node would return.
 */

interface Stake extends Signed {
  readonly actorType: ActorType;
  /** The total stake. */
  readonly amount: bigint;
  /** Service IDs. A validator has none. */
  readonly chains?: readonly string[];
  /** An application needs none. */
  readonly serviceUrl?: string;
  readonly geoZone?: string;
}

interface OnActor extends Signed {
  readonly actorType: ActorType;
  /** The actor. Default: the signer. */
  readonly address?: Hex;
}

interface OnGateway extends Signed {
  /** Default: the signer. */
  readonly application?: Hex;
  readonly gateway: Hex;
}

interface OnSession extends Signed {
  readonly servicer: Hex;
  readonly application: Hex;
  readonly service: string;
  readonly sessionHeight: bigint;
}

interface OnReport extends OnSession {
  readonly fisherman: Hex;
}

interface OnToken extends Signed {
  /** The channel on this chain, such as `channel-0`. */
  readonly channel: string;
  /** Default: `upokt`. */
  readonly denom?: string | undefined;
}

interface Policy {
  /** 1 to 20 addresses of keys. */
  readonly members: readonly Hex[];
  /** The number of approvals that a proposal needs. */
  readonly threshold: number;
  /** How long a proposal must hold the threshold before it can be executed. With 0, the last approval executes it. */
  readonly delayBlocks: bigint;
  /** A proposal expires this many blocks, plus the delay, after it was made. Default: 1,200,000. */
  readonly votingBlocks?: bigint | undefined;
}

interface OnProposal extends Signed {
  /** As `client.proposal` returns it. The member signs its message too. */
  readonly proposal: { readonly id: bigint; readonly message: Message };
}

/** Transfers funds. `denom` is `upokt`, the default, or an IBC voucher's name, which makes it a MessageVoucherSend. */
export function send(fields: Prefixed & { from: Hex; to: Hex; amount: bigint; denom?: string }): Message {
  const denom = denomOf(fields);
  return build(fields, (address) => {
    const terms = { from: address(fields.from), to: address(fields.to), amount: big('amount', fields.amount) };
    if (denom === NATIVE_DENOM) return { type: 'utility.MessageSend', ...terms };
    return { type: 'utility.MessageVoucherSend', ...terms, denom };
  });
}

/** Sends uPOKT or a voucher to another chain. They are refunded unless that chain receives them before the timeout. */
export function ibcTransfer(
  fields: Prefixed & {
    from: Hex;
    /** The channel on this chain, such as `channel-0`. */
    channel: string;
    /** An address on the other chain. */
    receiver: string;
    amount: bigint;
    denom?: string;
    /** Default: in ten minutes. */
    timeout?: Date;
    memo?: string;
  },
): Message {
  const { channel, receiver, memo = '', timeout = new Date(Date.now() + DEFAULT_TRANSFER_TIMEOUT_MS) } = fields;
  checkArgument(timeout instanceof Date && timeout.getTime() > 0, 'timeout', 'a Date');
  return build(fields, (address) => ({
    type: 'utility.MessageTransfer',
    from: address(fields.from),
    channel,
    receiver,
    amount: big('amount', fields.amount),
    denom: denomOf(fields),
    timeoutNs: BigInt(timeout.getTime()) * NS_PER_MS,
    memo,
  }));
}

/** For relayers: ibc-go's client, connection and channel messages, each as a protobuf Any with an empty `signer`. */
export function ibc(fields: Signed & { messages: readonly { typeUrl: string; value: Hex }[] }): Message {
  const { messages } = fields;
  const inner = messages.map(({ typeUrl, value }) => unpackIbcMessage({ typeUrl, value: toBytes('value', value) }));
  return buildSigned(fields, () => ({ type: 'utility.MessageIbc', messages: inner }));
}

/**
 * Stakes the actor with this public key. `output` receives the stake after unstaking, and defaults to the signer.
 * `keyProof` is from `proveKey`.
 */
export function stake(
  fields: Stake & { publicKey: Hex; output?: Hex; keyProof?: { signature: Hex; height: bigint } | undefined },
): Message {
  const { keyProof } = fields;
  return build(fields, (address) => ({
    type: 'utility.MessageStake',
    ...stakeFields(fields, address),
    publicKey: toBytes('publicKey', fields.publicKey),
    output: address(fields.output ?? fields.signer),
    ...(keyProof && {
      keyProof: {
        signature: toBytes('keyProof.signature', keyProof.signature),
        height: big('keyProof.height', keyProof.height),
      },
    }),
  }));
}

/** Raises a stake, and replaces the actor's chains, service URL and geo zone. */
export function editStake(fields: Stake & OnActor): Message {
  return build(fields, (address) => ({
    type: 'utility.MessageEditStake',
    ...stakeFields(fields, address),
    ...actorFields(fields, address),
  }));
}

/** Begins to unstake an actor. */
export function unstake(fields: OnActor): Message {
  return build(fields, (address) => ({ type: 'utility.MessageUnstake', ...actorFields(fields, address) }));
}

/** Pauses an actor, which keeps its stake. */
export function pause(fields: OnActor): Message {
  return build(fields, (address) => ({ type: 'utility.MessagePause', ...actorFields(fields, address) }));
}

/** Ends the pause of an actor. */
export function unpause(fields: OnActor): Message {
  return build(fields, (address) => ({ type: 'utility.MessageUnpause', ...actorFields(fields, address) }));
}

/**
 * Lets a gateway sign relays for an application, from the next session on. To stake with a validator, use
 * `delegateStake`.
 */
export function delegate(fields: OnGateway): Message {
  return build(fields, (address) => ({ type: 'utility.MessageDelegate', ...gatewayFields(fields, address) }));
}

/** Ends a gateway's right to sign relays for an application. */
export function undelegate(fields: OnGateway): Message {
  return build(fields, (address) => ({ type: 'utility.MessageUndelegate', ...gatewayFields(fields, address) }));
}

/** Adds a service, or changes one that the signer owns. */
export function service(
  fields: Signed & { id: string; name: string; computeUnits: bigint; methods?: readonly MethodUnits[] },
): Message {
  const { id, name, computeUnits, methods = [] } = fields;
  return buildSigned(fields, () => ({ type: 'utility.MessageService', id, name, computeUnits, methods }));
}

/** Replaces the revenue shares of a servicer, which defaults to the signer. */
export function revenueShare(
  fields: Signed & { servicer?: Hex; shares: readonly { address: Hex; basisPoints: number }[] },
): Message {
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageRevenueShare',
    servicer: address(fields.servicer ?? fields.signer),
    shares: fields.shares.map((share) => ({ address: address(share.address), basisPoints: share.basisPoints })),
  }));
}

/** Claims the relays of a session. A servicer's miner does this by itself. */
export function claim(fields: OnSession & { root: Hex }): Message {
  return build(fields, (address) => ({
    type: 'utility.MessageClaim',
    ...sessionFields(fields, address),
    root: toBytes('root', fields.root),
  }));
}

/** Proves the selected relay of a claim. */
export function proof(
  fields: OnSession & {
    record: Hex;
    path: { sideNodes: readonly Hex[]; bitMask: Hex; numSideNodes: number };
    vrfProof?: Hex;
  },
): Message {
  const { record, path, vrfProof } = fields;
  return build(fields, (address) => ({
    type: 'utility.MessageProof',
    ...sessionFields(fields, address),
    ...(vrfProof === undefined ? {} : { vrfProof: toBytes('vrfProof', vrfProof) }),
    record: toBytes('record', record),
    path: {
      sideNodes: path.sideNodes.map((node) => toBytes('sideNodes', node)),
      bitMask: toBytes('bitMask', path.bitMask),
      numSideNodes: path.numSideNodes,
    },
  }));
}

/** Reports what a fisherman measured of a servicer. A fisherman does this by itself. */
export function report(
  fields: OnReport & {
    samples: number;
    answered: number;
    correct: number;
    latencyP50Ms: number;
    latencyP90Ms: number;
    root: Hex;
  },
): Message {
  return build(fields, (address) => ({
    type: 'utility.MessageReport',
    ...sessionFields(fields, address),
    samples: fields.samples,
    answered: fields.answered,
    correct: fields.correct,
    latencyP50Ms: fields.latencyP50Ms,
    latencyP90Ms: fields.latencyP90Ms,
    fisherman: address(fields.fisherman),
    root: toBytes('root', fields.root),
  }));
}

/** Proves the selected sample of a report. */
export function reportProof(fields: OnReport & { record: Hex; path: readonly Hex[] }): Message {
  return build(fields, (address) => ({
    type: 'utility.MessageReportProof',
    ...sessionFields(fields, address),
    fisherman: address(fields.fisherman),
    record: toBytes('record', fields.record),
    path: fields.path.map((node) => toBytes('path', node)),
  }));
}

/** Sets a parameter. Its owner signs. Bech32 addresses in the value become hex. */
export function changeParameter(fields: Signed & { name: string; value: string }): Message {
  const { name, value } = fields;
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageChangeParameter',
    name,
    value: paramValue(name, value, address),
  }));
}

/** Gives every parameter to one owner, `acl_owner` included, which signs. From protocol version 5 on. */
export function setOwners(fields: Signed & { owner: Hex }): Message {
  return buildSigned(fields, (address) => ({ type: 'utility.MessageOwners', owner: address(fields.owner) }));
}

/** Schedules a protocol version for a future session start. Height 0 cancels the pending upgrade. */
export function upgrade(fields: Signed & { version: number; height: bigint }): Message {
  const { version, height } = fields;
  return buildSigned(fields, () => ({ type: 'utility.MessageUpgrade', version, height: big('height', height) }));
}

/** Turns a feature on or off at a future session start. Height 0 cancels the pending switch. */
export function feature(fields: Signed & { name: string; enabled: boolean; height: bigint }): Message {
  const { name, enabled, height } = fields;
  checkArgument(typeof enabled === 'boolean', 'enabled', 'true or false');
  return buildSigned(fields, () => ({ type: 'utility.MessageFeature', name, enabled, height: big('height', height) }));
}

/** Transfers funds of the DAO pool. */
export function daoSend(fields: Signed & { to: Hex; amount: bigint }): Message {
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageDaoTreasury',
    action: 'send',
    to: address(fields.to),
    amount: big('amount', fields.amount),
  }));
}

/** Burns funds of the DAO pool. */
export function daoBurn(fields: Signed & { amount: bigint }): Message {
  return buildSigned(fields, () => ({
    type: 'utility.MessageDaoTreasury',
    action: 'burn',
    to: new Uint8Array(),
    amount: big('amount', fields.amount),
  }));
}

/** Limits the net flow of a token through an IBC channel. It replaces both maximums. An absent one means no limit. */
export function setRateLimit(
  fields: OnToken & {
    maxInflow?: bigint | undefined;
    maxOutflow?: bigint | undefined;
    /** From a second to 366 days. */
    windowMs: number;
  },
): Message {
  const { maxInflow, maxOutflow, windowMs } = fields;
  checkArgument(Number.isSafeInteger(windowMs) && windowMs > 0, 'windowMs', 'a whole number above 0');
  return rateLimitOf(fields, {
    maxInflow: maxInflow === undefined ? null : big('maxInflow', maxInflow),
    maxOutflow: maxOutflow === undefined ? null : big('maxOutflow', maxOutflow),
    windowMs: BigInt(windowMs),
  });
}

/** Removes a rate limit, and forgets its flow. */
export function removeRateLimit(fields: OnToken): Message {
  return rateLimitOf(fields, { maxInflow: null, maxOutflow: null, windowMs: 0n });
}

/** Creates a group account. `salt` distinguishes groups with the same creator and policy. */
export function createGroup(fields: Signed & Policy & { salt?: number }): Message {
  return buildSigned(fields, (address) => ({
    type: 'utility.MessageGroupCreate',
    policy: policyOf(fields, address),
    salt: fields.salt ?? 0,
  }));
}

/** The hex address of the group that `createGroup` makes from these fields. */
export function groupAddress(fields: Signed & Policy & { salt?: number }): string {
  return toHex(recipientOf(createGroup(fields)));
}

/** Replaces a group's policy, and cancels its open proposals. Pass the result to `propose`. */
export function updateGroup(fields: Prefixed & Policy & { group: Hex }): Message {
  return build(fields, (address) => ({
    type: 'utility.MessageGroupUpdate',
    policy: policyOf(fields, address),
    signer: address(fields.group),
  }));
}

/** Proposes a message whose signer is a group, and approves it. `signer` is a member. */
export function propose(fields: Signed & { message: Message }): Message {
  const message = fields.message as ProposedMessage;
  return buildSigned(fields, () => ({ type: 'utility.MessageGroupPropose', message }));
}

/** Approves a result of `client.proposal`. Check its `message` first, because the approval signs it. */
export function approve(fields: OnProposal): Message {
  return build(fields, (address) => ({ type: 'utility.MessageGroupApprove', ...proposalFields(fields, address) }));
}

/** Withdraws an approval. If the proposer does, the proposal is cancelled. */
export function revoke(fields: OnProposal): Message {
  return build(fields, (address) => ({ type: 'utility.MessageGroupRevoke', ...proposalFields(fields, address) }));
}

/** Executes a proposal that has held the threshold for the group's delay. */
export function execute(fields: OnProposal): Message {
  return build(fields, (address) => ({ type: 'utility.MessageGroupExecute', ...proposalFields(fields, address) }));
}

function policyOf(
  { members, threshold, delayBlocks, votingBlocks = DEFAULT_VOTING_BLOCKS }: Policy,
  address: ReadAddress,
): GroupPolicy {
  return {
    members: members.map((member) => address(member)).sort(compareBytes),
    threshold,
    delayBlocks: big('delayBlocks', delayBlocks),
    votingBlocks: big('votingBlocks', votingBlocks),
  };
}

function proposalFields({ proposal: { id, message }, signer }: OnProposal, address: ReadAddress) {
  return { proposal: big('id', id), message: message as ProposedMessage, signer: address(signer) };
}

function stakeFields(
  { actorType, amount, chains = [], serviceUrl = '', geoZone = '', signer }: Stake,
  address: ReadAddress,
) {
  return {
    actorType: typeNumber(actorType),
    amount: big('amount', amount),
    signer: address(signer),
    chains: [...chains],
    serviceUrl,
    geoZone,
  };
}

function actorFields({ actorType, signer, address: actor = signer }: OnActor, address: ReadAddress) {
  return { actorType: typeNumber(actorType), address: address(actor), signer: address(signer) };
}

function gatewayFields({ gateway, signer, application = signer }: OnGateway, address: ReadAddress) {
  return { application: address(application), gateway: address(gateway), signer: address(signer) };
}

function sessionFields({ servicer, application, service, sessionHeight, signer }: OnSession, address: ReadAddress) {
  return {
    servicer: address(servicer),
    application: address(application),
    signer: address(signer),
    service,
    sessionHeight: big('sessionHeight', sessionHeight),
  };
}

function rateLimitOf(fields: OnToken, terms: Pick<MessageRateLimit, 'maxInflow' | 'maxOutflow' | 'windowMs'>): Message {
  return buildSigned(fields, () => ({
    type: 'utility.MessageRateLimit',
    channel: fields.channel,
    denom: denomOf(fields),
    ...terms,
  }));
}

function denomOf({ denom }: Pick<OnToken, 'denom'>): string {
  return normalizeDenom(String(denom ?? NATIVE_DENOM));
}

function paramValue(name: string, value: string, address: ReadAddress): string {
  if (typeof name !== 'string' || typeof value !== 'string' || !listsBech32(value)) return value;
  return normalizeParamValue(name, value, (one) => (one === '' ? one : toHex(address(one))));
}

function typeNumber(type: ActorType): number {
  const number = ACTOR_TYPE_NAMES.indexOf(type);
  checkArgument(number > 0, 'actorType', `one of ${ACTOR_TYPE_NAMES.slice(1).join(', ')}`);
  return number;
}
