import type { CallResponse } from '../core/rpc/rpc-exchange.ts';
import { memberText } from '../core/rpc/rpc-exchange.ts';
import type { CommonOptions } from '../options.ts';
import type { CallContext, RelayResult } from '../relay-call.ts';
import type { RoutePicker } from '../route-picker.ts';
import type { ChainTracker } from '../tracker/core/chain-tracker.ts';
import type { Probes } from '../tracker/probes.ts';
import {
  type CacheEntry,
  canBecomeFinal,
  type Dependency,
  hitsFor,
  isFresh,
  resolveDependency,
  toFinalEntry,
} from './core/cache-policy.ts';
import { MemoryCache } from './core/memory-cache.ts';
import type { SharedCache } from './shared-cache.ts';

/** If traffic has not shown that a block is final, heights are probed this often. A response waits briefly for that. */
const FINALITY_CHECK_MS = 10_000;
const FINALITY_WAIT_MS = 500;

export interface AnswerCacheOptions extends CommonOptions {
  readonly picker: Pick<RoutePicker, 'findTracker'>;
  readonly probes: Pick<Probes, 'refreshAgreed'>;
  readonly shared: SharedCache | undefined;
}

/** Identifies a call's answer. */
export interface CacheSlot {
  readonly key: string;
  readonly dependency: Dependency;
}

/** Keeps the answers that cannot change, in memory and on Valkey, and those near the tip until the next head. */
export class AnswerCache {
  readonly #options: AnswerCacheOptions;
  readonly #memory = new MemoryCache();
  readonly #finalityChecks = new WeakMap<ChainTracker, { readonly atMs: number; readonly done: Promise<void> }>();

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
    entry.hitsLeft--;
    return entry;
  }

  /** The owners whose answers await another's opinion. */
  findOwners({ key }: CacheSlot): string[] {
    const entry = this.#memory.get(key);
    return entry?.epoch === undefined ? [entry?.owner, entry?.rival].filter((owner) => owner !== undefined) : [];
  }

  /** Copies the entries of other gateways into memory. Returns undefined if there is nothing to wait for. */
  load(slots: readonly CacheSlot[]): Promise<unknown> | undefined {
    const { shared, clock } = this.#options;
    const wanted = shared && slots.filter(({ dependency }) => canBecomeFinal(dependency));
    if (!wanted?.length) return undefined;
    const loads = wanted.map(async ({ key }) => {
      const entry = await shared!.get(key, clock.monotonicMs());
      // An unconfirmed answer that is used up here does not start over.
      if (entry !== undefined && (entry.isConfirmed || this.#memory.get(key) === undefined)) this.#keep(key, entry);
    });
    return Promise.all(loads);
  }

  /** Returns true if the answer cannot change. @param epoch the tracker's when the call was sent */
  async store(
    context: CallContext,
    { key, dependency: asked }: CacheSlot,
    { text, json }: CallResponse,
    { servicer, owner, epoch }: Pick<RelayResult, 'servicer' | 'owner'> & { readonly epoch: number },
  ): Promise<boolean> {
    const { picker, shared, settings, metrics, clock } = this.#options;
    const { cache_ttl_ms, cache_tip_ms } = settings.service(context.service);
    const tracker = picker.findTracker(context.service);
    const dependency = resolveDependency(asked, json.result);
    const result = dependency === 'unknown' || json.error ? undefined : memberText(text, 'result');
    if (result === undefined || tracker === undefined || tracker.isSplit) return false;
    const answer = { result, servicer, owner };
    const isFinal =
      typeof dependency === 'bigint' ? await this.#isFinal(context, tracker, dependency) : dependency === 'nothing';
    const nowMs = clock.monotonicMs();
    if (!isFinal) {
      const entry = { ...answer, isConfirmed: false, epoch, untilMs: nowMs + cache_tip_ms, hitsLeft: hitsFor(true) };
      if (cache_tip_ms > 0) this.#keep(key, entry);
      return false;
    }
    const entry = toFinalEntry(answer, this.#memory.get(key), cache_ttl_ms, nowMs);
    if (entry.hitsLeft === 0) metrics.cacheConflicts.inc({ service: context.service });
    this.#keep(key, entry);
    void shared?.set(key, entry, nowMs);
    return true;
  }

  #keep(key: string, entry: CacheEntry): void {
    this.#memory.set(key, entry, this.#options.settings.config.cache_bytes);
    this.#options.metrics.cacheBytes.set(this.#memory.bytes);
  }

  async #isFinal({ application, service }: CallContext, tracker: ChainTracker, number: bigint): Promise<boolean> {
    const { probes, settings, clock } = this.#options;
    const height = number + BigInt(settings.service(service).finality_depth);
    if (tracker.agreed >= height) return true;
    let check = this.#finalityChecks.get(tracker);
    if (check === undefined || clock.monotonicMs() - check.atMs >= FINALITY_CHECK_MS) {
      const done = new Promise<void>((resolve) => {
        const cancel = clock.after(FINALITY_WAIT_MS, resolve);
        void probes.refreshAgreed(application, service, height).then(resolve).then(cancel);
      });
      check = { atMs: clock.monotonicMs(), done };
      this.#finalityChecks.set(tracker, check);
    }
    await check.done;
    return tracker.agreed >= height;
  }
}
