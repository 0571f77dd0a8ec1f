import { Command } from '../../command.ts';
import { usageError } from '../../terminal/terminal.ts';
import { type ConfigFlags, withConfig } from './options.ts';

export function relayCommand(): Command {
  return withConfig(new Command('relay'))
    .description('Relay the packets of the links in ibc.json, and keep their clients alive, until interrupted')
    .option('--once', 'relay the packets that are open now to their acknowledgement or timeout, then exit', false)
    .option('--no-check', 'skip the checks of `potoroo ibc check`')
    .notes(`
It first checks the nodes, accounts and links. The packets of a link that fails wait until it passes, and if all
links fail, it exits. The relayer keeps no state, so it can be killed at any time.
Several relayers can serve one channel.
`)
    .examples('potoroo ibc relay', 'potoroo ibc relay --once --config ./test/ibc.json')
    .action(async ({ config, once, json, check }: ConfigFlags & { once: boolean; check: boolean }) => {
      if (json && !once) throw usageError('--json needs --once. For a log in JSON, set log.format in ibc.json');
      // Imported lazily, because the actors are slow to load and other commands do not need them.
      const { relayOnce, serveRelayer } = await import('./relay.ts');
      await (once ? relayOnce(config, json, check) : serveRelayer(config, check));
    });
}
