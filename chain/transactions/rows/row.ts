import type { DescMessage, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { MAX_AMOUNT, parseAmount } from '../../encoding/amounts.ts';
import { check, decodeCanonical, encodeCanonical, type Format } from '../../encoding/canonical.ts';
import { MAX_TRANSACTION_BYTES } from '../../encoding/sizes.ts';
import { SERVICE_ID } from '../../encoding/text.ts';
import type { ClaimId } from '../../state/relays/claim.ts';
import type {
  AnyMessage,
  Growth,
  MessageKind,
  MessageRow,
  MessageTraits,
  PowerChange,
  Reads,
  Requirement,
} from './traits.ts';

/** Heights are JSON numbers in the API. */
export const MAX_HEIGHT = BigInt(Number.MAX_SAFE_INTEGER);
/** So are the IDs of proposals and referenda. */
export const MAX_ID = BigInt(Number.MAX_SAFE_INTEGER);

/** The weight of a message that loads a delegator, whose record can have 16 positions of 8 entries each. */
export const DELEGATOR_WEIGHT = 32;

/** The state counts about this much for a message that is stored as one record. */
export const RECORD_GROWTH: Growth = { perByte: 8 };

/** The types that are valid from block 1 of every chain. One more would fork from the nodes that do not know it. */
type OriginalType = `utility.Message${'Send' | 'Stake' | 'EditStake' | 'Unstake' | 'Pause' | 'Unpause' | 'DoubleSign'}`;

type Definition<M extends AnyMessage, D extends DescMessage, J> = MessageTraits<M, J> & {
  requires: M['type'] extends OriginalType ? 'nothing' : Exclude<Requirement, 'nothing'>;
  limits?: Pick<Format<D>, 'maxBytes' | 'mustBeSparse'>;
  wire(message: M): MessageInitShape<D>;
  read(wire: MessageShape<D>): Fields<M>;
  check(message: M): void;
};

/** The function that defines the rows of a family of messages. A row's type selects its interface from `Family`. */
export function rowsOf<Family extends AnyMessage>() {
  type MessageOf<T> = Extract<Family, { type: T }>;
  return <T extends Family['type'], K extends MessageKind, D extends DescMessage, J>(
    type: T,
    schema: D,
    definition: Definition<MessageOf<NoInfer<T>>, D, J> & { kind: K },
  ): MessageRow<MessageOf<T>, J, K> => {
    const { limits, wire, read, ...traits } = definition;
    const format = { schema, name: type, prefix: 'TX' as const, maxBytes: MAX_TRANSACTION_BYTES, ...limits };
    return {
      ...traits,
      type: type as MessageOf<T>['type'],
      encode: (message) => encodeCanonical(schema, wire(message)),
      // Copying it into a new object with the type would double the time to decode a transfer.
      decode(bytes) {
        const message: { type?: string } = read(decodeCanonical(format, bytes, true));
        message.type = type;
        return message as MessageOf<T>;
      },
    };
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

export function keepsPowers(): PowerChange[] {
  return [];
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
