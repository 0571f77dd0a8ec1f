import { createDecipheriv, randomBytes, type ScryptOptions, scryptSync } from 'node:crypto';
import { secretbox } from '@noble/ciphers/salsa.js';
import * as z from 'zod';
import { equalBytes, fromHex, normalizeHex, toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { openSeed, parseKeyFile } from './key-format.ts';

/** The import and export formats of earlier Pocket clients: `json` is encrypted, `raw` is the key in hex. */
export const PORTABLE_FORMATS = ['json', 'raw'] as const;
export type PortableFormat = (typeof PORTABLE_FORMATS)[number];

const SEED_BYTES = 32;
const SALT_BYTES = 16;
const BOX_NONCE_BYTES = 24;
const GCM_NONCE_BYTES = 12;
const GCM_TAG_BYTES = 16;
/** Fixed by the format. They need 32 MiB, just above Node's default limit. */
const SCRYPT: ScryptOptions = { N: 32_768, r: 8, p: 1, maxmem: 64 * 1024 * 1024 };

const armouredSchema = z.object({
  kdf: z.literal('scrypt'),
  salt: z
    .string()
    .overwrite(normalizeHex)
    .regex(/^([0-9a-f]{2})+$/),
  /** Present only in files of first-generation clients, which use AES-GCM. The second generation uses a secretbox. */
  secparam: z.string().optional(),
  ciphertext: z.string().regex(/^[A-Za-z0-9+/]+={0,2}$/),
});
type Armoured = z.infer<typeof armouredSchema>;

/**
 * Reads the seed from a key file in any known format: Potoroo's own, the JSON of earlier Pocket clients, or 64 bytes in
 * hex.
 * @throws KEY_FILE_INVALID, KEY_PASSWORD_MISSING, KEY_PASSWORD_WRONG
 */
export async function readPortableKey(text: string, name: string, passwords: readonly string[]): Promise<Uint8Array> {
  if (!text.trimStart().startsWith('{')) return seedOf(text, name);
  const json = parseJson(text, { name, code: 'KEY_FILE_INVALID' });
  if (!Object.hasOwn(json as object, 'kdf')) return openSeed(parseKeyFile(text, name), name, passwords);
  const armoured = armouredSchema.safeParse(json);
  if (armoured.success) return seedOf(unarmour(armoured.data, name, passwords), name);
  throw invalid(name, `its field ${armoured.error.issues[0]!.path.join('.')} is not valid in an encrypted key`);
}

/** Encodes a seed as a file that second-generation Pocket clients can import. */
export function portableKey(seed: Uint8Array, format: 'raw'): string;
export function portableKey(seed: Uint8Array, format: 'json', password: string): string;
export function portableKey(seed: Uint8Array, format: PortableFormat, password = ''): string {
  const raw = toHex(seed) + toHex(publicKeyOf(seed));
  if (format === 'raw') return `${raw}\n`;
  if (password === '') throw new CodedError('KEY_PASSWORD_MISSING', 'The password must not be empty.');
  const salt = randomBytes(SALT_BYTES);
  const nonce = randomBytes(BOX_NONCE_BYTES);
  const box = secretbox(boxKey(password, salt), nonce).seal(Buffer.from(raw));
  const ciphertext = Buffer.concat([nonce, box]).toString('base64').replace(/=+$/, '');
  return `${JSON.stringify({ kdf: 'scrypt', salt: toHex(salt), hint: '', ciphertext })}\n`;
}

/** Decrypts the private key and returns it in hex. */
function unarmour({ salt, secparam, ciphertext }: Armoured, name: string, passwords: readonly string[]): string {
  if (passwords.length === 0) {
    throw new CodedError('KEY_PASSWORD_MISSING', `${name} is encrypted. Provide its password.`, { path: name });
  }
  const sealed = Buffer.from(ciphertext, 'base64');
  const open = secparam === undefined ? openBox : openGcm;
  for (const password of passwords) {
    const opened = open(boxKey(password, fromHex(salt)), sealed);
    if (opened !== null) return Buffer.from(opened).toString('latin1');
  }
  throw new CodedError('KEY_PASSWORD_WRONG', `Wrong password for ${name}, or the file is corrupt.`, {
    path: name,
  });
}

function boxKey(password: string, salt: Uint8Array): Uint8Array {
  return Uint8Array.from(scryptSync(password, salt, SEED_BYTES, SCRYPT));
}

function openBox(key: Uint8Array, sealed: Buffer): Uint8Array | null {
  const [nonce, box] = [sealed.subarray(0, BOX_NONCE_BYTES), sealed.subarray(BOX_NONCE_BYTES)];
  return orNull(() => secretbox(key, Uint8Array.from(nonce)).open(Uint8Array.from(box)));
}

/** The nonce is a prefix of the key. The salt makes the key different for each file. */
function openGcm(key: Uint8Array, sealed: Buffer): Uint8Array | null {
  return orNull(() => {
    const decipher = createDecipheriv('aes-256-gcm', key, key.subarray(0, GCM_NONCE_BYTES), {
      authTagLength: GCM_TAG_BYTES,
    });
    decipher.setAuthTag(sealed.subarray(-GCM_TAG_BYTES));
    return Buffer.concat([decipher.update(sealed.subarray(0, -GCM_TAG_BYTES)), decipher.final()]);
  });
}

/** Returns null if authentication fails, which means a wrong password or a corrupt file. */
function orNull<T>(open: () => T): T | null {
  try {
    return open();
  } catch {
    return null;
  }
}

/** In these clients a private key is the seed followed by the public key. */
function seedOf(text: string, name: string): Uint8Array {
  const hex = normalizeHex(text.trim());
  if (!/^[0-9a-f]{128}$/.test(hex)) {
    throw invalid(name, 'it is neither JSON nor a 64-byte private key (128 hex digits)');
  }
  const key = fromHex(hex);
  const seed = key.slice(0, SEED_BYTES);
  if (equalBytes(publicKeyOf(seed), key.subarray(SEED_BYTES))) return seed;
  throw invalid(name, 'the second half of the key is not the public key of the first half');
}

function invalid(path: string, reason: string): CodedError {
  return new CodedError('KEY_FILE_INVALID', `${path} cannot be imported: ${reason}.`, { path });
}
