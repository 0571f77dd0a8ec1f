import { LruMap } from '../../../../../wasm/lru.ts';
import { type Actor, NO_HEIGHT } from '../../../chain/state/actor.ts';
import type { Claim } from '../../../chain/state/claim.ts';
import type { SessionStart } from '../../../chain/state/session-start.ts';
import { HeightIndex } from './height-index.ts';
import type { RelayLayer } from './layer.ts';

/** The number of sessions whose rankings are cached: enough for all claimable sessions, even if sessions are short. */
const REMEMBERED_LINES = 16;

/** Addresses by service, each list by ascending rank. */
export type Lines = ReadonlyMap<string, readonly Uint8Array[]>;

/**
 * The committed non-validator actors, sessions and claims. They are kept in memory because every block looks some up by
 * key or by due height. The minimum stake limits them to tens of thousands.
 */
export class RelayState {
  readonly actors = new Map<string, Actor>();
  readonly sessions = new Map<bigint, SessionStart>();
  readonly claims = new Map<string, Claim>();
  /** Unstaking actors, by the height at which their stake is paid out. */
  readonly leaving = new HeightIndex();
  /** Paused actors that are not unstaking, by the height at which they were paused. */
  readonly paused = new HeightIndex();
  /** Claims, by settlement height. */
  readonly settling = new HeightIndex();
  /** Rankings by actor type and session seed. They depend on nothing else, so branches share them. */
  readonly lines = new LruMap<string, Lines>(REMEMBERED_LINES);

  /** Applies the changes of a committed block, or the state loaded from the database. */
  apply(layer: RelayLayer): void {
    for (const [name, actor] of layer.actors) {
      this.#plan(this.actors.get(name), name, 'remove');
      this.#plan(actor ?? undefined, name, 'add');
      put(this.actors, name, actor);
    }
    for (const [height, session] of layer.sessions) put(this.sessions, height, session);
    for (const [key, claim] of layer.claims) {
      const before = this.claims.get(key);
      if (before !== undefined) this.settling.remove(before.settleHeight, key);
      if (claim !== null) this.settling.add(claim.settleHeight, key);
      put(this.claims, key, claim);
    }
  }

  #plan(actor: Actor | undefined, name: string, change: 'add' | 'remove'): void {
    if (actor === undefined) return;
    if (actor.unstakingHeight !== NO_HEIGHT) this.leaving[change](actor.unstakingHeight, name);
    else if (actor.pausedHeight !== NO_HEIGHT) this.paused[change](actor.pausedHeight, name);
  }
}

function put<K, V>(map: Map<K, V>, key: K, value: V | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}
