import { dirname } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { readBlockFile } from '#actors/byron/block-file.ts';
import { readGenesisFile } from '#actors/byron/genesis-file.ts';
import { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { replay } from '#actors/byron/ledger/core/replay.ts';
import { loadState, saveState } from '#actors/byron/ledger/core/state-json.ts';
import { loadByronConfig } from '#config/byron.ts';
import { homeLayout } from '#config/home-layout.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { readParsed } from '#runtime/io/files/file.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { toHex } from '#wasm/bytes.ts';
import { Command } from '../../command.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';

/** About two million outputs. */
const STATE_BYTES_MAX = 500_000_000;

interface Flags {
  genesis?: string;
  config?: string;
  signatureThreshold?: number;
  requiresNetworkMagic?: 'RequiresMagic' | 'RequiresNoMagic';
  from?: string;
  save?: string;
  strict?: boolean;
  json: boolean;
}

export function validateCommand(): Command {
  return new Command('validate')
    .description('Validate stored blocks against the Byron ledger rules and summarize the resulting state')
    .argument('<blocks...>', 'block files, in chain order')
    .option('--genesis <file>', "the network's genesis file, as published")
    .option('--config <file>', "a node's configuration file, for the genesis file and the next two settings")
    .option('--signature-threshold <share>', 'PBftSignatureThreshold of the network (default: 0.22)', positiveNumber)
    .addOption(
      new Option('--requires-network-magic <value>', 'default: RequiresMagic, except on mainnet').choices([
        'RequiresMagic',
        'RequiresNoMagic',
      ]),
    )
    .option('--from <state>', 'start from a ledger state written by --save instead of from genesis')
    .option('--save <state>', 'write the final ledger state to this file')
    .option(
      '--strict',
      'fail instead of warning if cardano-node would refuse a block that a Potoroo node may have stored',
    )
    .jsonOption()
    .addHelpText(
      'after',
      `
A block file is a sequence of CBOR values, each [0, boundary block] or [1, main block]. The ImmutableDB chunks of a
Cardano node have this format. The exit code is 0 only if every block is valid.

Examples:
  $ potoroo byron validate 00000.chunk 00001.chunk --genesis mainnet-byron-genesis.json
  $ potoroo byron validate 00000.chunk --genesis mainnet-byron-genesis.json --save epoch-0.json
  $ potoroo byron validate 00001.chunk --genesis mainnet-byron-genesis.json --from epoch-0.json --json
  $ potoroo byron validate node-1/db/immutable/00000.chunk --config node-1/config.json

With --json, an invalid block is reported as {"valid":false,"code":...,"message":...,"object":...}; object counts from 1.
`,
    )
    .action(validate);
}

function validate(files: string[], flags: Flags): void {
  const { from, save, strict, json } = flags;
  try {
    const { genesis, threshold } = readNetwork(flags);
    const saved = from && { name: from, code: 'BYRON_STATE', maxBytes: STATE_BYTES_MAX };
    const state = saved && readParsed(saved, (text) => loadState(text, genesis));
    const ledger = new Ledger(genesis, state || undefined, threshold);
    const startMs = performance.now();
    let objects = 0;
    let deviations = 0;
    const warn = ({ message }: CodedError): void => {
      if (deviations++ === 0) note(`warning: cardano-node refuses this chain. ${message}`);
    };
    for (const file of files) objects = replay(ledger, readBlockFile(file), objects, strict ? undefined : warn);
    const timeMs = performance.now() - startMs;
    if (save !== undefined) writeFileAtomically(save, saveState(ledger));
    show(
      { objects, ...(deviations > 0 && { deviating: deviations }), ...fieldsOf(ledger), time_ms: Math.round(timeMs) },
      json,
    );
  } catch (error) {
    const { code, message, data } = toErrorRecord(error);
    if (json) printJson({ valid: false, code, message, object: data.object });
    if (code !== 'BYRON_WINDOW') throw error;
    const advice = 'If the network has another PBftSignatureThreshold, pass --signature-threshold or --config.';
    throw new CodedError(code, `${message} ${advice}`, data, { cause: error });
  }
}

/** The network's rules. Options override the configuration file. */
function readNetwork({ genesis, config, signatureThreshold, requiresNetworkMagic }: Flags) {
  const node = config === undefined ? undefined : loadByronConfig(homeLayout(dirname(config)), { config });
  const name = genesis ?? node?.genesis_file;
  if (name === undefined) throw usageError('name the genesis file with --genesis, or a configuration with --config');
  const requiresMagic =
    requiresNetworkMagic === undefined ? node?.requiresMagic : requiresNetworkMagic === 'RequiresMagic';
  return {
    genesis: readGenesisFile(name, requiresMagic, node?.genesis_hash).genesis,
    threshold: signatureThreshold ?? node?.signatureShare,
  };
}

function positiveNumber(text: string): number {
  if (!/^\d*\.?\d+$/.test(text) || Number(text) === 0)
    throw new InvalidArgumentError('Expected a number above 0, such as 0.5.');
  return Number(text);
}

function fieldsOf({ state: { tip, outputs }, lovelace }: Ledger) {
  return {
    entries: outputs.size,
    lovelace: lovelace.toString(),
    slot: tip?.slot,
    block: tip?.number,
    hash: tip && toHex(tip.hash),
  };
}

function show(fields: Readonly<Record<string, unknown>>, json: boolean): void {
  if (json) {
    printJson({ valid: true, ...fields });
    return;
  }
  for (const [name, value] of Object.entries(fields)) if (value !== undefined) print(`${name.padEnd(10)}${value}`);
  print('valid     all blocks');
}
