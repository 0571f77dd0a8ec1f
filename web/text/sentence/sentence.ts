import type { TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import {
  type Action,
  abridge,
  accounts,
  actionOf,
  createdId,
  inBaseForm,
  type Moved,
  type PlainMessage,
  unnest,
} from './actions.ts';
import { address, type Phrase, phrase, tokens } from './parts.ts';

export type { Moved };

/** What is known of a message beside its fields. */
export interface Outcome {
  /** `planned` is for a message that is not sent yet. */
  readonly tense: 'done' | 'failed' | 'planned';
  /** One item for each of `plainMessagesOf`. Without it, a sentence names no amount that the fields lack. */
  readonly moved?: readonly (Moved | undefined)[] | undefined;
  /** The IDs in the receipt or the dry run, such as `execution-3`. */
  readonly created?: readonly string[] | undefined;
  /** The uPOKT that a failed transaction cost. */
  readonly fee?: string | undefined;
}

/** Other verbs take -ed. */
const PAST: Readonly<Record<string, string>> = {
  cancel: 'cancelled',
  make: 'made',
  pay: 'paid',
  send: 'sent',
  set: 'set',
  withdraw: 'withdrew',
};

/** One sentence that says who did what. No word depends on the subject, so "You" can stand for an address. */
export function sentenceOf(message: TypedMessageJson, outcome: Outcome): Phrase {
  const { tense, fee = '0' } = outcome;
  const [subject, actions] = clauseOf(message, outcome);
  if (tense === 'done') return phrase`${address(subject)} ${inPast(actions)}.`;
  if (tense === 'planned') return phrase`${address(subject)} will ${inBaseForm(actions)}.`;
  const cost = fee !== '0' && phrase`, and paid only the fee of ${tokens({ amount: fee })}`;
  return phrase`${address(subject)} failed to ${inBaseForm(actions)}${cost}.`;
}

/** The message itself, or those that a batch or a group's proposal carries. */
export function plainMessagesOf(message: TypedMessageJson): PlainMessage[] {
  if (message.type === 'utility.MessageBatch') return message.fields.messages.map(unnest).flatMap(plainMessagesOf);
  return isMemberMessage(message) ? plainMessagesOf(unnest(message.fields)) : [message];
}

/** False if a member's message only stored or revoked an approval. */
export function runsMessages(message: TypedMessageJson, created: Outcome['created']): boolean {
  return !isMemberMessage(message) || createdId(created, 'execution') !== undefined;
}

type MemberMessage = Extract<TypedMessageJson, { fields: { message_type: string } }>;

function isMemberMessage(message: TypedMessageJson): message is MemberMessage {
  return /^utility\.MessageGroup(Propose|Approve|Revoke|Execute)$/.test(message.type);
}

function clauseOf(message: TypedMessageJson, outcome: Outcome): [subject: string, actions: Action[]] {
  if (isMemberMessage(message)) return memberClause(message, outcome);
  const { signer, from_addr, address: offender } = message.fields as Partial<Record<string, string>>;
  return [signer ?? from_addr ?? offender ?? '', actionsOf(message, outcome)];
}

function memberClause(message: MemberMessage, outcome: Outcome): [string, Action[]] {
  const { type, fields } = message;
  const id = type === 'utility.MessageGroupPropose' ? createdId(outcome.created, 'proposal') : fields.proposal;
  const proposal = id === undefined ? 'a proposal' : `proposal ${id}`;
  const actions = actionsOf(message, outcome);
  if (runsMessages(message, outcome.created)) {
    const [verb, rest] = actions.pop()!;
    return [fields.group, [...actions, [verb, phrase`${rest}, when ${address(fields.signer)} executed ${proposal}`]]];
  }
  const subject = phrase`${proposal} for ${address(fields.group)} to ${inBaseForm(actions)}`;
  const own = {
    'utility.MessageGroupPropose': ['make', subject],
    'utility.MessageGroupApprove': ['approve', subject],
    'utility.MessageGroupRevoke': ['revoke', phrase`an approval of ${subject}`],
    'utility.MessageGroupExecute': ['execute', subject],
  } as const;
  return [fields.signer, [own[type]]];
}

/** The transfers of a batch are one action, in the place of the first. */
function actionsOf(message: TypedMessageJson, { moved, created }: Outcome): Action[] {
  const messages = plainMessagesOf(message);
  const sends = messages.filter((one) => one.type === 'utility.MessageSend');
  const actions = messages.flatMap((one, index): Action[] => {
    if (one.type !== 'utility.MessageSend' || sends.length === 1)
      return [actionOf(one, { moved: moved?.[index], created })];
    if (one !== sends[0]) return [];
    const amount = String(sends.reduce((sum, { fields }) => sum + BigInt(fields.amount), 0n));
    return [['pay', phrase`${tokens({ amount })} to ${accounts(sends.map(({ fields }) => fields.to_addr))}`]];
  });
  return abridge(actions);
}

function inPast(actions: readonly Action[]): Phrase {
  return inBaseForm(actions.map(([verb, rest]) => [PAST[verb] ?? verb.replace(/e?$/, 'ed'), rest]));
}
