import type { RelayRole } from '#nodes/relays.ts';
import { resolveHome, type TargetFlags, withHome } from '../client/resolve-node.ts';
import { Command } from '../command.ts';

/** The `start` subcommand of `servicer`, `gateway` and `fisherman`. */
export function relayRoleStartCommand(role: RelayRole): Command {
  return withHome(new Command('start'))
    .description(`Run a ${role} as a separate process until interrupted`)
    .notes(`
Reads the "${role}" section of config.json and the keys in keys/${role} of the home. It queries the node at ${role}.node_url, or
the home's own node if that is empty. To run the ${role} inside the node's process instead, set ${role}.enabled to true.
`)
    .examples(`potoroo ${role} start --home ./${role}`)
    .action(async (flags: TargetFlags) => {
      const { home } = resolveHome(flags);
      // Imported lazily, because the actors are slow to load and other commands do not need them.
      const { serveRelays } = await import('./serve.ts');
      await serveRelays(role, home);
    });
}
