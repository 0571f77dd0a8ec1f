import { type Genesis, readGenesis } from '#actors/byron/chain/genesis.ts';
import { CodedError } from '#runtime/errors.ts';
import { readParsed } from '#runtime/io/files/file.ts';
import { toHex } from '#wasm/bytes.ts';

/** The mainnet genesis file is 1 MB. */
const BYTES_MAX = 64_000_000;

/**
 * Reads a genesis file and returns it with its text.
 * @param requiresMagic as for `readGenesis`
 * @param expected the hash that the configuration names, if any
 * @throws CodedError BYRON_GENESIS
 */
export function readGenesisFile(
  name: string,
  requiresMagic?: boolean,
  expected?: string,
): { readonly genesis: Genesis; readonly text: string } {
  const file = { name, code: 'BYRON_GENESIS', maxBytes: BYTES_MAX };
  const read = readParsed(file, (text) => ({ genesis: readGenesis(text, requiresMagic), text }));
  const hash = toHex(read.genesis.hash);
  if (expected === undefined || hash === expected) return read;
  const message = `${name} has hash ${hash}, but ByronGenesisHash in the configuration is ${expected}. One of them belongs to another network.`;
  throw new CodedError('BYRON_GENESIS', message, { file: name, hash, expected });
}
