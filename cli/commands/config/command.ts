import { existsSync } from 'node:fs';
import { checkGenesisState } from '#actors/pocket/persistence/io/genesis/check-genesis.ts';
import { scheduleOf } from '#chain/activation/activation.ts';
import { relayRulesOf } from '#chain/relays/relay-rules.ts';
import { environmentWarnings } from '#config/environment.ts';
import { readGenesis } from '#config/genesis-file.ts';
import { genesisStatePath, type HomeLayout } from '#config/home-layout.ts';
import { checkLaunch } from '#config/launch-check.ts';
import { type TracedConfig, traceConfig, valueAt } from '#config/load.ts';
import { checkProxySettings } from '#runtime/io/http/proxy/settings.ts';
import { parseDatabaseUrl, parseReadUrl } from '#runtime/io/postgres/url.ts';
import { resolveHome, withHome } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { checkFiles, requireFile } from './files.ts';
import { warnOfGenesisParams } from './genesis-warnings.ts';
import { listSettings, redactedConfig } from './settings.ts';

const ROLE_SECTIONS = ['servicer', 'gateway', 'fisherman'];
const NODE_SECTIONS = ['genesis_file', 'database', 'signer', 'p2p', 'consensus', 'utility', 'rpc'];

interface Flags {
  home?: string;
  json: boolean;
}

export function configCommand(): Command {
  return new Command('config')
    .description('Check and show the configuration of a home, including POTOROO_ variables')
    .examples('potoroo config check', 'potoroo config show --all')
    .addCommand(checkCommand())
    .addCommand(showCommand());
}

function checkCommand(): Command {
  return withHome(new Command('check'))
    .description('Validate the configuration and the files that it names, without starting the node')
    .option(
      '--no-genesis',
      'skip the genesis file and the validator key, for a home that runs only a servicer, gateway or fisherman',
    )
    .jsonOption()
    .addHelpText(
      'after',
      `
The exit code is 0 if the configuration is valid. The genesis file and its state file are checked as a new node checks
them. The command opens no connection and changes nothing, so it does not compare them with the database.

Examples:
  $ potoroo config check --home ./node
`,
    )
    .action(async ({ home, genesis, json }: Flags & { genesis: boolean }) => {
      const traced = load(home);
      const { config, overrides } = traced;
      const isNode = genesis && !hasOnlyRelayRoles(traced);
      checkProxySettings();
      checkFiles(config, isNode);
      if (config.database.url !== '') parseDatabaseUrl(config.database.url);
      if (config.database.read_url !== '') parseReadUrl(config.database.read_url);
      const warnings = [
        ...environmentWarnings(process.env),
        ...(isNode ? await checkGenesis(resolveHome({ home }), config) : []),
      ];
      const variables = overrides.map(({ variable }) => variable);
      if (json) printJson({ valid: true, variables, warnings });
      else print(['The configuration is valid.', ...variables.map((variable) => `applied: ${variable}`)]);
    });
}

/** Any setting or file of a node counts against it, so that a node with a missing file still fails the check. */
function hasOnlyRelayRoles({ config, given }: TracedConfig): boolean {
  const isGiven = (section: string): boolean => valueAt(given, [section]) !== undefined;
  const hasNodeFile = [config.genesis_file, config.signer.key_file].some(existsSync);
  return ROLE_SECTIONS.some(isGiven) && !NODE_SECTIONS.some(isGiven) && !hasNodeFile;
}

/** Makes the checks of a node's first start. @returns the warnings that it has printed */
async function checkGenesis(layout: HomeLayout, config: TracedConfig['config']): Promise<string[]> {
  const { warning } = await checkLaunch(layout, config);
  if (warning !== null) note(`warning: ${warning}`);
  const { genesis } = readGenesis(config.genesis_file);
  relayRulesOf(genesis, scheduleOf(genesis, config).relaysFrom);
  const statePath = genesisStatePath(config.genesis_file);
  if (genesis.stateFile !== null) requireFile(['genesis_file', statePath]);
  await checkGenesisState(genesis, statePath);
  return [warning ?? [], warnOfGenesisParams(genesis)].flat();
}

function showCommand(): Command {
  return withHome(new Command('show'))
    .description('Show the effective settings and where each comes from; secrets are hidden')
    .option('--all', 'include the keys that have their default value', false)
    .jsonOption('print the whole configuration as JSON')
    .examples('potoroo config show --home ./node', 'potoroo config show --field rpc.port')
    .action(({ home, all, json }: Flags & { all: boolean }) => {
      const traced = load(home);
      if (json) return printJson(redactedConfig(traced));
      const settings = listSettings(traced).filter(({ source }) => all || source !== 'default');
      const rows = settings.map(({ key, source, value }) => [key, source, JSON.stringify(value)]);
      if (rows.length === 0) print('Every key has its default value. --all lists them.');
      else print(formatColumns([['key', 'source', 'value'], ...rows]));
    });
}

function load(home: string | undefined): TracedConfig {
  note(environmentWarnings(process.env).map((warning) => `warning: ${warning}`));
  return traceConfig(resolveHome({ home }).home, process.env);
}
