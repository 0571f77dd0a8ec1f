import { readParsed } from '../../runtime/files/file.ts';
import { type Genesis, readGenesis } from './chain/genesis.ts';

/** The mainnet genesis file is 1 MB. */
const BYTES_MAX = 64_000_000;

/** Reads a genesis file and returns it with its text. @throws CodedError BYRON_GENESIS */
export function readGenesisFile(name: string): { readonly genesis: Genesis; readonly text: string } {
  const file = { name, code: 'BYRON_GENESIS', maxBytes: BYTES_MAX };
  return readParsed(file, (text) => ({ genesis: readGenesis(text), text }));
}
