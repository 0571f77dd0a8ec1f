/** The commands and responses of `potoroo peer`, which travel over the node's admin socket. */
import * as z from 'zod';

export const DEFAULT_BAN_MS = 86_400_000;
export const LONGEST_BAN_MS = 3_650 * 86_400_000;

/** A multiaddr, a peer id, or a validator address in lower-case hex. */
const peer = z.string().min(1).max(512);

export const peerChangeSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['add', 'remove', 'unban']), peer }),
  z.strictObject({ kind: z.literal('ban'), peer, durationMs: z.int().min(1).max(LONGEST_BAN_MS) }),
]);
export type PeerChange = z.infer<typeof peerChangeSchema>;

export const peerChangeResultSchema = z.object({
  /** What the command applied to: a multiaddr, a peer id or a validator address. */
  peer: z.string(),
  /** False if the node was already in the requested state. */
  changed: z.boolean(),
  /** True if the peer is known to be a validator. */
  validator: z.boolean(),
  /** The end of a ban, in ISO 8601 format. */
  until: z.string().nullable(),
});
export type PeerChangeResult = z.infer<typeof peerChangeResultSchema>;

const peerStatusSchema = z.object({
  /** Empty for an address that has never responded. */
  peer_id: z.string(),
  /** The address of its validator key. Empty until the peer is authenticated. */
  address: z.string(),
  multiaddr: z.string(),
  state: z.enum(['validator', 'observer', 'handshake', 'dialling', 'banned', 'removed']),
  /** `config` is `p2p.peers`. A peer that dialled this node unasked counts as `discovered`. */
  origin: z.enum(['config', 'added', 'discovered']),
  direction: z.string(),
  /** The version of the consensus protocol. */
  version: z.string(),
  /** Consensus messages that wait to be sent to it. */
  queue: z.int(),
  /** The validator addresses whose sentry the peer is. */
  carries: z.array(z.string()),
  /** True if the peer is listed in `p2p.private_peers`. */
  private: z.boolean(),
  /** Penalty points for protocol violations. */
  score: z.int(),
  /** Its network ID. Present only if its last handshake was refused for that. */
  other_network: z.string().optional(),
});
export type PeerStatus = z.infer<typeof peerStatusSchema>;

export const peerListSchema = z.object({
  self: z.object({ peer_id: z.string(), address: z.string(), multiaddrs: z.array(z.string()) }),
  peers: z.array(peerStatusSchema),
  bans: z.array(z.object({ peer: z.string(), until: z.string(), by: z.enum(['operator', 'score']) })),
});
export type PeerList = z.infer<typeof peerListSchema>;
