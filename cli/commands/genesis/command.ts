import { writeFileSync } from 'node:fs';
import { Command } from 'commander';
import { normalizeHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { genesisJson } from '../../../actors/pocket/chain/state/genesis.ts';
import { parseGenesisFile } from '../../../config/genesis-file.ts';
import { hasCode } from '../../../runtime/errors.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { genesisValidator, hashGenesisText } from '../init/genesis.ts';
import {
  DEFAULT_VERSION,
  networkParams,
  ownerParams,
  parseOwner,
  protocolVersionOption,
  RECOMMENDED_STAKE,
} from '../init/network-params.ts';
import { slashWarning } from '../staking/slash-warning.ts';

interface Flags {
  chainId: string;
  validator: string[];
  account: string[];
  stake: string;
  owner?: string;
  protocolVersion: string;
  json: boolean;
}

const NO_OWNER =
  'No --owner was given, so nobody can change a parameter, schedule an upgrade or spend DAO funds on this network.';

export function genesisCommand(): Command {
  return new Command('genesis')
    .description('Create the genesis file of a new network, with its first validators and funded accounts')
    .argument('<file>', 'output file; must not exist')
    .requiredOption('--chain-id <id>', 'unique ID of the network')
    .requiredOption('--validator <key@host:port>', 'public key and P2P address of a validator; repeatable', collect)
    .requiredOption('--account <address=amount>', 'account and its balance in uPOKT; repeatable', collect)
    .option('--stake <amount>', 'stake of each validator in uPOKT', RECOMMENDED_STAKE.toString())
    .option('--owner <address>', 'address that governs the network: it owns every parameter (default: nobody governs)')
    .addOption(protocolVersionOption().default(String(DEFAULT_VERSION)))
    .option('--json', 'print JSON', false)
    .addHelpText(
      'after',
      `
\`potoroo keys create\` prints a public key and its address. Give every node the same file with \`potoroo init --genesis\`.
The parameters suit a real network: see docs/operate/home.md. You can edit them, the block interval and the leader
election in the file before the first node starts.

Example:
  $ potoroo genesis genesis.json --chain-id example-1 --account ADDRESS=1000000000000 --owner ADDRESS \\
      --validator KEY1@node1.example.org:42069 --validator KEY2@node2.example.org:42069
`,
    )
    .action(write);
}

function collect(one: string, before: string[] = []): string[] {
  return [...before, one];
}

function write(file: string, { chainId, validator, account, stake, owner, protocolVersion, json }: Flags): void {
  const version = Number(protocolVersion);
  const entries = {
    genesis_time: new Date().toISOString(),
    chain_id: chainId,
    relays_from_height: 0,
    protocol_version: version,
    params: { ...networkParams(version), ...ownerParams(owner === undefined ? undefined : parseOwner(owner)) },
    accounts: account.map((text) => {
      const [, address, amount] = /^([^=]+)=(\d+)$/.exec(text) ?? [];
      if (address === undefined)
        throw usageError(`--account must be address=amount, with the amount in uPOKT, not "${text}"`);
      return { address, amount };
    }),
    validators: validator.map((text) => {
      const [, key = '', serviceUrl] = /^([^@]+)@(.+)$/.exec(text) ?? [];
      if (!/^[0-9a-f]{64}$/.test(normalizeHex(key)) || serviceUrl === undefined) {
        throw usageError(`--validator must be a public key of 64 hex digits, @ and host:port, not "${text}"`);
      }
      return genesisValidator(normalizeHex(key), serviceUrl, stake);
    }),
  };
  // Parsing validates the entries, and serializing writes out every default.
  const genesis = parseGenesisFile(JSON.stringify(entries), file);
  const text = genesisJson(genesis);
  try {
    writeFileSync(file, text, { flag: 'wx' });
  } catch (error) {
    if (hasCode(error, 'EEXIST'))
      throw usageError(`${file} already exists. The genesis file of a network must not change`);
    throw error;
  }
  const warning = slashWarning(genesis.validators[0]!.stakedAmount, genesis.params);
  if (warning !== null) note(warning);
  if (owner === undefined) note(NO_OWNER);
  const made = { file, genesis_sha256: hashGenesisText(text) };
  if (json) printJson(made);
  else for (const [name, value] of Object.entries(made)) print(`${name.padEnd(14)}  ${value}`);
}
