import { toHex } from '../../../chain/encoding/hex.ts';
import { ACTOR_VALIDATOR, type Actor } from '../../../chain/state/actor.ts';
import { type Claim, decodeClaim } from '../../../chain/state/claim.ts';
import { decodeSessionStart, type SessionStart } from '../../../chain/state/session-start.ts';
import type { ActorKey, ChangeSet } from '../../protocol.ts';

/** A block's changes to the relay state. A null value is a deletion. */
export interface RelayLayer {
  /** All actors except validators, by actorMapKey. */
  readonly actors: ReadonlyMap<string, Actor | null>;
  /** By first height. */
  readonly sessions: ReadonlyMap<bigint, SessionStart | null>;
  /** By hex key. */
  readonly claims: ReadonlyMap<string, Claim | null>;
}

export function actorMapKey({ type, address }: ActorKey): string {
  return `${type}/${toHex(address)}`;
}

/** @throws STATE_* if a value cannot be decoded */
export function buildRelayLayer({
  actors,
  removedActors,
  values,
}: Pick<ChangeSet, 'actors' | 'removedActors' | 'values'>): RelayLayer {
  const written = new Map<string, Actor | null>();
  for (const actor of actors) if (actor.type !== ACTOR_VALIDATOR) written.set(actorMapKey(actor), actor);
  for (const key of removedActors) if (key.type !== ACTOR_VALIDATOR) written.set(actorMapKey(key), null);
  const sessions = new Map<bigint, SessionStart | null>();
  const claims = new Map<string, Claim | null>();
  for (const { tree, key, value } of values) {
    if (tree === 'claim') claims.set(toHex(key), value === null ? null : decodeClaim(value));
    if (tree !== 'session') continue;
    const height = new DataView(key.buffer, key.byteOffset).getBigUint64(0);
    sessions.set(height, value === null ? null : decodeSessionStart(value));
  }
  return { actors: written, sessions, claims };
}
