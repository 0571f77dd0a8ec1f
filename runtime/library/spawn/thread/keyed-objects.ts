/** The keyed objects of one thread. The mailbox runs the calls of a key in turn, so each has its object to itself. */
import type { Clock } from '../../../clock.ts';
import { attempt } from '../../../util/attempt.ts';
import { areSame } from '../store/fields.ts';
import type { GroupCommit } from '../store/group-commit.ts';
import type { SavedObject } from '../store/object-file.ts';
import type { SavedClass } from '../store/saved-class.ts';

/** With a file, objects are evicted early once so many have been used since the last eviction. That bounds the memory. */
const MAX_RECENT = { objects: 50_000, bytes: 32 << 20 };

interface Entry {
  readonly object: object;
  /** What the file has for it, or will have after the next commit. */
  saved: SavedObject | undefined;
  isRunning: boolean;
}

interface Parts {
  readonly clock: Clock;
  readonly idleMs: number | undefined;
  readonly store: { readonly type: SavedClass; readonly commits: Pick<GroupCommit, 'load' | 'save'> } | undefined;
  create(key: string): object;
  dispose(object: object): void;
}

export class KeyedObjects {
  readonly #parts: Parts;
  /** The objects that have had a call since the last eviction, and those that the next one takes. */
  #recent = new Map<string, Entry>();
  #idle = new Map<string, Entry>();
  #recentBytes = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Returns the object for a call. `returned` or `threw` must follow, and `threw` also if `returned` throws. */
  begin(key: string): object {
    const entry = this.#recent.get(key) ?? this.#activate(key);
    entry.isRunning = true;
    return entry.object;
  }

  /**
   * Saves what the call has changed. That includes a new or migrated object, whose fields the call has seen.
   * @param packReply nothing is saved if it throws
   */
  returned<T>(key: string, packReply: () => T): T {
    const { store } = this.#parts;
    const entry = this.#recent.get(key)!;
    const state = store?.type.capture(entry.object);
    const reply = packReply();
    entry.isRunning = false;
    if (state === undefined || isSame(state, entry.saved)) return reply;
    store!.commits.save(key, state);
    this.#recentBytes += state.fields.length - (entry.saved?.fields.length ?? 0);
    entry.saved = state;
    return reply;
  }

  /** Discards the object if the call has changed it. The next call restores it. */
  threw(key: string): void {
    const { store, dispose } = this.#parts;
    const entry = this.#recent.get(key);
    if (entry === undefined) return;
    entry.isRunning = false;
    if (store === undefined || attempt(() => isSame(store.type.capture(entry.object), entry.saved))) return;
    this.#recent.delete(key);
    dispose(entry.object);
  }

  /** For a thread that runs no call. */
  evictAll(): void {
    this.#evict();
    this.#evict();
  }

  #activate(key: string): Entry {
    const { store, idleMs, clock } = this.#parts;
    const entry = this.#idle.get(key) ?? this.#load(key);
    this.#idle.delete(key);
    if (store && (this.#recent.size >= MAX_RECENT.objects || this.#recentBytes >= MAX_RECENT.bytes)) this.#evict();
    this.#recent.set(key, entry);
    this.#recentBytes += key.length + (entry.saved?.fields.length ?? 0);
    if (idleMs !== undefined) this.#cancelTimer ??= clock.after(idleMs, () => this.#evict());
    return entry;
  }

  #load(key: string): Entry {
    const { store, create, dispose } = this.#parts;
    const saved = store?.commits.load(key);
    const object = create(key);
    try {
      store?.type.restore(object, key, saved);
    } catch (error) {
      dispose(object);
      throw error;
    }
    return { object, saved, isRunning: false };
  }

  #evict(): void {
    const { clock, idleMs, dispose } = this.#parts;
    const evicted = this.#idle;
    this.#idle = this.#recent;
    this.#recent = new Map(this.#idle.entries().filter(([, { isRunning }]) => isRunning));
    this.#recentBytes = 0;
    for (const key of this.#recent.keys()) this.#idle.delete(key);
    for (const { object } of evicted.values()) dispose(object);
    this.#cancelTimer?.();
    const isEmpty = this.#idle.size + this.#recent.size === 0;
    this.#cancelTimer = isEmpty || idleMs === undefined ? undefined : clock.after(idleMs, () => this.#evict());
  }
}

function isSame(state: SavedObject, saved: SavedObject | undefined): boolean {
  return state.version === saved?.version && areSame(state.fields, saved.fields);
}
