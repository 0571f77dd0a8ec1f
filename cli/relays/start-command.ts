import type { RelayRole } from '../../actors/nodes/relays.ts';
import { resolveHome, type TargetFlags, withHome } from '../client/resolve-node.ts';
import { Command } from '../command.ts';

const DESCRIPTIONS: Readonly<Record<RelayRole, string>> = {
  servicer: 'Run a servicer as a separate process until interrupted',
  gateway: 'Run a gateway as a separate process until interrupted',
  fisherman: 'Run a fisherman as a separate process until interrupted',
};

/** The `start` subcommand of `servicer`, `gateway` and `fisherman`. */
export function relayRoleStartCommand(part: RelayRole): Command {
  return withHome(new Command('start'))
    .description(DESCRIPTIONS[part])
    .notes(`
Reads the "${part}" section of config.json and the keys in keys/${part} of the home. It queries the node at ${part}.node_url, or
the home's own node if that is empty. To run the ${part} inside the node's process instead, set ${part}.enabled to true.
`)
    .examples(`potoroo ${part} start --home ./${part}`)
    .action(async (flags: TargetFlags) => {
      const { home } = resolveHome(flags);
      // Imported lazily, because the actors are slow to load and other commands do not need them.
      const { serveRelays } = await import('./serve.ts');
      await serveRelays(part, home);
    });
}
