import { createHash } from 'node:crypto';
import { getGenesis } from '#api/routes/node.ts';
import type { FullGenesis } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { readGenesis } from '#config/genesis-file.ts';
import { CodedError } from '#runtime/errors.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import { parseHex32 } from '../../terminal/arguments.ts';

/** A genesis file with a million accounts is about 100 MB. */
const MAX_GENESIS_BYTES = 256 * 1024 * 1024;
const GENESIS_TIMEOUT_MS = 300_000;

/** A validated genesis file. */
export interface LoadedGenesis {
  readonly text: string;
  readonly genesis: FullGenesis;
  /** SHA-256 of the text, in hex, as `sha256sum` prints it. */
  readonly hash: string;
}

/** @throws GENESIS_UNREADABLE, GENESIS_INVALID, GENESIS_DUPLICATE_ADDRESS */
export function loadGenesisFile(file: string): LoadedGenesis {
  const { text, genesis } = readGenesis(file);
  return { text, genesis, hash: hashGenesisText(text) };
}

/** As `withClient`, with limits that allow for the largest genesis file. */
export function withGenesisClient<T>(url: string, use: (client: NodeClient) => Promise<T>): Promise<T> {
  return withClient(url, use, { timeoutMs: GENESIS_TIMEOUT_MS, maxBytes: MAX_GENESIS_BYTES });
}

/** @throws GENESIS_INVALID, GENESIS_DUPLICATE_ADDRESS, and the node's errors */
export async function fetchGenesis(client: NodeClient): Promise<LoadedGenesis> {
  const text = await client.get(getGenesis.path);
  return { text, genesis: parseGenesis(text), hash: hashGenesisText(text) };
}

/** @throws USAGE, GENESIS_HASH */
export function requireHash(found: string, wanted: string): void {
  const hash = parseHex32(wanted, '--genesis-hash must be 64 hex digits, as sha256sum prints them');
  if (hash === found) return;
  throw new CodedError(
    'GENESIS_HASH',
    `the SHA-256 of the genesis file is ${found}, not ${hash}. It belongs to another network or was modified. No home was created or changed`,
    { found, wanted: hash },
  );
}

/** The hash that `sha256sum` prints for the file. */
export function hashGenesisText(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
