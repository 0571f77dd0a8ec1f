import type { Logger } from 'pino';
import * as z from 'zod';
import type { Clock } from '../runtime/clock.ts';
import { toErrorRecord } from '../runtime/errors.ts';
import type { NodeApi } from './node-api.ts';

const healthSchema = z
  .object({ height: z.int(), block_time: z.string() })
  // The time is empty, and the height negative, while the node's database is unavailable.
  .refine(({ height, block_time }) => height < 0 || !Number.isNaN(Date.parse(block_time)), 'block_time is not a time');
const paramsSchema = z.array(z.object({ parameter_name: z.string(), parameter_value: z.string() }));

/** A network that is older than relays has this parameter from their first height on. */
const OF_RELAYS = 'session_grace';
/** How often the node is asked for its height: a fraction of the quickest blocks. */
const POLL_ms = 250;
/** So much of the time between the last two blocks it is not asked, and a second at most: the next one may be quicker. */
const QUIET_PART = 0.75;
const QUIET_MAX_ms = 1_000;
/** After a failure. */
const REST_ms = 1_000;

/** The tip of the chain as a node sees it, followed. */
export class ChainView {
  readonly #api: Pick<NodeApi, 'ask'>;
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #onHeight: (height: bigint) => void;
  #height = -1n;
  #blockTime_ms = 0;
  /** When the latest block was seen, by the monotonic clock; null where nothing follows from that. */
  #seen_ms: number | null = null;
  #params: ReadonlyMap<string, string> | undefined;
  readonly #waiters = new Set<{ readonly height: bigint; release(): void }>();
  #cancel: () => void = () => undefined;
  #isStopped = false;
  /** So that an outage is one line of the log. */
  #isAway = false;

  constructor(parts: { api: Pick<NodeApi, 'ask'>; clock: Clock; log: Logger; onHeight?: (height: bigint) => void }) {
    this.#api = parts.api;
    this.#clock = parts.clock;
    this.#log = parts.log;
    this.#onHeight = parts.onHeight ?? (() => undefined);
  }

  /** Latest committed height; -1 before the node has answered. */
  get height(): bigint {
    return this.#height;
  }

  /** Since the time of the latest block. */
  get age_ms(): number {
    return this.#clock.now() - this.#blockTime_ms;
  }

  /** Governance parameters; undefined before the node has answered, and where relays have not begun yet. */
  get params(): ReadonlyMap<string, string> | undefined {
    return this.#params;
  }

  start(): void {
    void this.#look();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
    for (const waiter of this.#waiters) waiter.release();
  }

  /** Resolves when the height is there, or the time is over. */
  async reached(height: bigint, timeout_ms: number): Promise<void> {
    if (this.#height >= height) return;
    await new Promise<void>((resolve) => {
      const release = (): void => {
        cancel();
        this.#waiters.delete(waiter);
        resolve();
      };
      const waiter = { height, release };
      const cancel = this.#clock.after(timeout_ms, release);
      this.#waiters.add(waiter);
    });
  }

  async #look(): Promise<void> {
    let rest_ms = POLL_ms;
    try {
      const { height, block_time } = await this.#api.ask('/v1/health', null, healthSchema);
      this.#isAway = false;
      // The node's database may be away for a moment.
      if (height >= 0 && BigInt(height) !== this.#height) {
        this.#params ??= await this.#readParams();
        this.#moved(BigInt(height), Date.parse(block_time));
        rest_ms = this.#quiet_ms();
      }
    } catch (error) {
      rest_ms = REST_ms;
      this.#seen_ms = null;
      if (this.#isStopped) return;
      if (!this.#isAway) this.#log.warn({ error: toErrorRecord(error) }, 'the node does not answer');
      this.#isAway = true;
    }
    if (!this.#isStopped) this.#cancel = this.#clock.after(rest_ms, () => void this.#look());
  }

  #moved(height: bigint, blockTime_ms: number): void {
    this.#height = height;
    this.#blockTime_ms = blockTime_ms;
    for (const waiter of this.#waiters) if (waiter.height <= height) waiter.release();
    this.#onHeight(height);
  }

  #quiet_ms(): number {
    const now_ms = this.#clock.monotonic_ms();
    const gap_ms = now_ms - (this.#seen_ms ?? now_ms);
    this.#seen_ms = now_ms;
    return Math.max(POLL_ms, Math.min(QUIET_PART * gap_ms, QUIET_MAX_ms));
  }

  async #readParams(): Promise<ReadonlyMap<string, string> | undefined> {
    const params = await this.#api.ask('/v1/query/all_chain_params', null, paramsSchema);
    const byName = new Map(params.map((one) => [one.parameter_name, one.parameter_value]));
    return byName.has(OF_RELAYS) ? byName : undefined;
  }
}
