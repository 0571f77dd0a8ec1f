import { genesisStatePath } from '../../../actors/home-layout.ts';
import { environmentWarnings } from '../../../config/environment.ts';
import { readGenesis } from '../../../config/genesis-file.ts';
import { type TracedConfig, traceConfig } from '../../../config/load.ts';
import { checkProxySettings } from '../../../runtime/io/http/proxy/settings.ts';
import { parseDatabaseUrl, parseReadUrl } from '../../../runtime/io/postgres/url.ts';
import { resolveHome, withHome } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { checkFiles, requireFile } from './files.ts';
import { listSettings, redactedConfig } from './settings.ts';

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
The exit code is 0 if the configuration is valid. The command opens no connection and changes nothing.

Examples:
  $ potoroo config check --home ./node
`,
    )
    .action(({ home, genesis, json }: Flags & { genesis: boolean }) => {
      const { config, overrides } = load(home);
      checkProxySettings();
      checkFiles(config, genesis);
      if (config.database.url !== '') parseDatabaseUrl(config.database.url);
      if (config.database.read_url !== '') parseReadUrl(config.database.read_url);
      if (genesis && readGenesis(config.genesis_file).genesis.stateFile !== null) {
        requireFile(['genesis_file', genesisStatePath(config.genesis_file)]);
      }
      const variables = overrides.map(({ variable }) => variable);
      if (json) printJson({ valid: true, variables, warnings: environmentWarnings(process.env) });
      else print(['The configuration is valid.', ...variables.map((variable) => `applied: ${variable}`)]);
    });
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
