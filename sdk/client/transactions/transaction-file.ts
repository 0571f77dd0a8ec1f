import * as z from 'zod';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_TYPE_NAMES } from '#chain/state/actor.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { decodeSignBytes, signedBytes, type UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { toBytes } from '../arguments.ts';
import { decodeTransaction, type SignedTransaction, signerAddress } from './sign.ts';

const FORMAT = 'potoroo/transaction/1';

export type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

/** A transaction for or from an offline signer. `bytes` is the transaction. The other fields repeat it for people. */
export interface TransactionFile {
  readonly format: string;
  readonly signed: boolean;
  /** Only if it is signed. */
  readonly hash?: string;
  readonly network_id: string;
  readonly valid_until_height: string;
  readonly nonce: string;
  readonly memo?: string;
  /** uPOKT. Absent if there is no limit. */
  readonly max_fee?: string;
  /** Present and true if the signature is over the transaction's text. */
  readonly signs_text?: boolean;
  /** The address that signs and pays the fee. */
  readonly signer: string;
  /** Every field of the message. */
  readonly message: { readonly [field: string]: Json };
  /** Hex: the transaction, with or without its signature. */
  readonly bytes: string;
}

const fileSchema = z.looseObject({ format: z.literal(FORMAT), signed: z.boolean(), bytes: z.string() });

/** The JSON document that `--generate-only` and `potoroo tx sign` write. @throws TX_* */
export function toTransactionFile(transaction: UnsignedTransaction | SignedTransaction): TransactionFile {
  const signed = isSigned(transaction);
  const bytes = signed ? transaction.bytes : signedBytes(transaction);
  // Decoding gives every message one form, whichever optional fields its builder has set.
  const decoded = signed ? decodeTransaction(bytes) : decodeSignBytes(bytes);
  return {
    format: FORMAT,
    signed,
    ...(signed ? { hash: transaction.hash } : {}),
    network_id: decoded.networkId,
    valid_until_height: String(decoded.validUntilHeight),
    nonce: decoded.nonce,
    ...(decoded.memo !== undefined && { memo: decoded.memo }),
    ...(decoded.maxFee !== undefined && { max_fee: String(decoded.maxFee) }),
    ...(decoded.signsText && { signs_text: true }),
    signer: signerAddress(decoded),
    message: messageFields(decoded.message),
    bytes: toHex(bytes),
  };
}

/**
 * Reads a file of offline signing. Its readable fields must match its bytes, so that they cannot mislead.
 * @param json the result of JSON.parse
 * @throws TX_FILE_INVALID
 */
export function parseTransactionFile(json: unknown): UnsignedTransaction | SignedTransaction {
  const file = fileSchema.safeParse(json).data;
  if (file === undefined)
    throw invalidFile(`this is not a transaction file of the format ${FORMAT}. Create one with --generate-only`);
  const transaction = decodeBytes(file);
  const expected: Record<string, unknown> = { ...toTransactionFile(transaction), bytes: file.bytes };
  const edited = Object.keys({ ...expected, ...file }).find((key) => !isSame(expected[key], file[key]));
  if (edited === undefined) return transaction;
  throw invalidFile(
    `the field ${edited.slice(0, 80)} differs from the transaction's bytes. Generate the file again instead of editing it`,
  );
}

/** True if a transaction, such as a result of `parseTransactionFile`, has a signature. */
export function isSigned(transaction: UnsignedTransaction | SignedTransaction): transaction is SignedTransaction {
  return 'bytes' in transaction;
}

function decodeBytes({ signed, bytes }: z.infer<typeof fileSchema>): UnsignedTransaction | SignedTransaction {
  try {
    return signed ? decodeTransaction(bytes) : decodeSignBytes(toBytes('the transaction', bytes));
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    throw invalidFile(`its bytes are not a transaction that this version can read (${code}: ${message})`);
  }
}

/** Every field of a message, with its type first. */
export function messageFields(message: Message): Record<string, Json> {
  return { type: message.type, ...fieldsJson(message) };
}

/** Lists the fields by reflection, so that no signed field can be left out. */
function fieldsJson(fields: object): Record<string, Json> {
  const entries = Object.entries(fields).map(([key, value]) => [
    key === '$typeName' ? 'type' : key.replace(/[A-Z]/g, '_$&').toLowerCase(),
    key === 'actorType' ? ACTOR_TYPE_NAMES[value] : valueJson(value),
  ]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function valueJson(value: unknown): Json {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Uint8Array) return toHex(value);
  if (Array.isArray(value)) return value.map(valueJson);
  return typeof value === 'object' && value !== null ? fieldsJson(value) : (value as Json);
}

/** Compares JSON values, whatever the order of their keys. It descends only as deep as `expected`. */
function isSame(expected: unknown, given: unknown): boolean {
  if (typeof expected !== 'object' || typeof given !== 'object' || expected === null || given === null)
    return expected === given;
  const members = Object.entries(expected);
  return (
    members.length === Object.keys(given).length &&
    members.every(([key, value]) => isSame(value, (given as Record<string, unknown>)[key]))
  );
}

export function invalidFile(message: string): CodedError {
  return new CodedError('TX_FILE_INVALID', message);
}
