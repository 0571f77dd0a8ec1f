import { Command, Option } from 'commander';
import { resolveHome, type TargetFlags, withNode } from '../../client/resolve-node.ts';
import { runNodeProcess } from '../../process/node-process.ts';
import { pocketNode } from '../../process/pocket-node.ts';
import { version } from '../../version.ts';

export function startCommand(): Command {
  return withNode(new Command('start'))
    .description('Run a node in the foreground')
    .addOption(
      new Option('--log-format <format>', 'log format (default: log.format in config.json)').choices(['text', 'json']),
    )
    .addHelpText('after', '\nExamples:\n  $ potoroo start\n  $ potoroo start --home ./localnet/node-1\n')
    .action(async ({ logFormat, ...place }: TargetFlags & { logFormat?: 'text' | 'json' }) => {
      const { home } = resolveHome(place);
      // Imported here so that other commands do not pay for loading the node.
      const { startNode } = await import('../../../actors/nodes/pocket.ts');
      await runNodeProcess({ home, version: version(), logFormat }, pocketNode(startNode));
    });
}
