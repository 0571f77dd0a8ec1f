import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { linkNetworks } from '#cli/commands/localnet/ibc/link.ts';
import { updateIbcConfig } from '#config/ibc.ts';
import { ibcLocalnetLayout, type Side } from '#local-network/files.ts';
import { relayerProcess } from '#local-network/ibc/relayer.ts';
import type { LocalNode } from '#local-network/local-node.ts';
import { ONE_THREAD_BIN } from '#test/support/command.ts';
import type { Pair } from './pair.ts';

/**
 * Links the networks, and starts two relayers with the default settings and different keys. Relayer n talks to node n
 * of each side, or to its only node.
 * @param note is called if a relayer exits without being killed
 */
export async function startRelayers(pair: Pair, note: (text: string) => void): Promise<LocalNode[]> {
  const layouts = [0, 1].map((index) => {
    const own = ibcLocalnetLayout(join(pair.directory, `relayer-${index + 1}`));
    const chain = ({ nodes, layout, accounts }: Pair[Side]) => ({
      type: 'potoroo' as const,
      url: nodes[index % nodes.length]!.rpc_url,
      key_file: join(layout.accounts, `${accounts[index]}.json`),
    });
    mkdirSync(own.directory);
    updateIbcConfig(own.relayerConfig, () => ({
      chains: { a: chain(pair.a), b: chain(pair.b) },
      log: { format: 'json' },
    }));
    return own;
  });
  const link = await linkNetworks(layouts[0]!, () => undefined);
  updateIbcConfig(layouts[1]!.relayerConfig, (content) => ({ ...content, links: [link] }));
  const relayers = layouts.map((layout) => relayerProcess(layout, { script: ONE_THREAD_BIN, note }));
  for (const relayer of relayers) pair.defer(() => relayer.stop());
  await Promise.all(relayers.map((relayer) => relayer.start()));
  return relayers;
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
