import type { Genesis } from '../actors/pocket/chain/state/genesis.ts';
import { parseGenesis } from '../actors/pocket/chain/state/parse-genesis.ts';
import { CodedError, toErrorRecord } from '../runtime/errors.ts';
import { readText } from '../runtime/files/file.ts';
import { parseJson } from '../runtime/files/text.ts';

/** A genesis of a million accounts has about 100 MB, twice that in UTF-16. */
const GENESIS_BYTES_MAX = 256 * 1024 * 1024;

/** A genesis file, checked. */
export interface GenesisFile {
  readonly text: string;
  readonly genesis: Genesis;
}

/** @throws GENESIS_UNREADABLE, GENESIS_INVALID, GENESIS_DUPLICATE_ADDRESS: with the file, and the line where it is no JSON */
export function readGenesis(name: string): GenesisFile {
  const text = readGenesisText(name);
  return { text, genesis: parseGenesisFile(text, name) };
}

/** As parseGenesis, with errors that name where the text comes from. */
export function parseGenesisFile(text: string, name: string): Genesis {
  try {
    return parseGenesis(text);
  } catch (error) {
    // Says in which line the JSON breaks off; a sound one has an entry that is wrong.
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
