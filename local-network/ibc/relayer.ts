import { basename } from 'node:path';
import { updateIbcConfig } from '#config/ibc.ts';
import { type IbcLocalnetLayout, SIDES } from '../files.ts';
import { LocalNode } from '../local-node.ts';
import type { LocalnetHost } from '../localnet.ts';
import type { NetworkPair } from './pair.ts';

/** The nodes are local, and a user is waiting to see the transfer. */
const POLL_INTERVAL_MS = 250;

/** Points ibc.json at the first node of each network, whose port may have changed. Other settings are kept. */
export function writeRelayerConfig(layout: IbcLocalnetLayout, networks: NetworkPair): void {
  updateIbcConfig(layout.relayerConfig, (content) => {
    const chains = { ...content.chains };
    for (const side of SIDES) {
      const url = networks[side].status.nodes[0]!.rpc_url;
      chains[side] = { type: 'potoroo', key_file: basename(layout.relayerKey), ...chains[side], url };
    }
    return { poll_interval_ms: POLL_INTERVAL_MS, ...content, chains };
  });
}

/** `potoroo ibc relay` as a process that is restarted like a node. */
export function relayerProcess(
  { directory, relayerConfig, relayerLog }: Pick<IbcLocalnetLayout, 'directory' | 'relayerConfig' | 'relayerLog'>,
  host: LocalnetHost,
): LocalNode {
  return new LocalNode({
    ...host,
    program: { name: 'the relayer', args: ['ibc', 'relay', '--config', relayerConfig] },
    status: { number: 1, home: directory, log: relayerLog, state: 'stopped', pid: null },
    changed: () => undefined,
  });
}
