import { createPrivateKey, createPublicKey } from 'node:crypto';
import { constants } from 'node:fs';
import { mkdir, open, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { privateKeyFromRaw } from '@libp2p/crypto/keys';
import type { PrivateKey } from '@libp2p/interface';
import { CodedError, hasCode } from '../../errors.ts';
import { decodeText } from '../../formats/text.ts';
import type { Random } from '../../random.ts';
import { readBytes } from '../files/file.ts';
import { protectSecret } from '../files/secret-access.ts';

const SEED = /^(?:0x)?([0-9a-f]{64})$/i;
const INVALID = 'NODE_KEY_INVALID';
const MAX_BYTES = 1_024;
/** The DER encoding of an Ed25519 private key, up to the seed (RFC 8410). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/**
 * Loads the key from which the peer id is derived: an Ed25519 seed in hex. It is created on the first start.
 * @param key the configuration key that names the file, for error messages
 * @throws NODE_KEY_INVALID, NODE_KEY_EXPOSED, NODE_KEY_UNREADABLE
 */
export async function loadNodeKey(file: string, random: Random, key: string): Promise<PrivateKey> {
  try {
    return keyOf(file, key, await readSeed(file));
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) throw unreadable(file, key, error);
  }
  try {
    await createSeed(file, random);
    return keyOf(file, key, await readSeed(file));
  } catch (error) {
    throw unreadable(file, key, error);
  }
}

async function readSeed(file: string): Promise<string> {
  await using handle = await open(file, 'r');
  const exposed = protectSecret(handle.fd, file);
  if (exposed !== null) throw new CodedError('NODE_KEY_EXPOSED', exposed.message, { file });
  const source = { name: file, code: INVALID, maxBytes: MAX_BYTES };
  return decodeText(readBytes(handle.fd, source), source);
}

function keyOf(file: string, key: string, text: string): PrivateKey {
  const hex = SEED.exec(text.trim())?.[1];
  if (hex === undefined) {
    throw new CodedError(
      INVALID,
      `${file} is not a node key: check ${key}, restore the file, or move it aside to get a new peer id`,
      {
        file,
      },
    );
  }
  const seed = Buffer.from(hex, 'hex');
  // libp2p takes 150 ms to derive the public key itself.
  return privateKeyFromRaw(Buffer.concat([seed, derivePublicKey(seed)]));
}

function derivePublicKey(seed: Uint8Array): Uint8Array {
  const key = createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: 'der', type: 'pkcs8' });
  return Buffer.from(createPublicKey(key).export({ format: 'jwk' }).x!, 'base64url');
}

/** Writes a temporary file and renames it, so that a crash cannot leave a partial key. */
async function createSeed(file: string, random: Random): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  const fresh = `${file}.new`;
  const handle = await open(fresh, constants.O_CREAT | constants.O_TRUNC | constants.O_WRONLY, 0o600);
  try {
    await handle.chmod(0o600);
    await handle.writeFile(`${Buffer.from(random.bytes(32)).toString('hex')}\n`);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(fresh, file);
}

function unreadable(file: string, key: string, error: unknown): Error {
  if (error instanceof CodedError) return error;
  return new CodedError(
    'NODE_KEY_UNREADABLE',
    `cannot read or create ${file} (${key}): ${(error as Error).message}`,
    { file },
    { cause: error },
  );
}
