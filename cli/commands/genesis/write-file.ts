import { writeFileSync } from 'node:fs';
import { type FullGenesis, genesisJson } from '#chain/genesis/genesis.ts';
import { hasCode } from '#runtime/errors.ts';
import { formatFields } from '../../terminal/columns.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { hashGenesisText } from '../init/genesis.ts';
import { describeControl } from './control.ts';

/** Writes a new genesis file, and prints its hash followed by `fields`. @throws USAGE if the file exists */
export function writeGenesisFile(file: string, genesis: FullGenesis, json: boolean, fields: object = {}): void {
  const text = genesisJson(genesis);
  try {
    writeFileSync(file, text, { flag: 'wx' });
  } catch (error) {
    throw hasCode(error, 'EEXIST') ? fileExistsError(file) : error;
  }
  note(describeControl(genesis));
  const made = { file, genesis_sha256: hashGenesisText(text), ...fields };
  if (json) printJson(made);
  else print(formatFields(made, 14));
}

export function fileExistsError(file: string): Error {
  return usageError(`${file} already exists. The genesis file of a network must not change`);
}
