import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { readGenesisFile } from '#actors/byron/genesis-file.ts';
import { defaultThreshold } from '#config/byron/signature-threshold.ts';
import { requireNoHome } from '#config/home.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { toHex } from '#wasm/bytes.ts';
import { Command } from '../../command.ts';
import { formatFields } from '../../terminal/columns.ts';
import { useHome } from '../../terminal/home-owner.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, print, printJson, programName } from '../../terminal/terminal.ts';
import { collectPeer, type HostAndPort } from './addresses.ts';
import { notEmpty } from './node-options.ts';

interface InitFlags {
  readonly home: string;
  readonly genesis: string;
  readonly peer?: readonly HostAndPort[];
  readonly hostAddr: string;
  readonly port: number;
  readonly metricsPort: number;
  readonly signatureThreshold?: number;
  readonly json: boolean;
}

export function initCommand(): Command {
  const port = wholeNumber(0, 65_535);
  return new Command('init')
    .description('Create the home directory of a Byron node or proxy from a genesis file and peers')
    .requiredOption('--home <directory>', 'directory to create', notEmpty)
    .requiredOption('--genesis <file>', "the network's Byron genesis file, as published", notEmpty)
    .option('--peer <host:port>', 'node of the new network to dial; repeatable', collectPeer)
    .option('--host-addr <address>', 'address to listen on for other nodes', notEmpty, '127.0.0.1')
    .option('--port <number>', 'port to listen on; 0 picks a free one', port, 3_001)
    .option('--metrics-port <number>', 'port of /metrics on 127.0.0.1; 0 picks a free one', port, 12_798)
    .option(
      '--signature-threshold <fraction>',
      "the network's PBftSignatureThreshold (default: 0.22, or as in a local network if the genesis keys are too few for that)",
      parseFraction,
    )
    .jsonOption()
    .notes('An existing home is never overwritten.')
    .examples(
      'potoroo byron init --home ./node --genesis mainnet-byron-genesis.json --peer 203.0.113.7:3001',
      'potoroo byron init --home ./second --genesis genesis.json --peer 127.0.0.1:3001 --port 0 --metrics-port 0',
    )
    .action(init);
}

function init(flags: InitFlags): void {
  const { peer: peers = [], hostAddr: host, port } = flags;
  const layout = homeLayout(flags.home);
  const { genesis, text } = readGenesisFile(flags.genesis);
  const hash = toHex(genesis.hash);
  const threshold = flags.signatureThreshold ?? defaultThreshold(genesis.keys.length, genesis.k);
  const accessPoints = peers.map(({ host: address, port }) => ({ address, port }));
  const topology = { localRoots: peers.length === 0 ? [] : [{ accessPoints, valency: peers.length }], publicRoots: [] };
  const config = {
    ByronGenesisHash: hash,
    PBftSignatureThreshold: threshold,
    hasPrometheus: ['127.0.0.1', flags.metricsPort],
    network: { host, port },
  };
  writeHome(layout, { genesis: text, topology: formatJson(topology), config: formatJson(config) });

  const made = {
    home: layout.home,
    genesis_hash: hash,
    protocol_magic: genesis.magic,
    signature_threshold: threshold,
    peers: peers.length,
    port,
  };
  if (flags.json) printJson(made);
  else print(formatFields(made, 19));
  note('Compare genesis_hash with a source you trust: the genesis file defines the block producers.');
  if (genesis.deviation) note(`warning: cardano-node cannot join this network. ${genesis.deviation.message}`);
  if (peers.length === 0) note('This node dials no peers in the new network. You can add some to its topology.json.');
  note(`Next: ${programName()} byron start --home ${shellWord(flags.home)}`);
}

/** config.json is written last, so an interrupted run can be repeated. @throws HOME_EXISTS */
function writeHome(layout: HomeLayout, texts: Readonly<Record<'genesis' | 'topology' | 'config', string>>): void {
  const { home } = layout;
  useHome(home);
  const topology = join(home, 'topology.json');
  requireNoHome(layout, texts.genesis);
  const isTaken = existsSync(topology) && readFileSync(topology, 'utf8') !== texts.topology;
  if (isTaken || existsSync(join(home, 'config.yaml')))
    throw new CodedError('HOME_EXISTS', `${home} already has a node's files: choose another directory`, { home });
  mkdirSync(home, { recursive: true });
  writeFileAtomically(layout.genesis, texts.genesis);
  writeFileAtomically(topology, texts.topology);
  writeFileAtomically(layout.config, texts.config);
}

function parseFraction(text: string): number {
  const value = /^\d*\.?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!(value > 0 && value <= 1)) throw new InvalidArgumentError('Expected a number above 0 and at most 1.');
  return value;
}

function formatJson(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
