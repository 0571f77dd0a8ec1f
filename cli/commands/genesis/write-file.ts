import { writeFileSync } from 'node:fs';
import { withTokenName } from '../../../actors/pocket/api/text/amounts.ts';
import { openNetworkWarning, shortEpochWarning } from '../../../actors/pocket/chain/consensus/voting-rules.ts';
import { type FullGenesis, genesisJson, genesisValidators } from '../../../actors/pocket/chain/genesis/genesis.ts';
import { ACL_OWNER, DEFAULT_OWNER } from '../../../actors/pocket/chain/state/params.ts';
import { hasCode } from '../../../runtime/errors.ts';
import { formatFields } from '../../terminal/columns.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { warnOfGenesisParams } from '../config/genesis-warnings.ts';
import { hashGenesisText } from '../init/genesis.ts';
import { describeControl } from './control.ts';

const NO_OWNER =
  'No --owner was given, so nobody governs this network: no parameter can change, and no upgrade can be scheduled.';

/** Writes a new genesis file, and prints its hash followed by `fields`. @throws USAGE if the file exists */
export function writeGenesisFile(file: string, genesis: FullGenesis, json: boolean, fields: object = {}): void {
  const text = genesisJson(genesis);
  try {
    writeFileSync(file, text, { flag: 'wx' });
  } catch (error) {
    throw hasCode(error, 'EEXIST') ? fileExistsError(file) : error;
  }
  if (genesis.params.get(ACL_OWNER) === DEFAULT_OWNER) note(NO_OWNER);
  warnOfGenesisParams(genesis);
  const { length } = genesisValidators(genesis).list;
  const open = genesis.voteWeight === 'validator' ? openNetworkWarning(genesis.params, length) : null;
  for (const warning of [open, shortEpochWarning(genesis.params)])
    if (warning !== null) note(`warning: ${withTokenName(warning)}`);
  for (const line of describeControl(genesis)) note(line);
  const made = { file, genesis_sha256: hashGenesisText(text), ...fields };
  if (json) printJson(made);
  else print(formatFields(made, 14));
}

export function fileExistsError(file: string): Error {
  return usageError(`${file} already exists. The genesis file of a network must not change`);
}
