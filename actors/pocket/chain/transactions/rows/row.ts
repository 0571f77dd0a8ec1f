import type { DescMessage, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { CodedError, hasCode } from '../../../../../runtime/errors.ts';
import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { MAX_AMOUNT, parseAmount } from '../../encoding/amounts.ts';
import { check, decodeCanonical, encodeCanonical, type Format } from '../../encoding/canonical.ts';
import { MAX_TRANSACTION_BYTES } from '../../encoding/sizes.ts';
import { SERVICE_ID } from '../../encoding/text.ts';
import type { ProtocolRule } from '../../governance/versions.ts';
import type { ClaimId } from '../../state/relays/claim.ts';
import type { ReportId } from '../../state/relays/report.ts';
import type { Message, MessageKind, MessagesByKind } from '../messages.ts';

/** Heights are JSON numbers in the API. */
export const MAX_HEIGHT = BigInt(Number.MAX_SAFE_INTEGER);
/** So are the IDs of proposals and referenda. */
export const MAX_ID = BigInt(Number.MAX_SAFE_INTEGER);

/** The weight of a message that loads a delegator, whose record can have 16 positions of 8 entries each. */
export const DELEGATOR_WEIGHT = 32;

/** The rule of a protocol version. `what` names the message or field in the error. */
export interface RuleRequirement {
  readonly rule: ProtocolRule;
  readonly what: string;
}

/** The types that are valid from block 1 of every chain. One more would fork from the nodes that do not know it. */
type OriginalType = `utility.Message${'Send' | 'Stake' | 'EditStake' | 'Unstake' | 'Pause' | 'Unpause' | 'DoubleSign'}`;

/** What a network must have for a message type to be valid. */
export type Requirement = RuleRequirement | 'relays' | 'ibc' | 'nothing';

/** A staked actor that a message refers to. */
interface ActorRef {
  readonly type: number;
  readonly address: Uint8Array;
}

/**
 * The state that is loaded for a message before its block runs. The signer's account, the pools, the parameters and the
 * validators always are. IBC's keys depend on the state, so the ledger follows them itself.
 */
export interface Reads {
  accounts: Uint8Array[];
  actors: ActorRef[];
  services: string[];
  claims: ClaimId[];
  reports: ReportId[];
  groups: Uint8Array[];
  /** As `proposalKey` gives them. */
  proposals: Uint8Array[];
  /** By validator, each with its profile. */
  bonds: Uint8Array[];
  /** Each with the bonds of its positions. */
  delegators: Uint8Array[];
  /** As `referendumKey` gives them. */
  referenda: Uint8Array[];
}

type KindOf<T> = { [K in MessageKind]: T extends MessagesByKind[K]['type'] ? K : never }[MessageKind];

/** What the ledger and the API need to know about a message type, apart from its effect. */
export interface MessageTraits<M, J> {
  readonly kind: MessageKind;
  readonly requires: Requirement;
  /** The rules that its optional fields need, for those that are set and came after the type. */
  fieldsRequire?(message: M): RuleRequirement[];
  /** The address that signs and pays. Null for evidence. */
  signer(message: M): Uint8Array | null;
  reads(message: M): Partial<Reads>;
  /** The parameter that holds its fee. Null if it is free. */
  fee(message: M): string | null;
  /**
   * Its work on its worst state, in transfers, without the messages that it carries. It is the policy of mempools and
   * proposers, and never decides validity. `bench state --only messages` compares it with the CPU time.
   */
  weight(message: M): number;
  /** The amount in its event, in uPOKT unless it moves a voucher. */
  amount?(message: M): bigint;
  /** The uPOKT that it takes from its signer, as far as its bytes tell. The mempool reserves them. */
  spends?(message: M): bigint;
  /** The messages inside it. */
  carries?(message: M): readonly Message[];
  /** True if it may execute those. */
  readonly runsCarried?: boolean;
  /** True if a group can propose it in a full state. It must be small, and add nothing to the state itself. */
  readonly isVoteOrExit?: boolean;
  /** The addresses that it pays, now or later. None may be a pool. */
  payees?(message: M): Uint8Array[];
  /** The second address that its transaction is indexed by, beside the signer. */
  recipient?(message: M): Uint8Array;
  /** Its form in the API: V1's field names, or our own for a type that V1 lacks. */
  json(message: M): J;
}

/** One message type in the table of `message-codecs.ts`. */
export interface MessageRow<M extends Message, J> extends MessageTraits<M, J> {
  readonly type: M['type'];
  encode(message: M): Uint8Array;
  decode(bytes: Uint8Array): M;
  check(message: M): void;
}

type MessageOf<T> = Extract<Message, { type: T }>;

export function row<T extends Message['type'], D extends DescMessage, J>(
  type: T,
  schema: D,
  definition: MessageTraits<MessageOf<T>, J> & {
    kind: KindOf<NoInfer<T>>;
    requires: NoInfer<T> extends OriginalType ? 'nothing' : Exclude<Requirement, 'nothing'>;
    limits?: Pick<Format<D>, 'maxBytes' | 'mustBeSparse'>;
    wire(message: MessageOf<T>): MessageInitShape<D>;
    read(wire: MessageShape<D>): Omit<MessageOf<T>, 'type'>;
    check(message: MessageOf<T>): void;
  },
): MessageRow<MessageOf<T>, J> {
  const { limits, wire, read, ...traits } = definition;
  const format = { schema, name: type, prefix: 'TX' as const, maxBytes: MAX_TRANSACTION_BYTES, ...limits };
  return {
    ...traits,
    type: type as MessageOf<T>['type'],
    encode: (message) => encodeCanonical(schema, wire(message)),
    decode(bytes) {
      const message = read(decodeCanonical(format, bytes, true)) as MessageOf<T>;
      // Copying it into a new object with the type would double the time to decode a transfer.
      message.type = type;
      return message;
    },
  };
}

export type Fields<M> = Omit<M, 'type'>;

/** For a message with the same fields on the wire and in the code: one function copies them in both directions. */
export function sameFields<M, W>(copy: (message: M) => W) {
  return { wire: copy, read: copy };
}

export function bySigner({ signer }: { signer: Uint8Array }): Uint8Array {
  return signer;
}

export function readsNothing(): Partial<Reads> {
  return {};
}

export function upokt(amount: bigint): { amount: string; denom: 'upokt' } {
  return { amount: amount.toString(), denom: 'upokt' };
}

export function checkOnClaim({ servicer, application, service, signer }: ClaimId & { signer: Uint8Array }): void {
  checkAddress('servicer', servicer);
  checkAddress('application', application);
  checkAddress('signer', signer);
  checkChain(service);
}

export function checkChain(id: string): void {
  check(SERVICE_ID.test(id), 'TX_CHAINS_INVALID', 'a relay chain ID must be four letters or digits');
}

export function checkAddress(field: string, address: Uint8Array): void {
  check(address.length > 0, 'TX_ADDRESS_EMPTY', `the ${field} address is missing`, { field });
  check(address.length === ADDRESS_BYTES, 'TX_ADDRESS_LENGTH', `the ${field} address must be ${ADDRESS_BYTES} bytes`, {
    field,
    bytes: address.length,
  });
}

export function checkAmount(amount: bigint): void {
  if (amount <= 0n || amount > MAX_AMOUNT) throw invalidAmount(String(amount));
}

export function readAmount(text: string): bigint {
  try {
    return parseAmount(text);
  } catch (error) {
    if (!hasCode(error, 'AMOUNT_INVALID')) throw error;
    throw invalidAmount(text.slice(0, 80));
  }
}

function invalidAmount(value: string): CodedError {
  const problem =
    value === '0'
      ? 'zero'
      : /^-[0-9]+$/.test(value)
        ? 'negative'
        : /^[1-9][0-9]*$/.test(value)
          ? 'too large'
          : 'not a plain base-10 number';
  return new CodedError('TX_AMOUNT_INVALID', `the amount is ${problem}: it must be from 1 to ${MAX_AMOUNT} uPOKT`, {
    value,
    problem,
  });
}
