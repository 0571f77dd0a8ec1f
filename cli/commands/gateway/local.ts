import { MAX_BACKENDS } from '../../../local-network/setup/backend-urls.ts';
import { Command } from '../../command.ts';
import { wholeNumber } from '../../terminal/numbers.ts';

export function localCommand(): Command {
  return new Command('local')
    .description('Run a gateway in front of your own URLs, on a local network of one node')
    .argument('[url...]', `up to ${MAX_BACKENDS} nodes or providers of one chain (default: those of the last start)`)
    .option('--port <n>', 'port to listen on (default: that of the last start, or 8800)', wholeNumber(1, 65_535))
    .option('--dir <directory>', 'directory of the network, created on first use', 'local-gateway')
    .notes(`
A ws:// or wss:// URL is the WebSocket of the URL before it. Without one, WebSockets use the HTTP URL.

URLs of different chains are refused. One that fails a check gets no calls until it recovers, and \`potoroo status\` names it.

The URLs replace those of the last start. Other settings in node-1/config.json of the directory are preserved.
`)
    .examples(
      'potoroo gateway local http://127.0.0.1:8545',
      'potoroo gateway local http://127.0.0.1:8545 ws://127.0.0.1:8546 https://eth.example.com/v2/KEY',
    )
    .action(async (urls: string[], { dir, port }: { dir: string; port?: number }) => {
      // Imported lazily, because the other gateway commands need no local network.
      const { runLocalGateway } = await import('./run-local.ts');
      await runLocalGateway(dir, urls, port);
    });
}
