import { sha3_256 } from '#wasm/hash/hash.ts';
import { hashMany } from '#wasm/hash/hash-many.ts';
import { compareBytes, toHex } from '../encoding/hex.ts';
import { HASH_BYTES } from '../encoding/sizes.ts';
import { hasRule } from '../governance/versions.ts';
import { type Actor, termAt } from '../state/actor.ts';
import type { SessionStart } from '../state/relays/session-start.ts';
import type { RelayRules } from './relay-rules.ts';
import { sessionParams } from './session-rules.ts';

/**
 * Seat assignment. A session depends only on the state before its first block. The seed, which is the previous block's
 * beacon, ranks the servicers of a service. All applications share that ranking, and each is served by a contiguous
 * range of it.
 */

/** The session that starts at block `height`, or null. @param last the previous session, if any */
export function sessionStartedAt(
  height: bigint,
  parentBeacon: Uint8Array,
  last: SessionStart | undefined,
  { blocksPerSession, version, params }: Pick<RelayRules, 'blocksPerSession' | 'version' | 'params'>,
): SessionStart | null {
  if (last !== undefined && height < last.height + last.blocks) return null;
  // Genesis is not executed, so block 1 records the first session.
  const start = last === undefined ? height - (height % blocksPerSession) : last.height + last.blocks;
  const number = last === undefined ? start / blocksPerSession : last.number + 1n;
  const own = hasRule(version, 'governance') ? sessionParams(params) : [];
  return {
    height: start,
    number,
    blocks: blocksPerSession,
    seed: parentBeacon,
    proofSeed: new Uint8Array(),
    params: own,
  };
}

/** The 32-byte session ID. @param publicKey the application's key */
export function sessionId(
  { height, seed }: Pick<SessionStart, 'height' | 'seed'>,
  service: string,
  publicKey: Uint8Array,
  zone = '',
): Uint8Array {
  return sha3_256(sessionPreimage(height, seed, service, publicKey, zone));
}

/** The ID of an application's session. It covers the zone that the application had when the session began. */
export function applicationSessionId(start: SessionStart, service: string, application: Actor): Uint8Array {
  return sessionId(start, service, application.publicKey, termAt(application, start.height).geoZone);
}

/** Height (little-endian), seed, zone, service and key (as hex in ASCII), as in the earlier implementation. */
export function sessionPreimage(
  height: bigint,
  seed: Uint8Array,
  service: string,
  publicKey: Uint8Array,
  zone: string,
): Uint8Array {
  const text = new TextEncoder().encode(`${zone}${service}${toHex(publicKey)}`);
  const preimage = new Uint8Array(8 + seed.length + text.length);
  new DataView(preimage.buffer).setBigUint64(0, height, true);
  preimage.set(seed, 8);
  preimage.set(text, 8 + seed.length);
  return preimage;
}

/** Sorts the candidates by rank. */
export function rankServicers<T extends { readonly address: Uint8Array }>(
  seed: Uint8Array,
  candidates: readonly T[],
): T[] {
  const ranks = hashMany(
    'sha3-256',
    candidates.map((one) => rankPreimage(seed, one.address)),
  );
  const ranked = candidates.map((one, i) => ({ one, rank: ranks.subarray(HASH_BYTES * i, HASH_BYTES * (i + 1)) }));
  return ranked.sort((a, b) => compareBytes(a.rank, b.rank)).map(({ one }) => one);
}

export function rankOf(seed: Uint8Array, address: Uint8Array): Uint8Array {
  return sha3_256(rankPreimage(seed, address));
}

function rankPreimage(seed: Uint8Array, address: Uint8Array): Uint8Array {
  const preimage = new Uint8Array(seed.length + address.length);
  preimage.set(seed);
  preimage.set(address, seed.length);
  return preimage;
}

/**
 * Assigns the seats: a range of the ranking that starts at a position given by the session ID and wraps around. If
 * there are no more servicers than seats, all are seated.
 * @param near a subset of the ranking that fills half of the seats first
 */
export function assignSeats<T>(line: readonly T[], id: Uint8Array, seats: number, near: readonly T[] = []): T[] {
  const drawn = new DataView(id.buffer, id.byteOffset).getBigUint64(0);
  const first = stretch(near, drawn, Math.floor(seats / 2));
  return [...new Set([...first, ...stretch(line, drawn, seats)])].slice(0, seats);
}

function stretch<T>(line: readonly T[], drawn: bigint, length: number): T[] {
  if (line.length === 0) return [];
  const begin = Number(drawn % BigInt(line.length));
  return Array.from({ length: Math.min(length, line.length) }, (_, i) => line[(begin + i) % line.length]!);
}
