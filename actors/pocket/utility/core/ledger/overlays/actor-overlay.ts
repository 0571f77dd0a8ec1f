import type { ChangeSet } from '#actors/pocket/persistence/protocol.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { type Actor, encodeActor, isActive } from '#chain/state/actor.ts';
import { actorBytes } from '#chain/state/state-size.ts';
import { Overlay, type ReadKeys } from './overlay.ts';
import type { UndoLog } from './undo-log.ts';

/** A block's changes to the actors of one type, overlaid on the parent's state. Keyed by hex address. */
export class ActorOverlay extends Overlay<Actor> {
  readonly #staked: number;
  #active: number;

  /** @param staked the total in the parent's state, of which the map may hold only some */
  constructor(parent: ReadonlyMap<string, Actor>, read: ReadKeys, staked: number, undoLog?: UndoLog) {
    super('actor', parent, read, undoLog);
    this.#staked = staked;
    this.#active = [...parent.values()].filter(isActive).length;
  }

  get size(): number {
    return this.#staked + this.growth;
  }

  put(actor: Actor): void {
    this.#set(toHex(actor.address), actor);
  }

  remove(address: Uint8Array): void {
    this.#set(toHex(address), undefined);
  }

  /** True if this is the only active actor. */
  isLastActive(actor: Actor): boolean {
    return this.#active === 1 && isActive(actor);
  }

  /**
   * The changed and the removed actors, ordered by address.
   * @param finish maps a changed actor to the value to store
   */
  changes(
    finish: (actor: Actor, before: Actor | undefined) => Actor = (actor) => actor,
  ): Pick<ChangeSet, 'actors' | 'removedActors'> {
    const writes = this.writes();
    const removed = writes.flatMap(({ before, now }) => (before && !now ? before : []));
    return {
      actors: writes.flatMap(({ before, now }) => (now && !isSame(now, before) ? finish(now, before) : [])),
      removedActors: removed.map(({ type, address }) => ({ type, address })),
    };
  }

  #set(address: string, actor: Actor | undefined): void {
    const before = this.get(address);
    const activated = Number(actor !== undefined && isActive(actor)) - Number(before !== undefined && isActive(before));
    this.#active += activated;
    this.undoLog?.record(() => {
      this.#active -= activated;
    });
    this.write(address, actor, actorBytes);
  }
}

/** A missed block is the most frequent change, and needs no encoding to be seen. */
function isSame(actor: Actor, other: Actor | undefined): boolean {
  return other?.missedBlocks === actor.missedBlocks && equalBytes(encodeActor(actor), encodeActor(other));
}
