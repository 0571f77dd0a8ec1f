import { multiaddr } from '@multiformats/multiaddr';
import * as z from 'zod';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { findAddressProblem, isPeerId } from './address.ts';

/** Entries in each list: as many as `p2p.peers` can have. */
export const MAX_RULES = 1_000;

// The file may have been edited by hand, so entries are converted to the canonical form in which they are compared.
const addressSchema = z
  .string()
  .refine((text) => findAddressProblem(text, 'dial') === undefined)
  .transform((text) => multiaddr(text).toString());
const addresses = z.array(addressSchema).max(MAX_RULES).default([]);
const banSchema = z.object({
  peer: z
    .string()
    .transform(normalizeHex)
    .refine((text) => isPeerId(text) || isValidatorAddress(text)),
  until: z.iso.datetime({ offset: true }),
});

/** What the operator has changed with `potoroo peer`. This is also the format of the file. */
export const peerRulesSchema = z.object({
  version: z.literal(1),
  /** Dialled like the addresses in `p2p.peers`. */
  added: addresses,
  /** Addresses in `p2p.peers` that are not dialled. */
  removed: addresses,
  bans: z.array(banSchema).max(MAX_RULES).default([]),
});
export type PeerRules = z.infer<typeof peerRulesSchema>;

export const NO_RULES: PeerRules = { version: 1, added: [], removed: [], bans: [] };

export function isValidatorAddress(text: string): boolean {
  return /^[0-9a-f]{40}$/.test(text);
}

/** The addresses that the node keeps dialling. */
export function persistentPeers({ added, removed }: PeerRules, configured: readonly string[]): string[] {
  return [...new Set([...configured.filter((address) => !removed.includes(address)), ...added])];
}

/** @throws PEER_RULES_FULL */
export function withAdded(rules: PeerRules, address: string, configured: readonly string[]): PeerRules {
  const removed = rules.removed.filter((one) => one !== address);
  const isListed = configured.includes(address) || rules.added.includes(address);
  return { ...rules, removed, added: isListed ? rules.added : append(rules.added, address, 'added peers') };
}

/** A removal is kept only while its address is configured, so the list cannot outgrow `p2p.peers`. */
export function withRemoved(rules: PeerRules, gone: readonly string[], configured: readonly string[]): PeerRules {
  return {
    ...rules,
    added: rules.added.filter((address) => !gone.includes(address)),
    removed: [...new Set(configured)].filter((address) => gone.includes(address) || rules.removed.includes(address)),
  };
}

/** Replaces an earlier ban of the peer. @throws PEER_RULES_FULL */
export function withBan(rules: PeerRules, peer: string, untilMs: number, nowMs: number): PeerRules {
  const others = activeBans(withoutBans(rules, [peer]), nowMs);
  return { ...rules, bans: append(others, { peer, until: new Date(untilMs).toISOString() }, 'bans') };
}

export function withoutBans(rules: PeerRules, peers: readonly string[]): PeerRules {
  return { ...rules, bans: rules.bans.filter(({ peer }) => !peers.includes(peer)) };
}

export function activeBans({ bans }: PeerRules, nowMs: number): PeerRules['bans'] {
  return bans.filter(({ until }) => Date.parse(until) > nowMs);
}

function append<T>(list: readonly T[], item: T, what: string): T[] {
  if (list.length < MAX_RULES) return [...list, item];
  throw new CodedError('PEER_RULES_FULL', `the node already has ${MAX_RULES} ${what}. Remove some first`);
}
