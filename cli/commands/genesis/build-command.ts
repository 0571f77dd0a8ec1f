import { existsSync, readFileSync } from 'node:fs';
import { ACL_OWNER, DEFAULT_OWNER } from '#chain/state/params.ts';
import { genesisStatePath } from '#config/home-layout.ts';
import { encodeNetwork, type GenesisFiles, supplyOf } from '#config/new-network.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { withKeysDirectory } from '../../client/find-key.ts';
import { type ReviewFlags, withReview } from '../../client/review/options.ts';
import { refuseHazards } from '../../client/review/refuse-hazards.ts';
import { Command } from '../../command.ts';
import { formatFields } from '../../terminal/columns.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { hashGenesisText } from '../init/genesis.ts';
import { describeControl } from './control.ts';
import { formatDerived } from './derived.ts';
import { readNetwork } from './network-file/read-network.ts';
import { ownOptions } from './parent-options.ts';
import { readOwnAddresses } from './review/addresses.ts';
import { findNetworkHazards } from './review/network-hazards.ts';
import { networkWarnings } from './review/warnings.ts';
import { fewestToHalt, formatSummary } from './summary.ts';

interface Flags extends ReviewFlags {
  keysDir?: string;
  out: string;
  dryRun: boolean;
}

export function buildCommand(): Command {
  return withReview(withKeysDirectory(new Command('build')))
    .description('Create the genesis file from a network file, and show what it will mean')
    .argument('<network>', 'YAML file with the founders, the owner, the funds and the parameters')
    .option('--out <file>', 'the genesis file; a different one is never overwritten', 'genesis.json')
    .option('--dry-run', 'show the summary and the hash, and write nothing', false)
    .jsonOption()
    .notes(`The same input gives the same genesis_sha256 on every machine with this release. docs/network/launch.md has a
network file to copy, and docs/reference/genesis.md lists its keys.`)
    .examples(
      'potoroo genesis build network.yaml',
      'potoroo genesis build network.yaml --dry-run --field genesis_sha256',
    )
    .action((file: string, _flags: unknown, self: Command) => build(file, ownOptions<Flags>(self)));
}

/** The summary comes first, because it explains a hazard. */
async function build(file: string, flags: Flags): Promise<void> {
  const { out, dryRun, json } = flags;
  const network = readNetwork(file);
  const { genesis, balances } = network;
  if (!json) {
    const costs = describeControl(genesis).map((line) => `${line}.`);
    print([...formatSummary(network), ...costs, '', ...formatDerived(network, process.stdout.isTTY), '']);
  }
  const warnings = networkWarnings(network, Date.now());
  note(warnings);
  const hazards = findNetworkHazards(network, await readOwnAddresses(network.addresses, flags));
  await refuseHazards(hazards, flags, genesis.addressPrefix);
  const files = encodeNetwork(network);
  const owner = genesis.params.get(ACL_OWNER);
  const made = {
    ...(!dryRun && writeFiles(out, files)),
    network_id: genesis.networkId,
    ...(owner !== DEFAULT_OWNER && { owner }),
    genesis_sha256: hashGenesisText(files.text),
  };
  if (!json) return print(formatFields(made, 14));
  const supply = String(supplyOf(network));
  printJson({ ...made, supply, accounts: balances.size, fewest_to_halt: fewestToHalt(network), warnings });
}

/** The genesis file is written last, so its state file is complete if it exists. @throws USAGE */
function writeFiles(file: string, { text, state }: GenesisFiles): object {
  const contents = new Map<string, Buffer>(state ? [[genesisStatePath(file), state]] : []).set(file, Buffer.from(text));
  for (const [path, bytes] of contents) {
    if (existsSync(path) && !readFileSync(path).equals(bytes))
      throw usageError(
        `${path} already exists, and differs. If no network uses it, move it aside. For a second launch, change chain_id and pass another --out`,
      );
  }
  for (const [path, bytes] of contents) writeFileAtomically(path, bytes, 0o644);
  return { file, ...(state && { state_file: genesisStatePath(file) }) };
}
