import { CodedError } from '#runtime/errors.ts';
import { equalBytes, toHex } from '../encoding/hex.ts';
import type { Message, MessagesByKind } from './messages.ts';
import { EVIDENCE_ROWS } from './rows/evidence.ts';
import { GROUP_ROWS, PROPOSABLE_ROWS } from './rows/groups.ts';
import { CLAIM_ROWS } from './rows/relays.ts';
import { REPORT_ROWS } from './rows/services.ts';
import type { Growth, MessageKind, MessageRow, PowerChange, Reads, Requirement } from './rows/traits.ts';

type RowOfKind = { [K in MessageKind]: { kind: K; type: MessagesByKind[K]['type'] } }[MessageKind];

/** The table of message types. A new type needs a row here, and a handler in the ledger. */
const ROWS = [...PROPOSABLE_ROWS, ...CLAIM_ROWS, ...REPORT_ROWS, ...EVIDENCE_ROWS, ...GROUP_ROWS] satisfies RowOfKind[];

type Row = (typeof ROWS)[number];

/** A message as the API shows it. */
export type MessageJson = ReturnType<Row['json']>;

/** The same beside its `message_type`, so that a test of the type tells the fields. */
export type TypedMessageJson = {
  [R in Row as R['type']]: { type: R['type']; fields: ReturnType<R['json']> };
}[Row['type']];

const ROWS_BY_TYPE: ReadonlyMap<Row['type'], Row> = new Map(ROWS.map((row) => [row.type, row]));

/** @param hasTraits selects some of them */
export function messageTypes(hasTraits: (row: Row) => boolean = () => true): Message['type'][] {
  return ROWS.filter(hasTraits).map(({ type }) => type);
}

/** Canonical bytes of a message, without its type. */
export function encodeMessage(message: Message): Uint8Array {
  return rowOf(message).encode(message);
}

/** Decodes a message into views of `bytes`. Call checkMessage on the result. @throws TX_* */
export function decodeMessage(type: string, bytes: Uint8Array): Message {
  const row = ROWS_BY_TYPE.get(type as Row['type']);
  if (row !== undefined) return row.decode(bytes);
  throw new CodedError('TX_UNKNOWN_MESSAGE', 'unknown message type', { type: type.slice(0, 128) });
}

/** The stateless checks of a message. @throws TX_* */
export function checkMessage(message: Message): void {
  rowOf(message).check(message);
}

export function kindOf(message: Message): MessageKind {
  return rowOf(message).kind;
}

/** The 20-byte address that signs and pays. Null for evidence. */
export function signerOf(message: Message): Uint8Array | null {
  return rowOf(message).signer(message);
}

/** What the network must have for the message's fields and its type to be valid. */
export function requirementsOf(message: Message): Requirement[] {
  const row = rowOf(message);
  return [...(row.fieldsRequire?.(message) ?? []), row.requires];
}

/** The name of the parameter that holds the message's fee. Null if it is free. */
export function feeParam(message: Message): string | null {
  return rowOf(message).fee(message);
}

/** The work of a message, in transfers. A message that it carries but cannot run is only decoded, and counts as one. */
export function messageWeight(message: Message): number {
  const row = rowOf(message);
  return carriedBy(message).reduce((sum, one) => sum + (row.runsCarried ? messageWeight(one) : 1), row.weight(message));
}

/** The state that must be loaded for a message, and for a proposed one that it may execute. */
export function readsOf(message: Message): Partial<Reads> {
  return rowOf(message).reads(message);
}

/** The addresses that a message pays, now or later. */
export function payeesOf(message: Message): Uint8Array[] {
  return rowOf(message).payees?.(message) ?? [];
}

/** The second address that a transaction is indexed by: the recipient, the offender or the group. May be empty. */
export function recipientOf(message: Message): Uint8Array {
  return rowOf(message).recipient?.(message) ?? new Uint8Array();
}

/** The recipient, if the message is a payment to it. */
export function paidRecipientOf(message: Message): Uint8Array | null {
  const recipient = recipientOf(message);
  return payeesOf(message).some((payee) => equalBytes(payee, recipient)) ? recipient : null;
}

/** The recipients of the payments that a message and those that it runs make, each once. */
export function paidRecipientsOf(message: Message): Uint8Array[] {
  const paid = messagesRunBy(message)
    .map(paidRecipientOf)
    .filter((address) => address !== null);
  return [...new Map(paid.map((address) => [toHex(address), address])).values()];
}

/** The messages directly inside a proposal, a referendum or a batch. */
export function carriedBy(message: Message): readonly Message[] {
  return (rowOf(message).carries?.(message) ?? []) as readonly Message[];
}

/** The message, and those inside it that it may execute, at any depth. A rule for a type must look at all of them. */
export function messagesRunBy(message: Message): Message[] {
  return rowOf(message).runsCarried ? [message, ...carriedBy(message).flatMap(messagesRunBy)] : [message];
}

/** The uPOKT that a message takes from its signer beside the fee, as far as its bytes tell. */
export function spentBy(message: Message): bigint {
  return rowOf(message).spends?.(message) ?? 0n;
}

/** What the message itself does to the voting powers, apart from the messages inside it. */
export function powerChangesOf(message: Message): PowerChange[] {
  return rowOf(message).powerChanges(message);
}

export function growthOf(message: Message): Growth {
  return rowOf(message).growth;
}

export function canFreeState(message: Message): boolean {
  return rowOf(message).canFreeState;
}

/** True for a message with which a delegator votes or leaves. */
export function isVoteOrExit(message: Message): boolean {
  return rowOf(message).isVoteOrExit ?? false;
}

/** In uPOKT, unless the message moves a voucher. */
export function amountOf(message: Message): bigint | null {
  return rowOf(message).amount?.(message) ?? null;
}

export function messageJson(message: Message): MessageJson {
  return rowOf(message).json(message);
}

/** A filter for an unknown type would silently match nothing. The package is optional. @throws INVALID_REQUEST */
export function checkTypeFilter(name: string | undefined): void {
  if (name === undefined || ROWS.some(({ type }) => type === name || type.endsWith(`.${name}`))) return;
  throw new CodedError('INVALID_REQUEST', 'type: must be the name of a message, such as MessageSend');
}

/** This does not compile if a message type has no row. */
function rowOf(message: Message): MessageRow<Message, MessageJson> {
  return ROWS_BY_TYPE.get(message.type) as MessageRow<Message, MessageJson>;
}
