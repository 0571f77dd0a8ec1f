import type { DescMessage, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { CodedError, hasCode } from '../../../../runtime/errors.ts';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import { MAX_AMOUNT, parseAmount } from '../encoding/amounts.ts';
import { decodeCanonical, encodeCanonical, type Format } from '../encoding/canonical.ts';
import { MAX_TRANSACTION_BYTES } from '../encoding/sizes.ts';
import type { ChainErrorCode } from '../errors.ts';
import type { ClaimId } from '../state/claim.ts';
import { SERVICE_ID } from '../state/service.ts';
import type { Message } from './messages.ts';

/** Encodes, decodes and checks one message type. */
export interface Codec<M> {
  encode(message: M): Uint8Array;
  decode(bytes: Uint8Array): M;
  check(message: M): void;
}

export function codec<M extends Message, D extends DescMessage>(
  type: M['type'],
  schema: D,
  rest: {
    limits?: Pick<Format<D>, 'maxBytes' | 'mustBeSparse'>;
    wire(message: M): MessageInitShape<D>;
    read(wire: MessageShape<D>): Omit<M, 'type'>;
    check(message: M): void;
  },
): Codec<M> {
  const format = { schema, name: type, prefix: 'TX' as const, maxBytes: MAX_TRANSACTION_BYTES, ...rest.limits };
  return {
    encode: (message) => encodeCanonical(schema, rest.wire(message)),
    decode(bytes) {
      const message = rest.read(decodeCanonical(format, bytes, true)) as M;
      // Copying it into a new object with the type would double the time to decode a transfer.
      message.type = type;
      return message;
    },
    check: rest.check,
  };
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

export function check(
  ok: boolean,
  code: ChainErrorCode,
  message: string,
  data: Record<string, unknown> = {},
): asserts ok {
  if (!ok) throw new CodedError(code, message, data);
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
