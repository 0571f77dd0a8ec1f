import * as z from 'zod';
import { normalizeHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { findAddressProblem, isPeerId } from './core/address.ts';
import { isValidatorAddress } from './core/peer-rules.ts';

const EXAMPLE = 'expected an address such as /ip4/203.0.113.7/tcp/42069 or /dns4/node.example.org/tcp/42069';

const listenAddress = addressFor('listen');
const address = addressFor('dial');
const privatePeer = z.string().refine((text) => isPeerId(text) || isValidatorAddress(normalizeHex(text)), {
  error: 'expected a peer id (12D3Koo…) or a validator address of 40 hex digits; `potoroo peer list` shows both',
});

/** The `p2p` section of the node's configuration. */
export const p2pConfigSchema = z.strictObject({
  listen: z
    .array(listenAddress)
    .max(16)
    .default(['/ip4/127.0.0.1/tcp/42069'])
    .describe(
      'Multiaddrs to listen on. Port 0 picks a free port. Use /ip4/0.0.0.0/tcp/42069 to accept peers from other machines',
    ),
  announce: z
    .array(address)
    .max(16)
    .default([])
    .describe(
      'Multiaddrs to advertise instead of the listen addresses, for a node behind NAT or a proxy, or in a container',
    ),
  peers: z
    .array(address)
    .max(1_000)
    .default([])
    .describe(
      'Persistent peers. The node keeps dialling these multiaddrs and discovers other peers through them. Append /p2p/<peer id> to pin a peer',
    ),
  sentries: z
    .array(address)
    .max(4)
    .default([])
    .describe(
      'Multiaddrs of the full nodes that carry the consensus messages of this validator. Each must list it in p2p.private_peers. The node then dials only these, and accepts only these and its own private peers',
    ),
  private_peers: z
    .array(privatePeer)
    .max(64)
    .default([])
    .describe(
      'Peer ids or validator addresses of the peers that always have a connection slot, and whose addresses are never shared. This node is the sentry of those that name it in p2p.sentries',
    ),
  key_file: z
    .string()
    .min(1)
    .describe('Path of the node key (not the validator key). Created with mode 0600 on first start'),
  discover: z
    .boolean()
    .default(true)
    .describe(
      'Enable peer exchange. If false, the node dials only the configured peers and shares none. Its peers still share its address. Loopback addresses are shared only on the same machine, and private ones only within a private network',
    ),
  peers_file: z
    .string()
    .default('')
    .describe('Path of the address book, which keeps known peers across restarts. Empty disables it'),
  rules_file: z
    .string()
    .default('')
    .describe('Path of the file that keeps the changes of `potoroo peer`. Empty keeps them in memory only'),
  max_connections: z
    .int()
    .min(8)
    .max(10_000)
    .default(256)
    .describe(
      'Maximum number of connections. It is raised automatically if all validators, their sentries and the observers do not fit. At the limit, unauthenticated peers are evicted first, then non-validators',
    ),
  max_observers: z
    .int()
    .min(0)
    .max(10_000)
    .default(32)
    .describe('Maximum number of non-validator peers, capped at half of max_connections. Further ones are refused'),
  tree: z
    .enum(['auto', 'always', 'off'])
    .default('auto')
    .describe(
      "When this validator, as the leader, broadcasts through a RainTree. auto: with at least 9 other validators, if direct sending would take 3 MB or more. It forwards other leaders' broadcasts in every mode",
    ),
  certificate_ttl_ms: z
    .int()
    .min(60_000)
    .max(7 * 86_400_000)
    .default(3_600_000)
    .describe(
      "Lifetime of the certificates that prove this node's validator key to peers. They are renewed after two thirds of it",
    ),
});
export type P2pConfig = z.infer<typeof p2pConfigSchema>;

/** The actor's start parameters. */
export interface P2pStart {
  p2p: P2pConfig;
  genesis: Genesis;
}

function addressFor(use: 'listen' | 'dial'): z.ZodType<string, string> {
  return z.string().superRefine((text, context) => {
    const fault = findAddressProblem(text, use);
    if (fault !== undefined) context.addIssue({ code: 'custom', message: `${fault}; ${EXAMPLE}` });
  });
}
