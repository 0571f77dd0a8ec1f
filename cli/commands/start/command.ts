import { Option } from 'commander';
import { version } from '#runtime/io/process/version.ts';
import { resolveHome, type TargetFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { runNodeProcess } from '../../process/node-process.ts';
import { pocketNode } from '../../process/pocket-node.ts';
import { usageError } from '../../terminal/terminal.ts';
import { isInMaintenance, MAINTENANCE_VARIABLE, stopForMaintenance, waitInMaintenance } from './maintenance.ts';

interface Flags extends TargetFlags {
  logFormat?: 'text' | 'json';
  haltHeight?: string;
}

export function startCommand(): Command {
  return withNode(new Command('start'))
    .description('Run a node in the foreground')
    .addOption(
      new Option('--log-format <format>', 'log format (default: log.format in config.json)').choices(['text', 'json']),
    )
    .option('--halt-height <height>', 'commit the block of this height, then shut down with exit code 0')
    .notes(`
While the file that ${MAINTENANCE_VARIABLE} names contains "true", this command runs no node and only answers probes.
It exits with 0 when that changes. See docs/operate/kubernetes.md#maintenance.
`)
    .examples('potoroo start', 'potoroo start --home ./localnet/node-1', 'potoroo start --halt-height 120000')
    .action(async ({ logFormat, haltHeight, ...target }: Flags) => {
      const overrides = haltHeight === undefined ? {} : { halt_height: parseHaltHeight(haltHeight) };
      const { home } = resolveHome(target);
      const maintenanceFile = process.env[MAINTENANCE_VARIABLE];
      if (maintenanceFile && (await isInMaintenance(maintenanceFile))) return waitInMaintenance(maintenanceFile, home);
      if (maintenanceFile) void stopForMaintenance(maintenanceFile);
      // Imported here so that other commands do not pay for loading the node.
      const { startNode } = await import('#nodes/pocket.ts');
      await runNodeProcess({ home, version: version(), logFormat }, pocketNode(startNode, overrides));
    });
}

/** @throws USAGE */
function parseHaltHeight(text: string): number {
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw usageError(`--halt-height must be a whole number above 0, not "${text}"`);
}
