import { equalBytes, toHex } from '../../chain/encoding/hex.ts';
import { type Actor, encodeActor, isActive } from '../../chain/state/actor.ts';
import { actorBytes } from '../../chain/state/state-size.ts';
import type { ChangeSet } from '../../persistence/protocol.ts';
import { type WriteJournal, writeEntry } from './growth/write-journal.ts';

/** A block's changes to the actors of one type, overlaid on the parent's state. Keyed by hex address. */
export class ActorOverlay {
  readonly #parent: ReadonlyMap<string, Actor>;
  readonly #now: Map<string, Actor>;
  readonly #written = new Set<string>();
  #active: number;
  /** The number of staked actors that the block did not read. */
  readonly #others: number;
  readonly #journal: WriteJournal | undefined;

  /** @param staked the total in the parent's state, if the map holds only some of them */
  constructor(parent: ReadonlyMap<string, Actor>, staked = parent.size, journal?: WriteJournal) {
    this.#journal = journal;
    this.#parent = parent;
    this.#now = new Map(parent);
    this.#active = [...parent.values()].filter(isActive).length;
    this.#others = staked - parent.size;
  }

  get size(): number {
    return this.#now.size + this.#others;
  }

  /** As it was before the block. */
  before(address: string): Actor | undefined {
    return this.#parent.get(address);
  }

  get(address: string): Actor | undefined {
    return this.#now.get(address);
  }

  /** Ordered by address, so that all nodes iterate in the same order. */
  list(): Actor[] {
    return [...this.#now].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, actor]) => actor);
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
    const written = [...this.#written].sort();
    const actors = written.map((address) => this.#now.get(address)).filter((actor) => actor !== undefined);
    const gone = written.map((address) => (this.#now.has(address) ? undefined : this.#parent.get(address)));
    return {
      actors: actors
        .map((actor) => ({ actor, before: this.#parent.get(toHex(actor.address)) }))
        .filter(({ actor, before }) => !isSame(actor, before))
        .map(({ actor, before }) => finish(actor, before)),
      removedActors: gone.filter((actor) => actor !== undefined).map(({ type, address }) => ({ type, address })),
    };
  }

  #set(address: string, actor: Actor | undefined): void {
    const before = this.#now.get(address);
    const activated = Number(actor !== undefined && isActive(actor)) - Number(before !== undefined && isActive(before));
    this.#active += activated;
    this.#journal?.record(() => {
      this.#active -= activated;
    });
    writeEntry(this.#journal, { values: this.#now, written: this.#written }, [address, actor], actorBytes);
  }
}

function isSame(actor: Actor, other: Actor | undefined): boolean {
  return other !== undefined && equalBytes(encodeActor(actor), encodeActor(other));
}
