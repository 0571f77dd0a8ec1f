import { LruMap } from '../../../../../wasm/lru.ts';
import { type Actor, NO_HEIGHT } from '../../../chain/state/actor.ts';
import type { Claim } from '../../../chain/state/claim.ts';
import type { SessionStart } from '../../../chain/state/session-start.ts';
import { HeightIndex } from './height-index.ts';
import type { RelayLayer } from './layer.ts';

/** Sessions whose lines are remembered: those that claims can be about, of a network with short ones. */
const REMEMBERED_LINES = 16;

/** Addresses by service, each list by ascending rank. */
export type Lines = ReadonlyMap<string, readonly Uint8Array[]>;

/**
 * The staked actors but the validators, the sessions and the claims of the committed state: in memory, because every block asks for
 * some by their keys, and for those whose time has come. A stake has a minimum, so there are tens of thousands at most.
 */
export class RelayState {
  readonly actors = new Map<string, Actor>();
  readonly sessions = new Map<bigint, SessionStart>();
  readonly claims = new Map<string, Claim>();
  /** When a stake is paid out. */
  readonly leaving = new HeightIndex();
  /** Since when somebody is paused who does not leave. */
  readonly paused = new HeightIndex();
  /** When a claim is settled. */
  readonly settling = new HeightIndex();
  /** By type of actor and seed of the session. They follow from that alone, so that branches share them. */
  readonly lines = new LruMap<string, Lines>(REMEMBERED_LINES);

  /** Takes over what a committed block wrote, or what the database held. */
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
