import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_SERVICER, type Actor, NO_HEIGHT } from '#chain/state/actor.ts';
import { RECORD_KINDS, type RecordTree, type RecordTypes } from '#chain/state/records.ts';
import { needsRetarget, type Service } from '#chain/state/relays/service.ts';
import type { SessionStart } from '#chain/state/relays/session-start.ts';
import type { ActorKey } from '../../protocol.ts';
import { actorMapKey, type RelayLayer } from './layer.ts';
import type { RelayState } from './relay-state.ts';

/**
 * The relay state at one block: the committed state, overlaid with the changes of the staged blocks up to it. Except
 * for `actorsOfType`, a lookup reads only an index and what those blocks wrote.
 */
export class BranchState {
  readonly committed: RelayState;
  /** Newest first. */
  readonly #layers: readonly RelayLayer[];

  constructor(committed: RelayState, layers: readonly RelayLayer[]) {
    this.committed = committed;
    this.#layers = layers;
  }

  actor(key: ActorKey): Actor | undefined {
    return this.#actor(actorMapKey(key));
  }

  record<T extends RecordTree>(tree: T, key: Uint8Array): RecordTypes[T] | undefined {
    return this.recordByHex(tree, toHex(key));
  }

  /** In ascending order of height. There are only a few. */
  sessions(): SessionStart[] {
    const all = new Map<bigint, SessionStart | null>(this.committed.sessions);
    for (const { sessions } of this.#layers.toReversed()) for (const [height, one] of sessions) all.set(height, one);
    return [...all.values()].filter((one) => one !== null).sort((a, b) => (a.height < b.height ? -1 : 1));
  }

  /** True if the block before the session is committed, so that all branches agree on the session's members. */
  isFinal({ height }: SessionStart): boolean {
    return this.#layers.length === 0 || this.committed.sessions.has(height);
  }

  actorsOfType(type: number): Actor[] {
    return this.#actors(this.committed.actors.keys()).filter((actor) => actor.type === type);
  }

  /** The actors whose stake is paid out at or before this height. */
  leaving(height: bigint): Actor[] {
    const actors = this.#actors(this.committed.leaving.upTo(height));
    return actors.filter(({ unstakingHeight }) => unstakingHeight !== NO_HEIGHT && unstakingHeight <= height);
  }

  /** The actors that have been paused since this height or earlier, and are not unstaking. */
  pausedSince(height: bigint): Actor[] {
    return this.#actors(this.committed.paused.upTo(height)).filter(
      ({ pausedHeight, unstakingHeight }) =>
        unstakingHeight === NO_HEIGHT && pausedHeight !== NO_HEIGHT && pausedHeight <= height,
    );
  }

  /** The claims or reports that are settled at or before this height. */
  due<T extends 'claim' | 'report'>(tree: T, height: bigint): RecordTypes[T][] {
    const records = this.#records(tree, this.committed.settling[tree].upTo(height));
    return records.filter(({ settleHeight }) => settleHeight <= height);
  }

  /** The services that the next session start updates. */
  retargeting(): Service[] {
    return this.#records('service', this.committed.retargeting).filter(needsRetarget);
  }

  serviceCount(): number {
    const { service: committed } = this.committed.records;
    let count = committed.size;
    for (const key of new Set(this.#writtenKeys('service'))) {
      count += Number(this.recordByHex('service', key) !== undefined) - Number(committed.has(key));
    }
    return count;
  }

  /** Those of the service IDs that a servicer of any status is staked for. */
  served(ids: readonly string[]): string[] {
    if (ids.length === 0) return [];
    const written = this.#actors([]).filter(({ type }) => type === ACTOR_SERVICER);
    const staged = new Set(written.flatMap(({ chains }) => chains));
    return [...new Set(ids)].filter((id) => staged.has(id) || this.#isStillServed(id));
  }

  /** Stops at the first servicer that no staged block has changed. */
  #isStillServed(id: string): boolean {
    for (const name of this.committed.serving.get(id) ?? []) if (this.#actor(name)?.chains.includes(id)) return true;
    return false;
  }

  /** The actors with these names, and all that a staged block wrote. */
  #actors(names: Iterable<string>): Actor[] {
    const all = new Set([...names, ...this.#layers.flatMap(({ actors }) => [...actors.keys()])]);
    return [...all].map((name) => this.#actor(name)).filter((actor) => actor !== undefined);
  }

  /** The records with these keys, and all that a staged block wrote. */
  #records<T extends RecordTree>(tree: T, keys: Iterable<string>): RecordTypes[T][] {
    const all = new Set([...keys, ...this.#writtenKeys(tree)]);
    return [...all].map((key) => this.recordByHex(tree, key)).filter((record) => record !== undefined);
  }

  #writtenKeys(tree: RecordTree): string[] {
    return this.#layers.flatMap(({ records }) => [...records[tree].keys()]);
  }

  #actor(name: string): Actor | undefined {
    for (const { actors } of this.#layers) {
      const actor = actors.get(name);
      if (actor !== undefined) return actor ?? undefined;
    }
    return this.committed.actors.get(name);
  }

  encodedDelegator(key: string): Uint8Array | undefined {
    for (const { delegators } of this.#layers) {
      const bytes = delegators.get(key);
      if (bytes !== undefined) return bytes ?? undefined;
    }
    return this.committed.encodedDelegator(key);
  }

  recordByHex<T extends RecordTree>(tree: T, key: string): RecordTypes[T] | undefined {
    if (tree === 'delegator') {
      const bytes = this.encodedDelegator(key);
      return bytes && RECORD_KINDS[tree].decode(bytes);
    }
    for (const { records } of this.#layers) {
      const record = records[tree].get(key);
      if (record !== undefined) return record ?? undefined;
    }
    return this.committed.records[tree].get(key);
  }
}
