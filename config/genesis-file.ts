import type { Genesis } from '../actors/pocket/chain/genesis/genesis.ts';
import { parseGenesis } from '../actors/pocket/chain/genesis/parse-genesis.ts';
import { CodedError, toErrorRecord } from '../runtime/errors.ts';
import { readText } from '../runtime/files/file.ts';
import { parseJson } from '../runtime/files/text.ts';

/** A genesis file with a million accounts is about 100 MB, or twice that in UTF-16. */
const GENESIS_BYTES_MAX = 256 * 1024 * 1024;

/** A validated genesis file. */
export interface GenesisFile {
  readonly text: string;
  readonly genesis: Genesis;
}

/**
 * Errors name the file, and the line of a JSON syntax error.
 * @throws GENESIS_UNREADABLE, GENESIS_INVALID, GENESIS_DUPLICATE_ADDRESS: with the file, and the line where it is no
 * JSON
 */
export function readGenesis(name: string): GenesisFile {
  const text = readGenesisText(name);
  return { text, genesis: parseGenesisFile(text, name) };
}

/** Like parseGenesis, but errors name the source of the text. */
export function parseGenesisFile(text: string, name: string): Genesis {
  try {
    return parseGenesis(text);
  } catch (error) {
    // Reports the line of a syntax error. If the JSON is well formed, one of its entries is invalid.
    parseJson(text, { name, code: 'GENESIS_INVALID' });
    if (!(error instanceof CodedError)) throw error;
    throw new CodedError(error.code, error.message.replace(/^genesis: /, `${name}: `), { ...error.data, file: name });
  }
}

function readGenesisText(name: string): string {
  try {
    return readText({ name, code: 'GENESIS_UNREADABLE', maxBytes: GENESIS_BYTES_MAX });
  } catch (error) {
    if (error instanceof CodedError) throw error;
    const message = `the genesis file cannot be read: ${toErrorRecord(error).message}`;
    throw new CodedError('GENESIS_UNREADABLE', message, { file: name });
  }
}
