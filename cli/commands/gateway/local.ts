import { MAX_BACKENDS } from '#local-network/setup/backend-urls.ts';
import { Command } from '../../command.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import type { LocalFlags } from './run-local.ts';

export function localCommand(): Command {
  return new Command('local')
    .description('Run a gateway in front of your own URLs, without a chain')
    .argument('[url...]', `up to ${MAX_BACKENDS} nodes or providers of one chain (default: those of the last start)`)
    .option('--port <n>', 'port to listen on (default: that of the last start, or 8800)', wholeNumber(1, 65_535))
    .option('--dir <directory>', 'directory of the settings, usage and log, created on first use', 'local-gateway')
    .option(
      '--allow-methods <list>',
      'restricted methods to relay, separated by commas (default: those of the last start, unless a URL is new)',
    )
    .notes(`
A ws:// or wss:// URL is the WebSocket of the URL before it. Without one, WebSockets use the HTTP URL.

URLs of different chains are refused. One that fails a check gets no calls until it recovers, and \`potoroo status\` names it.

Only methods that are known to read or to submit something already signed are relayed, unless --allow-methods names others. An empty list ends that, and so does a start with a new URL.

The URLs replace those of the last start. Other settings in node-1/config.json of the directory are preserved.
`)
    .examples(
      'potoroo gateway local http://127.0.0.1:8545',
      'potoroo gateway local http://127.0.0.1:8545 ws://127.0.0.1:8546 https://eth.example.com/v2/KEY',
      "potoroo gateway local http://127.0.0.1:8545 --allow-methods 'eth_sendTransaction,anvil_*,evm_*'",
    )
    .action(async (urls: string[], flags: LocalFlags) => {
      // This overwrites the arguments, in which `ps` would show a provider's key to every user of the machine.
      process.title = 'potoroo gateway local';
      // Imported lazily, because the other gateway commands need no actors.
      const { runLocalGateway } = await import('./run-local.ts');
      await runLocalGateway(urls, flags);
    });
}
