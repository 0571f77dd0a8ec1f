import type { FullGenesis, Genesis } from '#chain/genesis/genesis.ts';
import { parseGenesis, parseGenesisWithoutAccounts } from '#chain/genesis/parse-genesis.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { checkNesting, parseJson } from '#runtime/formats/text.ts';
import { readText, type UserFile } from '#runtime/io/files/file.ts';
import { type PinnedText, pinText } from '#runtime/io/files/pinned-text.ts';

/** A genesis file with a million accounts is about 100 MB, or twice that in UTF-16. */
const GENESIS_BYTES_MAX = 256 * 1024 * 1024;

/** A validated genesis file. */
interface GenesisFile {
  readonly text: string;
  readonly genesis: FullGenesis;
}

/** What a running node keeps of its genesis file. */
export interface PinnedGenesis {
  readonly source: PinnedText;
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

/**
 * Like `readGenesis`, but drops the accounts. Those of a large file are checked only when they are written to a new
 * database.
 * @throws the errors of `readGenesis`
 */
export function pinGenesis(name: string): PinnedGenesis {
  const text = readGenesisText(name);
  const source = pinText(genesisFile(name), text);
  if (source.text !== null) parseGenesisFile(text, name);
  return { source, genesis: parseNamed(parseGenesisWithoutAccounts, text, name) };
}

/** Like parseGenesis, but errors name the source of the text. */
export function parseGenesisFile(text: string, name: string): FullGenesis {
  return parseNamed(parseGenesis, text, name);
}

function parseNamed<T>(parse: (text: string) => T, text: string, name: string): T {
  const source = { name, code: 'GENESIS_INVALID' };
  checkNesting(text, source);
  try {
    return parse(text);
  } catch (error) {
    // Reports the line of a syntax error. If the JSON is well formed, one of its entries is invalid.
    parseJson(text, source);
    if (!(error instanceof CodedError)) throw error;
    throw new CodedError(error.code, error.message.replace(/^genesis: /, `${name}: `), { ...error.data, file: name });
  }
}

function genesisFile(name: string): UserFile {
  return { name, code: 'GENESIS_UNREADABLE', maxBytes: GENESIS_BYTES_MAX };
}

function readGenesisText(name: string): string {
  try {
    return readText(genesisFile(name));
  } catch (error) {
    if (error instanceof CodedError) throw error;
    const message = `the genesis file cannot be read: ${toErrorRecord(error).message}`;
    throw new CodedError('GENESIS_UNREADABLE', message, { file: name });
  }
}
