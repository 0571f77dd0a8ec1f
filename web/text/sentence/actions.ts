import type { TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { formatBasisPoints, formatCount, formatNumber } from '../format.ts';
import { messageName } from '../message.ts';
import { address, joinPhrases, type Part, type Phrase, phrase, referendum, text, tokens } from './parts.ts';

/** What a message moved, or would move, where its fields do not say so. Amounts are in uPOKT. */
export interface Moved {
  /** What was withdrawn, undelegated, redelegated, added to a stake, deposited, burned, or paid by IBC packets. */
  readonly amount: string;
  /** Of a redelegation: the part that reaches the new validator. The rest unbonds. */
  readonly arrived?: string | undefined;
  /** Of IBC packets: the accounts that they paid. */
  readonly payees?: readonly string[] | undefined;
  /** Of an IBC transfer: the sender has the tokens back. */
  readonly isRefunded?: boolean | undefined;
}

/** A verb in its base form, and the words that follow it. */
export type Action = readonly [verb: string, rest: Phrase];

export interface Known {
  readonly moved?: Moved | undefined;
  /** The IDs in the receipt, such as `referendum-3`. */
  readonly created?: readonly string[] | undefined;
}

type Type = TypedMessageJson['type'];
type FieldsOf<T extends Type> = Extract<TypedMessageJson, { type: T }>['fields'];
type Describe<T extends Type> = (fields: FieldsOf<T>, known: Known) => Action;

/** These carry other messages, whose actions make up their sentences. */
type Carrier = `utility.Message${'Batch' | `Group${'Propose' | 'Approve' | 'Revoke' | 'Execute'}`}`;
export type PlainMessage = Exclude<TypedMessageJson, { type: Carrier }>;

/** A batch has up to 64 messages. A sentence counts those beyond this many. */
const MAX_ACTIONS = 3;

/** This does not compile if a message type has no action. */
const ACTIONS: { readonly [T in PlainMessage['type']]: Describe<T> } = {
  'utility.MessageSend': (fields) => ['pay', phrase`${tokens(fields)} to ${address(fields.to_addr)}`],
  'utility.MessageVoucherSend': ({ voucher, to_addr }) => ['pay', phrase`${tokens(voucher)} to ${address(to_addr)}`],

  'utility.MessageStakeDelegate': (fields) => ['delegate', phrase`${tokens(fields)} to ${address(fields.validator)}`],
  'utility.MessageStakeUndelegate': (fields, { moved }) => [
    'undelegate',
    phrase`${leaving(fields, moved)} from ${address(fields.validator)}`,
  ],
  'utility.MessageStakeRedelegate': (fields, { moved }) => {
    const path = phrase`from ${address(fields.validator)} to ${address(fields.destination)}`;
    if (moved?.arrived === undefined) return ['redelegate', phrase`${leaving(fields, moved)} ${path}`];
    const rest = tokens({ amount: String(BigInt(moved.amount) - BigInt(moved.arrived)) });
    return ['redelegate', phrase`${tokens({ amount: moved.arrived })} ${path}, leaving ${rest} to unbond`];
  },
  'utility.MessageStakeWithdraw': ({ validator, delegator, signer }, { moved }) => [
    'withdraw',
    phrase`${moved ? tokens(moved) : 'the unbonded tokens'} from ${address(validator)}${onBehalf(delegator, signer)}`,
  ],
  'utility.MessageValidatorProfile': ({ validator, name, commission, signer }) => [
    'publish',
    phrase`the validator profile “${text(name)}”${onBehalf(validator, signer)}, asking a commission of ${formatBasisPoints(commission)}`,
  ],

  'utility.MessageStake': (fields) => ['stake', phrase`${tokens(fields)} for a new ${fields.actor_type}`],
  'utility.MessageEditStake': (fields, { moved }) =>
    moved === undefined
      ? ['edit', phrase`${actor(fields)}, with a stake of ${tokens(fields)}`]
      : ['raise', phrase`the stake of ${actor(fields)} by ${tokens(moved)} to ${tokens(fields)}`],
  'utility.MessageUnstake': (fields) => ['unstake', actor(fields)],
  'utility.MessagePause': (fields) => ['pause', actor(fields)],
  'utility.MessageUnpause': (fields) => ['unpause', actor(fields)],

  'utility.MessageReferendumSubmit': ({ title }, { moved, created }) => {
    const id = createdId(created, 'referendum');
    const deposit = moved && phrase`, with a deposit of ${tokens(moved)}`;
    return ['open', phrase`${id === undefined ? 'a referendum' : referendum(id)}, “${text(title)}”${deposit}`];
  },
  'utility.MessageReferendumVote': ({ id, option, validator }) => {
    const subject = phrase`on ${referendum(id)}${!!validator && phrase` as ${address(validator)}`}`;
    return option === 'abstain' ? ['abstain', subject] : ['vote', phrase`${option} ${subject}`];
  },
  'utility.MessageReferendumExecute': ({ id, messages }) => {
    const actions = messages.map((one) => actionOf(unnest(one) as PlainMessage, {}));
    return ['execute', phrase`${referendum(id)}${actions.length > 0 && phrase` to ${inBaseForm(abridge(actions))}`}`];
  },

  'utility.MessageChangeParameter': ({ parameter_name: name, parameter_value: value }) => [
    'set',
    phrase`${text(name)} to ${{ kind: 'parameter', name, value }}`,
  ],
  'utility.MessageOwners': ({ owner }) => ['make', phrase`${address(owner)} the owner of all parameters`],
  'utility.MessageUpgrade': ({ version, height }) =>
    height === 0
      ? ['cancel', ['the pending upgrade']]
      : ['schedule', phrase`protocol version ${String(version)} for block ${formatNumber(height)}`],
  'utility.MessageFeature': ({ feature, enabled, height }) =>
    height === 0
      ? ['cancel', phrase`the pending switch of the feature ${text(feature)}`]
      : ['switch', phrase`the feature ${text(feature)} ${enabled ? 'on' : 'off'} from block ${formatNumber(height)}`],
  'utility.MessageDaoTreasury': (fields) =>
    fields.action === 'burn'
      ? ['burn', phrase`${tokens(fields)} of the treasury`]
      : ['pay', phrase`${tokens(fields)} from the treasury to ${address(fields.to_addr)}`],

  'utility.MessageGroupCreate': (fields) => ['create', phrase`${address(fields.group)}, ${policy(fields)}`],
  'utility.MessageGroupUpdate': (fields) => ['adopt', phrase`new rules, ${policy(fields)}`],

  'utility.MessageTransfer': (fields, { moved }) => [
    'send',
    phrase`${tokens(fields)} through ${text(fields.channel)} to ${text(fields.receiver)} on another chain${!!moved?.isRefunded && ' (later refunded)'}`,
  ],
  'utility.MessageIbc': ({ messages }, { moved }) => {
    const count = formatCount(messages.length, 'IBC message');
    if (moved?.payees) return ['relay', phrase`${count}, paying ${tokens(moved)} to ${accounts(moved.payees)}`];
    // This tells what the packet asked for. Its state stands beside the sentence.
    const asked = messages.flatMap(
      ({ type_url, packet }) => (type_url.endsWith('RecvPacket') && packet?.transfer) || [],
    );
    if (asked.length !== 1) return ['relay', [count]];
    const { amount, path, receiver } = asked[0]!;
    const packet = phrase`a packet for ${formatNumber(BigInt(amount))} ${text(path)} to ${text(receiver)}`;
    return ['relay', phrase`${count}, with ${packet}`];
  },
  'utility.MessageRateLimit': ({ channel, denom, window_ms }) => [
    window_ms === 0 ? 'remove' : 'set',
    phrase`the rate limit of ${denom === 'upokt' ? "this chain's token" : text(denom)} on ${text(channel)}`,
  ],

  'utility.MessageDelegate': (fields) => ['allow', gatewayRight(fields)],
  'utility.MessageUndelegate': (fields) => ['cease', phrase`to allow ${gatewayRight(fields)}`],
  'utility.MessageService': ({ id, name }) => ['publish', phrase`the service ${text(id)}, “${text(name)}”`],
  'utility.MessageRevenueShare': ({ servicer, revenue_shares: shares }) =>
    shares.length === 0
      ? ['remove', phrase`the revenue shares of ${address(servicer)}`]
      : ['share', phrase`the revenue of ${address(servicer)} with ${accounts(shares.map((one) => one.address))}`],
  'utility.MessageClaim': (fields) => ['claim', phrase`the relays of ${session(fields)}`],
  'utility.MessageProof': (fields) => ['prove', phrase`the relays of ${session(fields)}`],
  'utility.MessageReport': (fields) => ['report', phrase`on ${address(fields.servicer)} in ${session(fields)}`],
  'utility.MessageReportProof': (fields) => [
    'prove',
    phrase`the report on ${address(fields.servicer)} in ${session(fields)}`,
  ],

  'utility.MessageDoubleSign': (fields, known) => offence('two conflicting messages', fields, known),
  'utility.MessageFalseCheckpoint': (fields, known) => offence('a false checkpoint', fields, known),
};

/** A tab can outlive an upgrade of its node, and then meets types that it does not know. */
export function actionOf({ type, fields }: PlainMessage, known: Known): Action {
  const describe = ACTIONS[type] as Describe<Type> | undefined;
  return describe?.(fields, known) ?? ['send', phrase`a message of the type “${text(messageName(type))}”`];
}

export function abridge(actions: Action[]): Action[] {
  if (actions.length <= MAX_ACTIONS) return actions;
  const more = formatCount(actions.length - MAX_ACTIONS + 1, 'more step');
  return [...actions.slice(0, MAX_ACTIONS - 1), ['perform', [more]]];
}

export function inBaseForm(actions: readonly Action[]): Phrase {
  return joinPhrases(actions.map(([verb, rest]) => phrase`${verb} ${rest}`));
}

export function unnest({ message_type, message }: { message_type: string; message: object }): TypedMessageJson {
  return { type: message_type, fields: message } as TypedMessageJson;
}

/** The number in a receipt's ID, such as 3 in `proposal-3`. */
export function createdId(created: Known['created'], kind: string): string | undefined {
  return created?.find((id) => id.startsWith(`${kind}-`))?.slice(kind.length + 1);
}

/** One account, or their number. */
export function accounts(addresses: readonly string[]): Part {
  const { size } = new Set(addresses);
  return size === 1 ? address(addresses[0]!) : formatCount(size, 'account');
}

function leaving({ amount }: { amount?: string | undefined }, moved: Moved | undefined): Part | Phrase {
  if (amount !== undefined) return tokens({ amount });
  return moved === undefined ? 'everything' : phrase`all ${tokens(moved)}`;
}

function onBehalf(owner: string, signer: string): Phrase {
  return owner === signer ? [] : phrase` for ${address(owner)}`;
}

function actor(fields: FieldsOf<'utility.MessageUnstake'>): Phrase {
  return phrase`the ${fields.actor_type}${fields.address !== fields.signer && phrase` ${address(fields.address)}`}`;
}

function policy({ threshold, members }: { threshold: number; members: readonly string[] }): string {
  return `requiring ${formatNumber(threshold)} of ${formatCount(members.length, 'member')} to approve`;
}

function gatewayRight({ gateway, application, signer }: FieldsOf<'utility.MessageDelegate'>): Phrase {
  return phrase`the gateway ${address(gateway)} to sign relays${onBehalf(application, signer)}`;
}

function session({ service, session_height }: { service: string; session_height: number | bigint }): Phrase {
  return phrase`the ${text(service)} session from block ${formatNumber(session_height)}`;
}

/** Evidence has no signer, so its subject is the offender. */
function offence(what: string, { height }: { height: number | bigint }, { moved }: Known): Action {
  const loss = moved && phrase`, at a loss of ${tokens(moved)} of stake`;
  return ['sign', phrase`${what} for block ${formatNumber(height)}${loss}`];
}
