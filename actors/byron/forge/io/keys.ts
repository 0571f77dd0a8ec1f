import * as z from 'zod';
import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { blob, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { ED25519_BYTES, KEY_BYTES } from '#actors/byron/chain/hashes.ts';
import { certificateMessage } from '#actors/byron/chain/signing.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { decodeText, parseJson } from '#runtime/formats/text.ts';
import { readBytes } from '#runtime/io/files/file.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';
import { protectSecret } from '#runtime/io/files/secret-access.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { keyFromExtended, keyFromSeed, type SigningKey } from './signing-key.ts';

/** A key file of cardano-sl also holds wallet keys. */
const FILE_BYTES_MAX = 100_000;
/** cardano-cli's key: the extended secret (64 bytes), the public key (32) and the chain code (32). */
const EXTENDED_BYTES = 128;
const SECRET_BYTES = 64;
/** The CBOR header of that key, and of cardano-sl's file, in which it is the second of four parts. */
const CLI_KEY = Uint8Array.of(0x58, EXTENDED_BYTES);
const LEGACY_KEY = 0x84;

const hex = (pattern: RegExp, error?: string) =>
  z
    .string()
    .regex(pattern, error)
    .transform((text) => new Uint8Array(Buffer.from(text, 'hex')));
const publicKey = z
  .base64()
  .transform((text) => new Uint8Array(Buffer.from(text, 'base64')))
  .refine(({ length }) => length === KEY_BYTES, `expected a key of ${KEY_BYTES} bytes`);
const KEY = z.object({ seed: hex(/^[0-9a-f]{64}$/i), chainCode: hex(/^[0-9a-f]{64}$/i) });
const ENVELOPE = z.object({
  cborHex: hex(/^5880[0-9a-f]{256}$/i, 'this file of cardano-cli is not a Byron signing key'),
});
/** As in a genesis file, and as cardano-cli writes it. */
const CERTIFICATE = z.object({
  omega: z.int().nonnegative(),
  issuerPk: publicKey,
  delegatePk: publicKey,
  cert: hex(/^[0-9a-f]{128}$/i),
});

/** The credentials for forging. */
export interface LeaderCredentials extends SigningKey {
  readonly genesisKey: Uint8Array;
  /** The delegation certificate, in its block encoding. */
  readonly delegationCertificate: Uint8Array;
}

/** The text of a key file. */
export function formatKeyFile(seed: Uint8Array, chainCode: Uint8Array): string {
  return `${JSON.stringify({ seed: toHex(seed), chainCode: toHex(chainCode) })}\n`;
}

/** @throws CodedError FORGE_KEY */
export function readLeaderCredentials(keyFile: string, certificateFile: string, magic: number): LeaderCredentials {
  const key = readSigningKey(keyFile);
  const certificate = toJson(certificateFile, readFile(certificateFile), 'a delegation certificate');
  const { omega, issuerPk, delegatePk, cert } = checked(certificateFile, CERTIFICATE, certificate);
  if (!equalBytes(key.delegate, delegatePk))
    throw wrong(certificateFile, `it names another key than the one in ${keyFile}`);
  if (!verify(issuerPk.subarray(0, ED25519_BYTES), certificateMessage(delegatePk, BigInt(omega), magic), cert))
    throw wrong(certificateFile, 'it is not signed by its issuer for this network');
  return {
    ...key,
    genesisKey: issuerPk,
    delegationCertificate: record(uint(omega), blob(issuerPk), blob(delegatePk), blob(cert)),
  };
}

function readSigningKey(name: string): SigningKey {
  const bytes = readFile(name, { isSecret: true });
  if (bytes[0] === LEGACY_KEY || equalBytes(bytes.subarray(0, CLI_KEY.length), CLI_KEY)) return fromCbor(name, bytes);
  const json = toJson(name, bytes, 'a signing key of cardano-cli or of `potoroo byron localnet`');
  if (json instanceof Object && 'cborHex' in json) return fromCbor(name, checked(name, ENVELOPE, json).cborHex);
  const { seed, chainCode } = checked(name, KEY, json);
  return keyFromSeed(seed, chainCode);
}

function fromCbor(name: string, bytes: Uint8Array): SigningKey {
  const reader = new CborReader(bytes);
  let extended: Uint8Array;
  try {
    if (bytes[0] === LEGACY_KEY) {
      reader.record(4);
      reader.skip();
      reader.record(1);
    }
    extended = reader.blob(EXTENDED_BYTES);
  } catch {
    throw wrong(name, 'it begins like a binary key of cardano-cli, but holds no complete signing key');
  }
  const stated = extended.subarray(SECRET_BYTES);
  const key = keyFromExtended(extended.subarray(0, SECRET_BYTES), stated.subarray(ED25519_BYTES));
  if (key !== undefined && equalBytes(key.delegate, stated)) return key;
  throw wrong(name, 'this cardano-cli key is corrupt or encrypted: its secret does not match its public key');
}

function readFile(name: string, { isSecret = false } = {}): Uint8Array {
  try {
    using file = openForReading(name);
    const exposed = isSecret ? protectSecret(file.fd, name) : null;
    if (exposed !== null) throw new CodedError('FORGE_KEY', exposed.message, { file: name });
    return readBytes(file.fd, { name, code: 'FORGE_KEY', maxBytes: FILE_BYTES_MAX });
  } catch (error) {
    throw error instanceof CodedError ? error : wrong(name, toErrorRecord(error).message);
  }
}

/** Errors never quote the file, and never advise saving it as text, which would destroy a binary key. */
function toJson(name: string, bytes: Uint8Array, expected: string): unknown {
  const source = { name, code: 'FORGE_KEY' };
  let text = '';
  try {
    text = decodeText(bytes, source);
  } catch {
    // Reported below.
  }
  if (!text.trimStart().startsWith('{')) throw wrong(name, `it is not ${expected}`);
  return parseJson(text, source);
}

function checked<T extends z.ZodType>(name: string, schema: T, json: unknown): z.output<T> {
  const result = schema.safeParse(json);
  if (result.success) return result.data;
  const issue = result.error.issues[0];
  throw wrong(name, `${issue?.path.join('.') || 'the file'}: ${issue?.message}`);
}

function wrong(file: string, reason: string): CodedError {
  return new CodedError('FORGE_KEY', `Cannot forge blocks with ${file}: ${reason}.`, { file });
}
