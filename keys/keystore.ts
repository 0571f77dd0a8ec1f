import { randomBytes } from 'node:crypto';
import { type FileHandle, mkdir, open, readdir, unlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { CodedError, type ErrorRecord, fromErrorRecord, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { decodeText } from '#runtime/formats/text.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { isDesktopFile } from '#runtime/util/list-directory.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { encodeKeyFile, type KeyFile, openSeed, type Protection, parseKeyFile } from './key-format.ts';
import { parsePasswordCandidates } from './password-file.ts';
import { readSecretBytes } from './secret-file.ts';

/** What a key file shows without a password. */
export interface KeyInfo {
  readonly path: string;
  /** The file name without its extension. */
  readonly name: string;
  /** 40 hex digits. */
  readonly address: string;
  /** 64 hex digits. */
  readonly publicKey: string;
  readonly encrypted: boolean;
}

/** A key that can sign. */
export interface LoadedKey extends KeyInfo {
  readonly seed: Uint8Array;
}

export interface KeyListing {
  /** Sorted by name. */
  readonly keys: readonly KeyInfo[];
  /** Files that end in .json but are not usable key files, with the reason. */
  readonly broken: readonly { readonly path: string; readonly error: ErrorRecord }[];
}

export type CreateKeyOptions = Protection & {
  /** Name of the file; the address if absent. */
  readonly name?: string;
  /** A seed to import; a new random one if absent. */
  readonly seed?: Uint8Array;
};

const ENDING = '.json';
const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;
/** A key file is about 500 bytes. Files above this limit are not read. */
const FILE_BYTES_MAX = 16 * 1024;

/**
 * Writes a key file of mode 0600 in the directory, which is created with mode 0700 if necessary.
 * @throws CodedError KEY_EXISTS, KEY_NAME_INVALID, KEY_PASSWORD_MISSING, SEED_INVALID
 */
export async function createKey(directory: string, options: CreateKeyOptions): Promise<KeyInfo> {
  const seed = options.seed ?? Uint8Array.from(randomBytes(32));
  const publicKey = publicKeyOf(seed);
  const address = toHex(addressOf(publicKey));
  const name = checkedName(options.name ?? address);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const twin = (await listKeys(directory)).keys.find((key) => key.address === address);
  if (twin !== undefined) {
    throw new CodedError('KEY_EXISTS', `${twin.path} already contains the key for address ${address}.`, { address });
  }
  const path = join(directory, name + ENDING);
  await writeSecretFile(path, await encodeKeyFile(seed, options));
  return { path, name, address, publicKey: toHex(publicKey), encrypted: 'password' in options };
}

/** Renames a key. A crash can leave it under both names. @throws KEY_EXISTS, KEY_NAME_INVALID, KEY_FILE_* */
export async function renameKey({ path }: KeyInfo, name: string): Promise<KeyInfo> {
  const fresh = join(dirname(path), checkedName(name) + ENDING);
  await writeSecretFile(fresh, readKeyText(path));
  await deleteKey({ path });
  return readKeyInfo(fresh);
}

/** Atomically changes the encryption of a key. @throws KEY_PASSWORD_MISSING */
export async function protectKey({ path, seed }: LoadedKey, protection: Protection): Promise<KeyInfo> {
  writeFileAtomically(path, await encodeKeyFile(seed, protection), 0o600);
  await syncDirectory(dirname(path));
  return readKeyInfo(path);
}

export async function deleteKey({ path }: Pick<KeyInfo, 'path'>): Promise<void> {
  await unlink(path);
  await syncDirectory(dirname(path));
}

function checkedName(name: string): string {
  if (NAME.test(name)) return name;
  throw new CodedError(
    'KEY_NAME_INVALID',
    'A key name must have 1 to 64 letters, digits, dots, dashes or underscores.',
    {
      name: name.slice(0, 80),
    },
  );
}

/** Lists the keys in a directory, which need not exist. No password is needed. */
export async function listKeys(directory: string): Promise<KeyListing> {
  const keys: KeyInfo[] = [];
  const broken: { path: string; error: ErrorRecord }[] = [];
  for (const fileName of await fileNames(directory)) {
    const path = join(directory, fileName);
    try {
      keys.push(await readKeyInfo(path));
    } catch (error) {
      broken.push({ path, error: toErrorRecord(error) });
    }
  }
  return { keys, broken };
}

/** A key file's unencrypted fields. @throws CodedError KEY_FILE_MISSING, KEY_FILE_PERMISSIONS, KEY_FILE_INVALID */
export async function readKeyInfo(path: string): Promise<KeyInfo> {
  return infoOf(readKeyFile(path), path);
}

/**
 * Decrypts a key with the first password that works. Passwords are ignored if the file is unencrypted.
 * @throws CodedError KEY_FILE_MISSING, KEY_FILE_PERMISSIONS, KEY_FILE_INVALID, KEY_PASSWORD_MISSING, KEY_PASSWORD_WRONG
 */
export async function loadKey(path: string, ...passwords: readonly string[]): Promise<LoadedKey> {
  const file = readKeyFile(path);
  const seed = await openSeed(file, path, passwords);
  return { ...infoOf(file, path), seed };
}

/** Reads the candidate passwords from a private file. @throws CodedError KEY_FILE_MISSING, KEY_FILE_PERMISSIONS */
export async function readPasswords(path: string): Promise<string[]> {
  return parsePasswordCandidates(readSecret(path), path);
}

function infoOf(file: KeyFile, path: string): KeyInfo {
  const fileName = basename(path);
  return {
    path,
    name: fileName.endsWith(ENDING) ? fileName.slice(0, -ENDING.length) : fileName,
    address: file.address,
    publicKey: file.publicKey,
    encrypted: 'encryptedSeed' in file,
  };
}

async function fileNames(directory: string): Promise<string[]> {
  try {
    const entries = await readdir(directory, { withFileTypes: true });
    const names = entries.filter((entry) => !entry.isDirectory()).map(({ name }) => name);
    return names.filter((name) => name.endsWith(ENDING) && !isDesktopFile(name)).sort();
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return [];
    throw error;
  }
}

function readKeyFile(path: string): KeyFile {
  return parseKeyFile(readKeyText(path), path);
}

function readKeyText(path: string): string {
  return decodeText(readSecret(path), { name: path, code: 'KEY_FILE_INVALID' });
}

function readSecret(path: string): Uint8Array {
  try {
    return readSecretBytes({ name: path, code: 'KEY_FILE_INVALID', maxBytes: FILE_BYTES_MAX });
  } catch (error) {
    if (hasCode(error, 'ENOENT')) throw new CodedError('KEY_FILE_MISSING', `There is no key file ${path}.`, { path });
    if (hasCode(error, 'EACCES') || hasCode(error, 'EPERM')) {
      const fix = "Chown it to the node's user. For a Kubernetes Secret, set defaultMode: 0440 and the pod's fsGroup.";
      throw new CodedError('KEY_FILE_PERMISSIONS', `This user cannot read ${path}. ${fix}`, { path });
    }
    throw error;
  }
}

/**
 * Writes a new file of mode 0600. The file is synced before this returns, so that a key whose address has been shared
 * survives a power failure. @throws KEY_EXISTS
 */
export async function writeSecretFile(path: string, text: string): Promise<void> {
  let handle: FileHandle;
  try {
    handle = await open(path, 'wx', 0o600);
  } catch (error) {
    if (!hasCode(error, 'EEXIST')) throw error;
    throw new CodedError('KEY_EXISTS', `${path} already exists: choose another name.`, { path });
  }
  try {
    await handle.writeFile(text);
    await handle.sync();
  } catch (error) {
    await unlink(path);
    throw error;
  } finally {
    await handle.close();
  }
  await syncDirectory(dirname(path));
}

/**
 * Loads all keys of a directory for signing. @param passwordFile empty if no key is encrypted
 * @throws KEYS_MISSING, KEY_FILE_*, KEY_PASSWORD_*
 */
export async function loadKeys(directory: string, passwordFile: string): Promise<LoadedKey[]> {
  const { keys, broken } = await listKeys(directory);
  if (broken[0] !== undefined) throw fromErrorRecord(broken[0].error);
  if (keys.length === 0) {
    const fix = `create one with \`potoroo keys create --keys-dir ${shellWord(directory)}\``;
    throw new CodedError('KEYS_MISSING', `there is no key in ${directory}: ${fix}`, { directory });
  }
  const passwords = passwordFile === '' ? [] : await readPasswords(passwordFile);
  return Promise.all(keys.map(({ path }) => loadKey(path, ...passwords)));
}
