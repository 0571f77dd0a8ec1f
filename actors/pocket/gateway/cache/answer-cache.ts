import { memberText } from '../core/rpc/rpc-exchange.ts';
import type { CommonOptions } from '../options.ts';
import type { Answer, CallContext } from '../relay-call.ts';
import type { RoutePicker } from '../route-picker.ts';
import type { Heads } from '../tracker/heads.ts';
import { type CacheEntry, hitsFor, isFresh, toFinalEntry } from './core/cache-policy.ts';
import { MemoryCache } from './core/memory-cache.ts';
import type { SharedCache } from './shared-cache.ts';

export interface AnswerCacheOptions extends CommonOptions {
  readonly picker: RoutePicker;
  readonly heads: Heads;
  readonly shared: SharedCache | undefined;
}

/** Identifies a call's answer. */
export interface CacheSlot {
  readonly key: string;
  /** Relays are shared only within an application, which pays for them. */
  readonly flightKey: string;
  /** Only a miss needs to know. */
  canBecomeFinal(): boolean;
}

/** Keeps the answers that cannot change, in memory and on Valkey, and those near the tip until the next head. */
export class AnswerCache {
  readonly #options: AnswerCacheOptions;
  readonly #memory = new MemoryCache();

  constructor(options: AnswerCacheOptions) {
    this.#options = options;
  }

  /** Returns an entry that may be served, and counts that use. */
  take(service: string, { key }: CacheSlot): CacheEntry | undefined {
    const entry = this.#memory.get(key);
    const tracker = this.#options.picker.findTracker(service);
    if (entry === undefined || !isFresh(entry, tracker?.epoch ?? 0, this.#options.clock.monotonicMs()))
      return undefined;
    if (!entry.isConfirmed && tracker?.isDiscredited(entry.servicer)) return undefined;
    // Another gateway may be further. A client that saw its block here would then read backwards.
    if (entry.height > (tracker?.tags.latest.announced ?? -1n)) return undefined;
    entry.hitsLeft--;
    return entry;
  }

  /** The owners whose answers await another's opinion. */
  findOwners({ key }: CacheSlot): string[] {
    const entry = this.#memory.get(key);
    return entry?.epoch === undefined ? [entry?.owner, entry?.rival].filter((owner) => owner !== undefined) : [];
  }

  /** Copies the entries of other gateways into memory. Returns undefined if there is nothing to wait for. */
  load(context: CallContext, slots: readonly CacheSlot[]): Promise<unknown> | undefined {
    const { shared, picker, clock } = this.#options;
    const wanted = shared && slots.filter((slot) => slot.canBecomeFinal());
    if (!wanted?.length) return undefined;
    const loads = wanted.map(async ({ key }) => {
      const entry = await shared!.get(key, clock.monotonicMs());
      // An unconfirmed answer that is used up here does not start over.
      if (entry !== undefined && (entry.isConfirmed || this.#memory.get(key) === undefined)) this.#keep(key, entry);
      const announced = picker.findTracker(context.service)?.tags.latest.announced ?? -1n;
      if (entry !== undefined && entry.height > announced) await this.#refresh(context);
    });
    return Promise.all(loads);
  }

  store(context: CallContext, { key }: CacheSlot, { text, servicer, owner, height, isFinal, epoch }: Answer): void {
    const { service } = context;
    const { shared, settings, metrics, clock } = this.#options;
    const { cache_ttl_ms, cache_tip_ms } = settings.service(service);
    const result = isFinal || (epoch !== undefined && cache_tip_ms > 0) ? memberText(text, 'result') : undefined;
    if (result === undefined || result === 'null') return;
    const [answer, nowMs] = [{ result, servicer, owner, height: height ?? -1n }, clock.monotonicMs()];
    const entry = isFinal
      ? toFinalEntry(answer, this.#memory.get(key), cache_ttl_ms, nowMs)
      : { ...answer, isConfirmed: false, epoch: epoch!, untilMs: nowMs + cache_tip_ms, hitsLeft: hitsFor(true) };
    if (entry.hitsLeft === 0) metrics.cacheConflicts.inc({ service });
    this.#keep(key, entry);
    if (!isFinal || shared === undefined) return;
    // State that is named by a hash has no number. Once its hint is settled, the announced height covers it.
    void Promise.resolve(height === undefined ? this.#refresh(context) : entry.height).then((covered) =>
      shared.set(key, { ...entry, height: covered }, nowMs),
    );
  }

  /** Returns the announced height. */
  async #refresh({ application, service }: CallContext): Promise<bigint> {
    const { picker, heads } = this.#options;
    const seats = await picker.seats(application, service).catch(() => []);
    if (seats.length > 0) await heads.refresh(seats, [{ kind: 'state', block: 'latest' }]);
    return picker.findTracker(service)?.tags.latest.announced ?? -1n;
  }

  #keep(key: string, entry: CacheEntry): void {
    this.#memory.set(key, entry, this.#options.settings.config.cache_bytes);
    this.#options.metrics.cacheBytes.set(this.#memory.bytes);
  }
}
