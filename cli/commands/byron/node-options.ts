import { dirname, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { type ByronConfig, type ByronOverrides, loadByronConfig } from '#config/byron.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { version } from '#runtime/io/process/version.ts';
import type { Command } from '../../command.ts';
import { runNodeProcess } from '../../process/node-process.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { usageError } from '../../terminal/terminal.ts';
import { byronEndpoints } from './endpoints.ts';

export interface NodeFlags extends ByronOverrides {
  readonly home?: string;
  readonly logFormat?: 'text' | 'json';
}

/** Adds the options of every command that runs a Byron node. All but the first and the last are cardano-node's. */
export function addNodeOptions(command: Command): Command {
  return command
    .option('--home <directory>', 'node home, with config.json, topology.json and genesis.json', notEmpty)
    .option('--config <file>', 'configuration file, JSON or YAML (default: config.json in the home)', notEmpty)
    .option('--topology <file>', 'topology file (default: topology.json)', notEmpty)
    .option('--genesis-file <file>', 'Byron genesis file (default: the one in the configuration)', notEmpty)
    .option('--database-path <directory>', 'database directory (default: db in the home)', notEmpty)
    .option('--socket-path <file>', 'Unix socket for local clients (default: node.socket in the home)')
    .option('--host-addr <address>', 'address to listen on for other nodes (default: 127.0.0.1)', notEmpty)
    .option('--port <number>', 'port to listen on; 0 picks a free one (default: 3001)', wholeNumber(0, 65_535))
    .option('--byron-signing-key, --signing-key <file>', 'forge blocks with this delegate key', notEmpty)
    .option('--byron-delegation-certificate, --delegation-certificate <file>', 'certificate of that key', notEmpty)
    .addOption(
      new Option('--log-format <format>', 'log format: human-readable text or JSON lines').choices(['text', 'json']),
    );
}

/** Runs a Byron node in this process until it stops. @param extend adds a command's own settings */
export async function runByronNode(
  flags: NodeFlags,
  extend: (config: ByronConfig, layout: HomeLayout) => ByronConfig = (config) => config,
): Promise<never> {
  const home = homeOf(flags);
  // Loaded lazily: the node's libraries are slow to load, and other commands do not need them.
  const { startByronNode } = await import('#nodes/byron.ts');
  return runNodeProcess(
    { home, version: version(), logFormat: flags.logFormat },
    {
      load: (layout) => extend(loadByronConfig(layout, flags), layout),
      start: startByronNode,
      endpoints: byronEndpoints,
    },
  );
}

/**
 * Nodes that share a configuration directory need separate homes, so the default is beside the database. It is not
 * inside it, because the database may turn out to belong to another node.
 */
function homeOf({ home, config, databasePath }: NodeFlags): string {
  if (home !== undefined) return home;
  if (config === undefined) throw usageError('name a node home with --home, or a configuration file with --config');
  return databasePath === undefined ? dirname(config) : `${resolve(databasePath)}.potoroo`;
}

export function notEmpty(text: string): string {
  if (text === '') throw new InvalidArgumentError('Expected a value that is not empty.');
  return text;
}
