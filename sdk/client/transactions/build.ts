import { HEX_ADDRESS, looksLikeBech32, normalizeAddress } from '#chain/encoding/address-text.ts';
import { fromHex, normalizeHex } from '#chain/encoding/hex.ts';
import { carriedBy, checkMessage, decodeMessage, encodeMessage, payeesOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { checkPayee } from '#chain/transactions/payees.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { addressToHex } from '../address.ts';
import type { Hex } from '../arguments.ts';

export interface Prefixed {
  /** The prefix that Bech32 addresses must have, as `client.addressPrefix()` returns it. Default: `poto`. */
  readonly addressPrefix?: string | undefined;
}

export interface Signed extends Prefixed {
  /** The address that signs the transaction and pays its fee. */
  readonly signer: Hex;
}

type WithoutSigner<M> = M extends { readonly signer: Uint8Array } ? Omit<M, 'signer'> : never;

/** @throws ADDRESS_INVALID */
export type ReadAddress = (address: Hex) => Uint8Array;

/** A message holds only bytes, and its builder knows no node. These are the texts of its addresses. */
const addressTexts = new WeakMap<Message, readonly string[]>();

/** Makes a message from a builder's fields, and returns it as a node will decode it. */
export function build(fields: Prefixed, make: (address: ReadAddress) => Message): Message {
  const texts: string[] = [];
  const made = make((address) => {
    if (typeof address === 'string') texts.push(address);
    return fromHex(addressToHex(address, fields.addressPrefix));
  });
  const message = checked(made);
  for (const payee of payeesOf(message)) checkPayee(payee);
  addressTexts.set(message, [...texts, ...hexTextsOf(made), ...carriedBy(made).flatMap(addressTextsOf)]);
  return message;
}

/** The addresses of a message as its builder got them. A copy of the message has only those of its inner messages. */
export function addressTextsOf(message: Message): readonly string[] {
  return addressTexts.get(message) ?? carriedBy(message).flatMap(addressTextsOf);
}

/** These two fields are text, which can be an address in hex. */
function hexTextsOf(message: Message): string[] {
  const isParam = message.type === 'utility.MessageChangeParameter';
  const text = isParam ? message.value : message.type === 'utility.MessageTransfer' ? message.receiver : '';
  return HEX_ADDRESS.test(normalizeHex(text)) ? [text] : [];
}

/** Like `build`, and adds the field `signer`. */
export function buildSigned(fields: Signed, make: (address: ReadAddress) => WithoutSigner<Message>): Message {
  return build(fields, (address) => ({ ...make(address), signer: address(fields.signer) }));
}

/** Refuses a message that was built from addresses of another network than the node's. @throws ADDRESS_INVALID */
export async function checkPrefixes(message: Message, fetchPrefix: () => Promise<string>): Promise<void> {
  for (const address of addressTextsOf(message).filter(looksLikeBech32)) normalizeAddress(address, await fetchPrefix());
}

function checked(message: Message): Message {
  try {
    checkMessage(message);
    const decoded = decodeMessage(message.type, Uint8Array.from(encodeMessage(message)));
    checkMessage(decoded);
    return decoded;
  } catch (cause) {
    if (cause instanceof CodedError) throw cause;
    const text = `a field of ${message.type} is missing, out of range or of the wrong type: ${toErrorRecord(cause).message}`;
    throw new CodedError('ARGUMENT_INVALID', text, {}, { cause });
  }
}
