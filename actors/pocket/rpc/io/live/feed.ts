import type { ValidatorStake, ValidatorsEvent } from '#api/routes/events.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { Clock } from '#runtime/clock.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import type { Serializable } from '../../core/json.ts';
import type { Queries } from '../queries/queries.ts';
import { HeightEvents } from './height-events.ts';

/** Cache limits for subscribers that lag slightly: heights, and block bytes. Events take several times that much. */
const MAX_KEPT = 64;
const MAX_KEPT_BYTES = 8 * 1024 * 1024;

interface Kept {
  readonly events: Promise<HeightEvents>;
  /** Size of the block, once it is loaded. */
  bytes: number;
}

/** Schedules a query. */
type Pace = <T>(query: () => Promise<T>) => Promise<T>;

/** Loads committed heights for subscribers. Those that need a height at about the same time share one read. */
export class Feed {
  readonly #clock: Clock;
  readonly #queries: Queries;
  readonly #kept = new Map<bigint, Kept>();
  readonly #backfill = new SerialQueue();

  constructor(clock: Clock, queries: Queries) {
    this.#clock = clock;
    this.#queries = queries;
  }

  /** @param tip the latest height @throws BLOCK_NOT_FOUND and other database errors */
  at(height: bigint, tip: bigint): Promise<HeightEvents> {
    const known = this.#kept.get(height);
    if (known !== undefined) return known.events;
    const isPast = tip - height >= MAX_KEPT;
    const kept: Kept = { events: this.#read(height, isPast ? this.#serially : (query) => query()), bytes: 0 };
    this.#kept.set(height, kept);
    kept.events.then(
      ({ block }) => {
        kept.bytes = Number(block.size_bytes);
        this.#forgetOldest();
      },
      // A failed read is not cached.
      () => this.#kept.delete(height),
    );
    return kept.events;
  }

  /** Called when there are no subscribers. */
  clear(): void {
    this.#kept.clear();
  }

  /** Past heights are read one query at a time, so they do not delay new blocks or other requests. */
  readonly #serially: Pace = (query) => this.#backfill.run(query);

  #forgetOldest(): void {
    let bytes = [...this.#kept.values()].reduce((sum, kept) => sum + kept.bytes, 0);
    for (const [height, kept] of this.#kept) {
      if (this.#kept.size <= MAX_KEPT && (bytes <= MAX_KEPT_BYTES || this.#kept.size === 1)) return;
      this.#kept.delete(height);
      bytes -= kept.bytes;
    }
  }

  async #read(height: bigint, pace: Pace): Promise<HeightEvents> {
    const { header, ...block } = await pace(() => this.#queries.committed(height));
    const isOther = !equalBytes(header.valSetHash, header.nextValSetHash);
    const page = { offset: 0, limit: block.transactions, sort: 'asc' } as const;
    return new HeightEvents(this.#clock, {
      block: { event: 'block', ...block },
      transactions: () => pace(() => this.#queries.blockTransactions(height, page)),
      changes: () => pace(() => this.#queries.blockChanges(height)),
      validators: async () => (isOther ? pace(() => this.#changeAt(height)) : null),
    });
  }

  async #changeAt(height: bigint): Promise<Serializable<ValidatorsEvent>> {
    const [before, after] = await Promise.all([this.#queries.active(height - 1n), this.#queries.active(height)]);
    const stakesOf = (one: ValidatorStake): string => `${one.staked_amount} ${one.total_stake}`;
    const stakes = new Map(before.map((one) => [one.address, stakesOf(one)]));
    const members = new Set(after.map((one) => one.address));
    const isIn = ({ address }: ValidatorStake): boolean => stakes.has(address);
    return {
      event: 'validators',
      height,
      joined: after.filter((one) => !isIn(one)),
      left: before.filter(({ address }) => !members.has(address)).map(({ address }) => address),
      changed: after.filter((one) => isIn(one) && stakes.get(one.address) !== stakesOf(one)),
    };
  }
}
