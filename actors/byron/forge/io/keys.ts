import * as z from 'zod';
import { CodedError } from '../../../../runtime/errors.ts';
import { readText } from '../../../../runtime/files/file.ts';
import { equalBytes, toHex } from '../../../../wasm/bytes.ts';
import { publicKeyOf, verify } from '../../../../wasm/ed25519/ed25519.ts';
import { blob, join, record, uint } from '../../chain/cbor-writer.ts';
import { ED25519_BYTES } from '../../chain/hashes.ts';
import { certificateMessage } from '../../chain/signing.ts';

const FILE_BYTES_MAX = 10_000;

const hex32 = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .transform((text) => new Uint8Array(Buffer.from(text, 'hex')));
const base64 = z.base64().transform((text) => new Uint8Array(Buffer.from(text, 'base64')));
const KEY = z.object({ seed: hex32, chainCode: hex32 });
/** As in a genesis file. */
const CERTIFICATE = z.object({
  omega: z.int().nonnegative(),
  issuerPk: base64,
  delegatePk: base64,
  cert: z.string().regex(/^[0-9a-f]{128}$/),
});

/** The credentials for forging. */
export interface LeaderCredentials {
  readonly seed: Uint8Array;
  /** The public key, with its chain code. */
  readonly delegate: Uint8Array;
  readonly genesisKey: Uint8Array;
  /** The delegation certificate, in its block encoding. */
  readonly mandate: Uint8Array;
}

/** The text of a key file. */
export function formatKeyFile(seed: Uint8Array, chainCode: Uint8Array): string {
  return `${JSON.stringify({ seed: toHex(seed), chainCode: toHex(chainCode) })}\n`;
}

/** @throws CodedError FORGE_KEY */
export function readLeaderCredentials(keyFile: string, certificateFile: string, magic: number): LeaderCredentials {
  const { seed, chainCode } = parse(keyFile, KEY);
  const delegate = join(publicKeyOf(seed), chainCode);
  const { omega, issuerPk, delegatePk, cert } = parse(certificateFile, CERTIFICATE);
  if (!equalBytes(delegate, delegatePk))
    throw wrong(certificateFile, `it names another key than the one in ${keyFile}`);
  const signature = new Uint8Array(Buffer.from(cert, 'hex'));
  if (!verify(issuerPk.subarray(0, ED25519_BYTES), certificateMessage(delegate, BigInt(omega), magic), signature))
    throw wrong(certificateFile, 'it is not signed by its issuer for this network');
  return {
    seed,
    delegate,
    genesisKey: issuerPk,
    mandate: record(uint(omega), blob(issuerPk), blob(delegate), blob(signature)),
  };
}

function parse<T extends z.ZodType>(name: string, schema: T): z.output<T> {
  let json: unknown;
  try {
    json = JSON.parse(readText({ name, code: 'FORGE_KEY', maxBytes: FILE_BYTES_MAX }));
  } catch (error) {
    if (error instanceof CodedError) throw error;
    throw wrong(name, (error as Error).message);
  }
  const result = schema.safeParse(json);
  if (result.success) return result.data;
  const issue = result.error.issues[0];
  throw wrong(name, `${issue?.path.join('.') || 'the file'}: ${issue?.message}`);
}

function wrong(file: string, reason: string): CodedError {
  return new CodedError('FORGE_KEY', `Cannot forge blocks with ${file}: ${reason}.`, { file });
}
