import { Command, Option } from 'commander';
import { runNodeProcess } from '../../process/node-process.ts';
import { version } from '../../version.ts';
import { byronNode } from './node-kind.ts';

export function startCommand(): Command {
  return new Command('start')
    .description('Run a Byron node in the foreground')
    .requiredOption('--home <directory>', 'node home, with config.json, topology.json and genesis.json')
    .addOption(
      new Option('--log-format <format>', 'log format: human-readable text or JSON lines').choices(['text', 'json']),
    )
    .addHelpText('after', '\nExample:\n  $ potoroo byron start --home ./byron-localnet/node-1\n')
    .action(async ({ home, logFormat }: { home: string; logFormat?: 'text' | 'json' }) => {
      // Loaded lazily: the node's libraries are slow to load, and other commands do not need them.
      const { startByronNode } = await import('../../../actors/nodes/byron.ts');
      await runNodeProcess({ home, version: version(), logFormat }, byronNode(startByronNode));
    });
}
