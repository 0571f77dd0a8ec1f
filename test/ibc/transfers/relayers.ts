import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadIbcConfig, updateIbcConfig } from '../../../config/ibc.ts';
import { type IbcLocalnetLayout, ibcLocalnetLayout, type Side } from '../../../local-network/files.ts';
import type { NetworkPair } from '../../../local-network/ibc/pair.ts';
import { relayerProcess } from '../../../local-network/ibc/relayer.ts';
import type { LocalNode } from '../../../local-network/local-node.ts';
import type { LocalnetHost } from '../../../local-network/localnet.ts';

/** Two relayers of the linked networks, with the default settings. Relayer n talks to node n of each side. */
export function createRelayers(layout: IbcLocalnetLayout, networks: NetworkPair, host: LocalnetHost): LocalNode[] {
  const { links } = loadIbcConfig(layout.relayerConfig);
  return [1, 2].map((number) => {
    const own = ibcLocalnetLayout(join(layout.directory, `relayer-${number}`));
    const chain = (side: Side) => ({
      type: 'potoroo' as const,
      url: networks[side].member(number).node.status.rpc_url,
      key_file: number === 1 ? layout.relayerKey : layout[side].ownerKey,
    });
    mkdirSync(own.directory);
    updateIbcConfig(own.relayerConfig, () => ({
      chains: { a: chain('a'), b: chain('b') },
      links,
      log: { format: 'json' },
    }));
    return relayerProcess(own, host);
  });
}

/** Reads a relayer's log, because its metrics end with each kill. Failures are counted by error code. */
export function countRelayed(log: string): { messages: number; failures: Record<string, number> } {
  const counts = { messages: 0, failures: {} as Record<string, number> };
  // A kill can cut a line short.
  for (const line of readFileSync(log, 'utf8').split('\n')) {
    const code = /"error":\{.*?"code":"(\w+)"/.exec(line)?.[1];
    if (code !== undefined) counts.failures[code] = (counts.failures[code] ?? 0) + 1;
    else if (line.includes('"relayed"')) counts.messages += Number(/"packets":(\d+)/.exec(line)?.[1] ?? 0);
  }
  return counts;
}
