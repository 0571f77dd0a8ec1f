import {
  createCipheriv,
  createDecipheriv,
  type DecipherGCM,
  randomBytes,
  type ScryptOptions,
  scrypt,
} from 'node:crypto';
import * as z from 'zod';
import { addressOf } from '#chain/encoding/address.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { userHexSchema } from '#chain/encoding/schemas.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

/** How a new key file protects its seed. Unencrypted keys are meant for test networks. */
export type Protection = { readonly password: string } | { readonly unencrypted: true };

/** 128 MiB and about 0.5 s per guess (OWASP's first choice for scrypt). Part of version 1: never read from a file. */
const SCRYPT: ScryptOptions = { N: 2 ** 17, r: 8, p: 1, maxmem: 256 * 1024 * 1024 };
const KEY_BYTES = 32;
const SALT_BYTES = 16;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

const identity = {
  version: z.literal(1),
  address: userHexSchema(20),
  publicKey: userHexSchema(32),
};
const encryption = z.strictObject({
  kdf: z.literal('scrypt-17-8-1'),
  salt: userHexSchema(SALT_BYTES),
  cipher: z.literal('aes-256-gcm'),
  nonce: userHexSchema(NONCE_BYTES),
  tag: userHexSchema(TAG_BYTES),
  ciphertext: userHexSchema(KEY_BYTES),
});
const encryptedSchema = z.strictObject({ ...identity, encryptedSeed: encryption });
const clearSchema = z.strictObject({ ...identity, seed: userHexSchema(KEY_BYTES) });

/** The content of a key file. The address and public key are plaintext, so listing keys needs no password. */
export type KeyFile = z.infer<typeof encryptedSchema> | z.infer<typeof clearSchema>;

/** @throws CodedError KEY_FILE_INVALID */
export function parseKeyFile(text: string, path: string): KeyFile {
  const value = parseJson(text, { name: path, code: 'KEY_FILE_INVALID' });
  const has = (name: string): boolean => typeof value === 'object' && value !== null && Object.hasOwn(value, name);
  if (has('kdf')) throw invalid(path, 'it comes from an earlier Pocket client; import it with `potoroo keys import`');
  const parsed = (has('seed') ? clearSchema : encryptedSchema).safeParse(value);
  if (parsed.success) return parsed.data;
  const issue = parsed.error.issues[0]!;
  const field = [...issue.path, ...(issue.code === 'unrecognized_keys' ? issue.keys : [])].join('.');
  throw invalid(
    path,
    field === '' ? 'it is not a JSON object' : `its field ${field} is not valid in a version 1 key file`,
  );
}

/**
 * Encodes a seed as the text of a key file.
 * @throws CodedError SEED_INVALID, or KEY_PASSWORD_MISSING if the password is empty
 */
export async function encodeKeyFile(seed: Uint8Array, protection: Protection): Promise<string> {
  const publicKey = publicKeyOf(seed);
  const common = { version: 1 as const, address: toHex(addressOf(publicKey)), publicKey: toHex(publicKey) };
  const file: KeyFile =
    'password' in protection
      ? { ...common, encryptedSeed: await encrypt(seed, protection.password, common) }
      : { ...common, seed: toHex(seed) };
  return `${JSON.stringify(file, null, 2)}\n`;
}

/** The text of an unencrypted key file with a new random key. */
export function newKeyFile(): Promise<string> {
  return encodeKeyFile(Uint8Array.from(randomBytes(KEY_BYTES)), { unencrypted: true });
}

/**
 * The seed in the file, after checking that the public key and address match it.
 * @throws CodedError KEY_PASSWORD_MISSING, KEY_PASSWORD_WRONG, KEY_FILE_INVALID
 */
export async function openSeed(file: KeyFile, path: string, passwords: readonly string[]): Promise<Uint8Array> {
  const seed = 'seed' in file ? fromHex(file.seed) : await decrypt(file, path, passwords);
  const publicKey = publicKeyOf(seed);
  if (toHex(publicKey) !== file.publicKey || toHex(addressOf(publicKey)) !== file.address) {
    throw invalid(path, 'its public key or address does not match its seed');
  }
  return seed;
}

type EncryptedSeed = z.infer<typeof encryption>;

async function encrypt(seed: Uint8Array, password: string, clear: ClearFields): Promise<EncryptedSeed> {
  if (password === '') {
    throw new CodedError(
      'KEY_PASSWORD_MISSING',
      'The password must not be empty. To store the key without encryption, use --unencrypted.',
    );
  }
  const salt = randomBytes(SALT_BYTES);
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv('aes-256-gcm', await deriveKey(password, salt), nonce);
  cipher.setAAD(boundText(clear));
  const ciphertext = Buffer.concat([cipher.update(seed), cipher.final()]);
  return {
    kdf: 'scrypt-17-8-1',
    salt: toHex(salt),
    cipher: 'aes-256-gcm',
    nonce: toHex(nonce),
    tag: toHex(cipher.getAuthTag()),
    ciphertext: toHex(ciphertext),
  };
}

async function decrypt(
  file: Extract<KeyFile, { encryptedSeed: unknown }>,
  path: string,
  passwords: readonly string[],
): Promise<Uint8Array> {
  if (passwords.length === 0) {
    throw new CodedError('KEY_PASSWORD_MISSING', `${path} is encrypted. Provide its password.`, { path });
  }
  const { salt, nonce, tag, ciphertext } = file.encryptedSeed;
  for (const password of passwords) {
    const key = await deriveKey(password, fromHex(salt));
    const decipher = createDecipheriv('aes-256-gcm', key, fromHex(nonce), { authTagLength: TAG_BYTES });
    decipher.setAuthTag(fromHex(tag));
    decipher.setAAD(boundText(file));
    const seed = decipher.update(fromHex(ciphertext));
    if (isAuthentic(decipher)) return Uint8Array.from(seed);
  }
  const message = `Wrong password for ${path}. If the password is correct, the file is corrupt: restore it from a backup.`;
  throw new CodedError('KEY_PASSWORD_WRONG', message, { path });
}

function isAuthentic(decipher: DecipherGCM): boolean {
  try {
    decipher.final();
    return true;
  } catch {
    return false;
  }
}

type ClearFields = Pick<KeyFile, 'version' | 'address' | 'publicKey'>;

/** The plaintext fields, authenticated with the ciphertext so that the address cannot be swapped. */
function boundText({ version, address, publicKey }: ClearFields): Buffer {
  return Buffer.from(`potoroo key ${version} ${address} ${publicKey}`);
}

/** Another system may encode the same characters as different code points. NFKC normalises them. */
function deriveKey(password: string, salt: Uint8Array): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(password.normalize('NFKC'), salt, KEY_BYTES, SCRYPT, (error, key) => {
      if (error === null) resolve(key);
      else reject(error);
    });
  });
}

function invalid(path: string, reason: string): CodedError {
  return new CodedError(
    'KEY_FILE_INVALID',
    `${path} is not a usable key file: ${reason}. If the file is corrupt, restore it from a backup.`,
    {
      path,
    },
  );
}
