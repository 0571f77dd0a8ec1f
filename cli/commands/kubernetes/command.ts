import { randomBytes } from 'node:crypto';
import { Option } from 'commander';
import { convertIfBech32, DEFAULT_ADDRESS_PREFIX } from '#chain/encoding/address-text.ts';
import { findEntriesProblem } from '#config/devnet.ts';
import { homeLayout } from '#config/home-layout.ts';
import { OWN_SERVICE } from '#local-network/setup/relays.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { defaultHome, withHome } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatFields } from '../../terminal/columns.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { KubernetesApi, readPodAccess, SERVICE_ACCOUNT_DIRECTORY } from './api.ts';
import { createDevnet, type DevnetOptions, type DevnetSummary } from './create-devnet.ts';
import { type HomeSources, prepareHome } from './prepare-home.ts';

/** Each has a StatefulSet and a Secret of its own. */
const MAX_MEMBERS = 100;
/** A DNS label, short enough that the longest derived name fits in the 52 characters of a StatefulSet. */
const NAME = /^[a-z](?:[a-z0-9-]{0,36}[a-z0-9])?$/;

interface PrepareFlags extends HomeSources {
  home?: string;
  json: boolean;
}

interface DevnetFlags {
  name: string;
  chainId?: string;
  validators: string;
  servicers: string;
  hidden?: string[];
  service?: string[];
  account?: string[];
  entries: string;
  label?: string[];
  serviceAccount: string;
  json: boolean;
}

export function kubernetesCommand(): Command {
  return new Command('kubernetes')
    .description('Commands that the Helm chart and the operator run inside pods')
    .notes('See docs/operate/kubernetes.md.')
    .examples('potoroo kubernetes create-devnet --name potoroo')
    .addCommand(prepareHomeCommand())
    .addCommand(createDevnetCommand());
}

function prepareHomeCommand(): Command {
  return withHome(new Command('prepare-home'))
    .description('Create or update a home from mounted Secrets and ConfigMaps, as an init container')
    .requiredOption('--config <file>', 'configuration file; it replaces config.json in the home')
    .option('--genesis <file>', 'genesis file, for a validator or full node')
    .addOption(
      new Option('--genesis-from <url>', 'download the genesis file from this node, once').conflicts('genesis'),
    )
    .option('--genesis-hash <hash>', 'expected SHA-256 of the genesis file; required with --genesis-from')
    .option('--validator-key <file>', 'key file of a validator (default: a new key, for a full node)')
    .option('--validator-address <address>', 'fail unless --validator-key has this address')
    .option('--servicer-key <file>', 'key file of a servicer')
    .option('--gateway-key <file>', 'key file of a gateway; it pays for relays unless gateway.applications is set')
    .option('--pod <name>', 'name of this pod; fail unless it is the first of its StatefulSet')
    .option('--cloned', "treat a full node's volume as a clone even if it names no pod")
    .jsonOption()
    .notes(`
Keys are copied with mode 0600. A home that has another genesis file, validator key or servicer key is refused.
A new node with an embedded database gets a database.retention that fits its volume, unless one is configured.
The genesis validator whose service URL sorts first keeps every block instead.
A node's volume names its pod, from $POD_NAMESPACE and $POD_NAME. On a clone or copy of another full node's volume,
a full node gets new keys. A clone of a validator's volume is refused.
Only files that have changed are written. A full volume that has no reserve left keeps its earlier configuration.
`)
    .examples(
      'potoroo kubernetes prepare-home --home ./node --config config.json --genesis genesis.json --validator-key key.json',
    )
    .action(async ({ home = defaultHome(), json, ...sources }: PrepareFlags) => {
      if (sources.genesisFrom !== undefined && sources.genesisHash === undefined) {
        throw usageError('--genesis-from needs --genesis-hash, because the genesis file defines the validators');
      }
      if ((sources.genesis ?? sources.genesisFrom ?? sources.servicerKey ?? sources.gatewayKey) === undefined) {
        throw usageError('pass --genesis or --genesis-from for a node, or --servicer-key or --gateway-key');
      }
      const prepared = await prepareHome(homeLayout(home), sources, process.env);
      if (json) printJson(prepared);
      else print(formatFields(prepared, 14));
    });
}

function createDevnetCommand(): Command {
  return new Command('create-devnet')
    .description("Create the keys and genesis of a DevNet in this pod's namespace, as a Job")
    .requiredOption('--name <name>', 'prefix of the names of the Secrets, the ConfigMap and the Services')
    .option('--chain-id <id>', 'ID of the network (default: devnet- and 8 random hex digits)')
    .option('--validators <n>', 'number of validators', '4')
    .option('--servicers <n>', 'number of servicers', '1')
    .option('--hidden <n...>', 'numbers of the validators that are hidden behind sentries')
    .option('--service <id...>', `services that the servicers and the gateway are staked for (default: ${OWN_SERVICE})`)
    .option('--account <address...>', 'addresses to fund, besides the owner')
    .option('--entries <json>', 'genesis entries that override the defaults', '{}')
    .option('--label <key=value...>', 'labels of the created objects')
    .option('--service-account <directory>', 'directory with token, ca.crt and namespace', SERVICE_ACCOUNT_DIRECTORY)
    .jsonOption()
    .notes(`
Creates the Secrets NAME-validator-N, NAME-servicer-N, NAME-gateway and NAME-owner, and the ConfigMap NAME-genesis.
A hidden validator also gets the ConfigMap NAME-validator-N-address, for its sentries.
The data of an object that exists is never changed. The service account must be allowed to get and create them.
If it may also patch them, those of an earlier release get the annotation that keeps Argo CD from deleting them.
`)
    .examples(
      `potoroo kubernetes create-devnet --name potoroo --validators 7 --entries '{"params": {"blocks_per_session": 20}}'`,
    )
    .action(async (flags: DevnetFlags) => {
      const options = parseDevnetFlags(flags);
      const { namespace, ...access } = readPodAccess(flags.serviceAccount, process.env);
      const api = new KubernetesApi(access);
      const summary = await createDevnet(api, { ...options, namespace }).finally(() => api.close());
      if (flags.json) printJson(summary);
      else printSummary(summary);
    });
}

/** @throws USAGE */
function parseDevnetFlags(flags: DevnetFlags): Omit<DevnetOptions, 'namespace'> {
  const { name, service = [OWN_SERVICE], account = [], label = [], hidden = [] } = flags;
  if (!NAME.test(name)) {
    throw usageError(
      `--name must be 1 to 38 lowercase letters, digits or dashes and begin with a letter, not "${name}"`,
    );
  }
  const validators = parseCount('--validators', flags.validators, 1);
  const entries = parseEntries(flags.entries);
  const prefix = String(entries.address_prefix ?? DEFAULT_ADDRESS_PREFIX);
  return {
    name,
    chainId: flags.chainId ?? `devnet-${randomBytes(4).toString('hex')}`,
    validators,
    hidden: hidden.map((number) => parseCount('--hidden', number, 1, validators)),
    servicers: parseCount('--servicers', flags.servicers, 0),
    services: service,
    funded: account.map((address) => convertIfBech32(address, prefix)),
    entries,
    labels: Object.fromEntries(label.map(parseLabel)),
  };
}

function parseCount(option: string, text: string, min: number, max = MAX_MEMBERS): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw usageError(`${option} must be a whole number from ${min} to ${max}, not "${text}"`);
}

function parseEntries(text: string): Record<string, unknown> {
  const entries = parseJson(text, { name: '--entries', code: 'USAGE' });
  const problem = findEntriesProblem(entries);
  if (problem !== null) throw usageError(`--entries ${problem}. Example: {"leader_election": "sortition"}`);
  return entries as Record<string, unknown>;
}

function parseLabel(text: string): [string, string] {
  const [, key, value] = /^([^=]+)=(.*)$/.exec(text) ?? [];
  if (key === undefined) throw usageError(`--label must be key=value, not "${text}"`);
  return [key, value!];
}

function printSummary({ network_id, genesis_sha256, keys }: DevnetSummary): void {
  print([`network_id      ${network_id}`, `genesis_sha256  ${genesis_sha256}`]);
  print(keys.map(({ secret, address, created }) => `${address}  ${created ? 'created' : 'kept   '}  ${secret}`));
  for (const { secret, created, in_genesis } of keys) {
    if (created && !in_genesis) note(`${secret} is not in the genesis file. Fund and stake it to make it take part.`);
  }
}
