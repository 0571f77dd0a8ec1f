import * as z from 'zod';
import type { TraceName } from '#actors/byron/traces.ts';
import type { HttpAddress } from '#runtime/io/http/listen.ts';

const peers = (most: number, standard: number) => z.int().min(0).max(most).default(standard);

/** The `network` section of a Byron node's configuration. */
export const networkConfigSchema = z.strictObject({
  host: z
    .string()
    .min(1)
    .default('127.0.0.1')
    .describe('Listen address for node-to-node connections. Use 0.0.0.0 to accept connections from other machines'),
  port: z
    .int()
    .min(0)
    .max(65_535)
    .default(3_001)
    .describe('TCP port for node-to-node connections. 0 picks a free port'),
  socket: z
    .string()
    .default('')
    .describe('Path of the Unix socket for local clients such as wallets. Empty disables it'),
  topology_file: z
    .string()
    .default('')
    .describe('Topology file, in any of the formats of cardano-node. If empty, no peers are dialled'),
  peer_sharing: z.boolean().default(true).describe('Enable the peer-sharing mini-protocol'),
  max_connections: z
    .int()
    .min(1)
    .max(10_000)
    .default(512)
    .describe('Maximum number of inbound connections. Above 75% of this limit, new connections are delayed by 5 s'),
  known_peers: peers(10_000, 150).describe('Target number of known peers, in addition to those in the topology file'),
  established_peers: peers(1_000, 30).describe('Target number of established (warm or hot) peers'),
  active_peers: peers(1_000, 20).describe('Target number of active (hot) peers, whose chains this node follows'),
  retry_ms: z
    .int()
    .min(100)
    .max(60_000)
    .default(5_000)
    .describe('Delay before a failed peer is dialled again. It doubles with each failure, up to 160 s'),
});
export type NetworkConfig = z.infer<typeof networkConfigSchema>;

/** The actor's start parameters. */
export interface NetworkStart {
  network: NetworkConfig;
  /** Text of the genesis file. */
  genesis: string;
  /** The file in which the listen address is published, and the settings that errors name. */
  listener?: Pick<HttpAddress, 'address_file' | 'settings'>;
  /** This node's entry in a topology file that lists several nodes. */
  nodeId?: number | undefined;
  traces?: readonly TraceName[];
}
