import { Command } from 'commander';
import { readGenesisFile } from '../../../actors/byron/genesis-file.ts';
import { Ledger } from '../../../actors/byron/ledger/core/ledger.ts';
import { replay } from '../../../actors/byron/ledger/core/replay.ts';
import { loadState, saveState } from '../../../actors/byron/ledger/core/state-json.ts';
import { toErrorRecord } from '../../../runtime/errors.ts';
import { writeFileAtomically } from '../../../runtime/files/atomic-write.ts';
import { readParsed } from '../../../runtime/files/file.ts';
import { toHex } from '../../../wasm/bytes.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { readBlockFile } from './block-files.ts';
import { followCommand } from './follow-command.ts';
import { localnetCommand } from './localnet-command.ts';
import { startCommand } from './start-command.ts';

/** About two million outputs. */
const STATE_BYTES_MAX = 500_000_000;

interface Flags {
  genesis: string;
  from?: string;
  save?: string;
  json: boolean;
}

export function byronCommand(): Command {
  return new Command('byron')
    .description('Run, follow and validate Byron-era Cardano networks')
    .addHelpText('after', '\nExample:\n  $ potoroo byron localnet\n')
    .addCommand(localnetCommand())
    .addCommand(startCommand())
    .addCommand(validateCommand())
    .addCommand(followCommand());
}

function validateCommand(): Command {
  return new Command('validate')
    .description('Validate stored blocks against the Byron ledger rules and summarize the resulting state')
    .argument('<blocks...>', 'block files, in chain order')
    .requiredOption('--genesis <file>', "the network's genesis file, as published")
    .option('--from <state>', 'start from a ledger state written by --save instead of from genesis')
    .option('--save <state>', 'write the final ledger state to this file')
    .option('--json', 'print JSON', false)
    .addHelpText(
      'after',
      `
A block file is a sequence of CBOR values, each [0, boundary block] or [1, main block]. The ImmutableDB chunks of a
Cardano node have this format. The exit code is 0 only if every block is valid.

Examples:
  $ potoroo byron validate 00000.chunk 00001.chunk --genesis mainnet-byron-genesis.json
  $ potoroo byron validate 00000.chunk --genesis mainnet-byron-genesis.json --save epoch-0.json
  $ potoroo byron validate 00001.chunk --genesis mainnet-byron-genesis.json --from epoch-0.json --json

With --json, an invalid block is reported as {"valid":false,"code":...,"message":...,"object":...}; object counts from 1.
`,
    )
    .action(validate);
}

function validate(files: string[], { genesis: genesisFile, from, save, json }: Flags): void {
  try {
    const genesis = readGenesisFile(genesisFile).genesis;
    const saved = from && { name: from, code: 'BYRON_STATE', maxBytes: STATE_BYTES_MAX };
    const state = saved && readParsed(saved, (text) => loadState(text, genesis));
    const ledger = state ? new Ledger(genesis, state) : new Ledger(genesis);
    const startMs = performance.now();
    let objects = 0;
    for (const file of files) objects = replay(ledger, readBlockFile(file), objects);
    const timeMs = performance.now() - startMs;
    if (save !== undefined) writeFileAtomically(save, saveState(ledger));
    show({ objects, ...factsOf(ledger), time_ms: Math.round(timeMs) }, json);
  } catch (error) {
    const { code, message, data } = toErrorRecord(error);
    if (json) printJson({ valid: false, code, message, object: data.object });
    throw error;
  }
}

function factsOf({ state: { tip, outputs }, lovelace }: Ledger) {
  return {
    entries: outputs.size,
    lovelace: lovelace.toString(),
    slot: tip?.slot,
    block: tip?.number,
    hash: tip && toHex(tip.hash),
  };
}

function show(facts: Readonly<Record<string, unknown>>, json: boolean): void {
  if (json) {
    printJson({ valid: true, ...facts });
    return;
  }
  for (const [name, value] of Object.entries(facts)) if (value !== undefined) print(`${name.padEnd(10)}${value}`);
  print('valid     all blocks');
}
