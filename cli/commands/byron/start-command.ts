import { Command } from '../../command.ts';
import { addNodeOptions, type NodeFlags, runByronNode } from './node-options.ts';

export function startCommand(): Command {
  return addNodeOptions(new Command('start'))
    .description('Run a Byron node in the foreground')
    .notes(`
Either --home or --config is required. Without --home, the node keeps its own files in DATABASE-PATH.potoroo, or beside
the configuration file if there is no --database-path.
`)
    .examples(
      'potoroo byron start --home ./byron-localnet/node-1',
      'potoroo byron start --config configuration.yaml --topology topology.json --database-path db --port 3001',
    )
    .action((flags: NodeFlags) => runByronNode(flags));
}
