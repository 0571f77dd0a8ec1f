import { writeFileSync } from 'node:fs';
import { Command } from 'commander';
import { plainHex } from '../actors/pocket/chain/encoding/hex.ts';
import { genesisJson } from '../actors/pocket/chain/state/genesis.ts';
import { parseGenesisOf } from '../config/genesis-file.ts';
import { hasCode } from '../runtime/errors.ts';
import { genesisValidator, hashOf } from './init/genesis.ts';
import { NETWORK_PARAMS, RECOMMENDED_STAKE } from './init/network-params.ts';
import { slashWarning } from './staking/slash-warning.ts';
import { note, print, printJson, usageError } from './terminal.ts';

interface Flags {
  chainId: string;
  validator: string[];
  account: string[];
  stake: string;
  json: boolean;
}

export function genesisCommand(): Command {
  return new Command('genesis')
    .description('Write the genesis file of a new network: who its first validators are, and who has money')
    .argument('<file>', 'where to write it; a file that is there stays as it is')
    .requiredOption('--chain-id <id>', 'name of the network, of which there must be no other')
    .requiredOption('--validator <key@host:port>', 'public key and address of a validator; once for each', collect)
    .requiredOption('--account <address=amount>', 'account and its uPOKT; once for each', collect)
    .option('--stake <amount>', 'uPOKT that each validator has staked', RECOMMENDED_STAKE.toString())
    .option('--json', 'answer in JSON', false)
    .addHelpText(
      'after',
      `
\`potoroo keys create\` shows public key and address. All nodes of a network get the same file, by \`potoroo init --genesis\`.
Block interval, election of leaders and parameters can be changed in it before the first node starts.

Example:
  $ potoroo genesis genesis.json --chain-id example-1 --account ADDRESS=1000000000000 \\
      --validator KEY1@node1.example.org:42069 --validator KEY2@node2.example.org:42069
`,
    )
    .action(write);
}

function collect(one: string, before: string[] = []): string[] {
  return [...before, one];
}

function write(file: string, { chainId, validator, account, stake, json }: Flags): void {
  const entries = {
    genesis_time: new Date().toISOString(),
    chain_id: chainId,
    relays_from_height: 0,
    params: NETWORK_PARAMS,
    accounts: account.map((text) => {
      const [, address, amount] = /^([^=]+)=(\d+)$/.exec(text) ?? [];
      if (address === undefined)
        throw usageError(`--account is address=amount, with the amount in uPOKT, not "${text}"`);
      return { address, amount };
    }),
    validators: validator.map((text) => {
      const [, key = '', serviceUrl] = /^([^@]+)@(.+)$/.exec(text) ?? [];
      if (!/^[0-9a-f]{64}$/.test(plainHex(key)) || serviceUrl === undefined) {
        throw usageError(`--validator is a public key of 64 hex digits, @ and host:port, not "${text}"`);
      }
      return genesisValidator(plainHex(key), serviceUrl, stake);
    }),
  };
  // Parsed and written again: checked, and with every default spelt out.
  const genesis = parseGenesisOf(JSON.stringify(entries), file);
  const text = genesisJson(genesis);
  try {
    writeFileSync(file, text, { flag: 'wx' });
  } catch (error) {
    if (hasCode(error, 'EEXIST')) throw usageError(`${file} is there already: a network keeps its genesis`);
    throw error;
  }
  const warning = slashWarning(genesis.validators[0]!.stakedAmount, genesis.params);
  if (warning !== null) note(warning);
  const made = { file, genesis_sha256: hashOf(text) };
  if (json) printJson(made);
  else for (const [name, value] of Object.entries(made)) print(`${name.padEnd(14)}  ${value}`);
}
