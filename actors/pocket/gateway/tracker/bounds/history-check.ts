import { max } from '#chain/encoding/bigint.ts';
import type { Clock } from '#runtime/clock.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import type { Account } from '../../accounts/account.ts';
import type { Backend } from '../../route-picker.ts';
import { reaches } from '../core/height.ts';
import type { HistoryNeed } from '../core/history.ts';
import { FIRST_BLOCKS, type HistoryRecord, type Sample } from '../core/history-record.ts';
import { hasData } from '../core/summary.ts';
import type { Evidence } from '../core/verify.ts';
import type { Probes } from '../probes.ts';
import { SampleSearch } from './sample-search.ts';

/** Searches for each service and kind of data. One that finds nothing asks every backend several times. */
const SEARCH_RATE = { perSecond: 1 / 300, burst: 3 };
const MAX_SEARCH_KEYS = 10_000;

/** An answer that lacks data if its backend has pruned. */
export interface HistoryQuery {
  readonly backend: Backend;
  readonly seats: readonly Backend[];
  readonly need: HistoryNeed;
  /** The announced height. */
  readonly head: bigint;
  /** The part of the client's call that has found nothing, if it can be sent to other backends. */
  readonly own: Sample | undefined;
  /** False for a range with data, which may lack only its beginning. */
  readonly isEmpty: boolean;
  readonly account: Account | undefined;
}

/** Finds out whether a backend keeps old data. Some nodes return nothing for it, and no error. */
export class HistoryCheck {
  readonly #clock: Clock;
  readonly #probes: Probes;
  readonly #budget = new RateLimiter(SEARCH_RATE, MAX_SEARCH_KEYS);
  readonly #searches = new Map<string, Promise<void>>();
  /** The queries for which every servicer has been asked. */
  readonly #searched = new WeakSet<HistoryQuery>();

  constructor(clock: Clock, probes: Probes) {
    this.#clock = clock;
    this.#probes = probes;
  }

  /** Sends the probes that `assess` needs. Returns undefined if there are none. */
  probe(query: HistoryQuery): Promise<void> | undefined {
    if (this.#covers(query.backend, query)) return undefined;
    return this.#search(query)?.then(() => this.#test(query)) ?? this.#test(query);
  }

  assess(query: HistoryQuery): Evidence['history'] {
    if (this.#covers(query.backend, query)) return 'kept';
    const oldest = this.#findOlderSample(query);
    if (oldest === undefined) return this.#assessOldest(query);
    const { isSilent, lacked } = this.#recordOf(query.backend, query);
    return isSilent && reaches(lacked, oldest.number) && query.need.isExact ? 'pruned' : 'unknown';
  }

  /** No backend is known to reach further back than this one, but that may be for lack of a search. */
  #assessOldest(query: HistoryQuery): Evidence['history'] {
    const { backend, seats, need, head, own, isEmpty } = query;
    if (seats.every(({ view }) => view === backend.view)) return 'kept';
    if (this.#searched.has(query)) return own === undefined ? 'assumed' : 'kept';
    if (this.#searches.has(keyOf(query))) return 'unknown';
    if (own === undefined || !isEmpty || !need.isExact) return 'assumed';
    // Nodes that prune keep much less than half of a chain.
    return this.#recordOf(backend, query).hasShown(max(need.first, head / 2n)) ? 'assumed' : 'unknown';
  }

  #recordOf({ view }: Backend, { need }: HistoryQuery): HistoryRecord {
    return view.historyOf(need.method, this.#clock.monotonicMs());
  }

  #covers(backend: Backend, query: HistoryQuery): boolean {
    return backend.view.isCredible && this.#recordOf(backend, query).covers(query.need.first, query.head);
  }

  /** The oldest data of any servicer, unless the backend has shown data as old. */
  #findOlderSample(query: HistoryQuery): Sample | undefined {
    const own = this.#recordOf(query.backend, query).sample;
    let oldest = own;
    for (const seat of query.seats) {
      const { sample } = this.#recordOf(seat, query);
      if (sample === undefined || !seat.view.isCredible) continue;
      if (oldest === undefined || sample.number < oldest.number) oldest = sample;
    }
    return oldest === own ? undefined : oldest;
  }

  /** Looks for a backend that has the data, unless one is known. Concurrent calls share a search. */
  #search(query: HistoryQuery): Promise<void> | undefined {
    const { backend, seats, need, head, own, account } = query;
    if (seats.some((seat) => this.#covers(seat, query))) return undefined;
    const [key, nowMs] = [keyOf(query), this.#clock.monotonicMs()];
    const others = seats.filter(
      ({ view, reputation }) => view !== backend.view && view.isCredible && !reputation.isDown(nowMs),
    );
    if (this.#searches.has(key) || others.length === 0 || !this.#budget.take(key, 1, nowMs))
      return this.#searches.get(key);
    const search = new SampleSearch(this.#probes, need);
    const known = this.#findOlderSample(query) ?? this.#recordOf(backend, query).sample;
    const lookups = search.listLookups(head, known?.number ?? head);
    if (own !== undefined)
      lookups.push(async (one) => (one === backend ? undefined : search.repeat(own, account)(one)));
    lookups.push(...search.listWideLookups(head, known?.number ?? head));
    const running = search
      .run(lookups, [backend, ...others], (one, sample) => this.#recordOf(one, query).noteSample(sample, head))
      .then(() => {
        if (!search.hasFailures && others.length >= seats.length - 1) this.#searched.add(query);
      })
      .finally(() => this.#searches.delete(key));
    this.#searches.set(key, running);
    return running;
  }

  /** Asks the backend for older data that another one has returned. */
  #test(query: HistoryQuery): Promise<void> | undefined {
    const record = this.#recordOf(query.backend, query);
    const sample = this.#findOlderSample(query);
    if (sample === undefined || this.#covers(query.backend, query)) return undefined;
    record.test ??= this.#runTest(query, record, sample).finally(() => {
      record.test = undefined;
    });
    return record.test;
  }

  async #runTest({ backend, need, head }: HistoryQuery, record: HistoryRecord, sample: Sample): Promise<void> {
    const isNew = !reaches(record.lacked, sample.number);
    if (isNew) {
      const response = await this.#probes.send(backend, 'archival', need.method, sample.params);
      if (response === undefined) return;
      if (hasData(response.result)) return record.noteSample(sample, head);
      record.noteLack(sample.number, response.refusal === undefined);
    }
    // It may still have this block, also if the sample is later: that may be a log that only some software has.
    if (!need.isExact || (!isNew && reaches(record.lacked, need.first))) return;
    const found = await new SampleSearch(this.#probes, need).upTo(max(need.first, FIRST_BLOCKS))?.(backend);
    if (found !== undefined) record.noteSample(found, head);
  }
}

function keyOf({ backend, need }: HistoryQuery): string {
  return `${backend.service} ${need.method}`;
}
