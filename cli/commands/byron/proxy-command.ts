import { join } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { Command } from '../../command.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { usageError } from '../../terminal/terminal.ts';
import { collectPeer, type HostAndPort, parseListenAddress } from './addresses.ts';
import { addNodeOptions, type NodeFlags, runByronNode } from './node-options.ts';

interface ProxyFlags extends NodeFlags {
  readonly legacyListen?: HostAndPort;
  readonly legacyPeer?: readonly HostAndPort[];
  readonly legacyFirstBlock?: string;
  readonly legacyMaxConnections: number;
}

export function proxyCommand(): Command {
  return addNodeOptions(new Command('proxy'))
    .description("Run a Byron node that also exchanges blocks and transactions with cardano-sl's old network")
    .option(
      '--legacy-listen <host:port>',
      'accept old nodes at this address; port 0 picks a free one',
      parseListenAddress,
    )
    .option('--legacy-peer <host:port>', 'old node to dial and follow; repeatable', collectPeer)
    .option(
      '--legacy-first-block <hash>',
      "hash of the network's first boundary block (default: derived from the genesis file)",
      parseHash,
    )
    .option('--legacy-max-connections <n>', 'limit on inbound connections of old nodes', wholeNumber(1, 1_024), 64)
    .notes(`
At least one of --legacy-listen and --legacy-peer is required. Peers in the new network come from the topology file.
A lost --legacy-peer is dialled again after network.retry_ms. The delay doubles with each failure, up to 160 s.

An old node can have 64 conversations open, and ask for 2200 headers or blocks in a range, with 128 checkpoints.
A message can have 4 MB for a block or a list of headers, 66 kB for a transaction or an announcement, and otherwise
5 kB. The node has 15 s for the handshake, 30 s to respond and 60 s to read a response. It is dropped after 2 to 4
minutes of silence. One host can use a quarter of --legacy-max-connections.
`)
    .examples(
      'potoroo byron proxy --home ./proxy --legacy-listen 0.0.0.0:3000 --legacy-peer 203.0.113.7:3000',
      'potoroo byron proxy --home ./proxy --legacy-peer 203.0.113.7:3000 --legacy-peer 203.0.113.8:3000',
    )
    .action((flags: ProxyFlags) => {
      const { legacyListen: listen, legacyPeer: peers = [] } = flags;
      if (listen === undefined && peers.length === 0)
        throw usageError('a proxy needs --legacy-listen HOST:PORT, --legacy-peer HOST:PORT, or both');
      const legacy = { listen, peers, firstBlock: flags.legacyFirstBlock, maxConnections: flags.legacyMaxConnections };
      return runByronNode(flags, (config, { run }) => ({
        ...config,
        legacy: { ...legacy, retryMs: config.network.retry_ms, addressFile: join(run, 'legacy.url') },
      }));
    });
}

function parseHash(text: string): string {
  if (!/^[0-9a-f]{64}$/i.test(text)) throw new InvalidArgumentError('Expected a block hash of 64 hexadecimal digits.');
  return text.toLowerCase();
}
