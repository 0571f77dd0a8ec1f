import assert from 'node:assert/strict';
import type { Logger } from 'pino';
import { getHealth } from '#api/routes/node.ts';
import { setTokenName } from '#api/text/amounts.ts';
import { NETWORK_ID } from '#chain/encoding/canonical.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import type { Clock } from '#runtime/clock.ts';
import { type CodedError, toErrorRecord } from '#runtime/errors.ts';
import { ChainRules } from './chain-rules.ts';
import { networkChangedError } from './network-directory.ts';
import { type Caller, convertAnswer } from './node-api.ts';

/** The interval for polling the node's height. It is a fraction of the shortest block time. */
const POLL_MS = 250;
/** After a new block, polling pauses for this fraction of the last block interval, and for QUIET_MAX_MS at most. */
const QUIET_PART = 0.75;
const QUIET_MAX_MS = 1_000;
/** The delay before polling again after a failure. */
const RETRY_MS = 1_000;

export interface ChainViewOptions {
  readonly api: Caller;
  readonly clock: Clock;
  readonly log: Logger;
  onHeight?(height: bigint): void;
  /** The node belongs to another network now, so everything learned from it is void. Polling has stopped. */
  onNetworkChanged?(error: CodedError): void;
}

/** Follows the tip of the chain by polling a node. */
export class ChainView {
  readonly #options: ChainViewOptions;
  #networkId: string | undefined;
  #height = -1n;
  #blockTimeMs = 0;
  /** Monotonic time at which the latest block was seen; null at the start and after an outage. */
  #seenMs: number | null = null;
  readonly #rules: ChainRules;
  readonly #waiters = new Set<{ readonly height: bigint; release(): void }>();
  #cancel: () => void = () => undefined;
  #isStopped = false;
  /** Ensures that an outage is logged once. */
  #isUnreachable = false;

  constructor(options: ChainViewOptions) {
    this.#options = options;
    this.#rules = new ChainRules(options.api);
  }

  /** The latest committed height; -1 until the node has responded. */
  get height(): bigint {
    return this.#height;
  }

  /** False while the latest query to the node has failed. */
  get isReachable(): boolean {
    return !this.#isUnreachable;
  }

  /** The age of the latest block. */
  get ageMs(): number {
    return this.#options.clock.now() - this.#blockTimeMs;
  }

  /** The governance parameters; undefined until the node has responded and relays have begun. */
  get params(): ReadonlyMap<string, string> | undefined {
    return this.#rules.params;
  }

  /** The rules of the session that starts at this height; undefined if no recent session does. */
  sessionRules(height: bigint): RelayRules | undefined {
    return this.#rules.ofSession(height);
  }

  /** The first height and the rules of the next block's session; undefined in protocol version 1. */
  get nextSession(): { height: bigint; rules: RelayRules } | undefined {
    return this.#rules.sessionAt(this.#height + 1n);
  }

  start(): void {
    void this.#poll();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
    for (const waiter of this.#waiters) waiter.release();
  }

  /** Resolves when the chain reaches the height or the timeout expires, whichever comes first. */
  async reached(height: bigint, timeoutMs: number): Promise<void> {
    if (this.#height >= height) return;
    await new Promise<void>((resolve) => {
      const release = (): void => {
        cancel();
        this.#waiters.delete(waiter);
        resolve();
      };
      const waiter = { height, release };
      const cancel = this.#options.clock.after(timeoutMs, release);
      this.#waiters.add(waiter);
    });
  }

  async #poll(): Promise<void> {
    const { api, clock, log } = this.#options;
    let delayMs = POLL_MS;
    try {
      const { params_hash, network_id, ...health } = await api.call(getHealth);
      const [height, timeMs] = [BigInt(health.height), Date.parse(health.block_time)];
      // The height is negative, and the time empty, while the node's database is unavailable.
      convertAnswer('health', () => assert((height < 0n || timeMs >= 0) && NETWORK_ID.test(network_id)));
      if (!this.#follows(network_id, height)) return;
      this.#isUnreachable = false;
      setTokenName(health.token);
      // A lower block comes from a node that is behind, unless it is newer: then the chain was rolled back.
      if (height > this.#height || (height >= 0n && height < this.#height && timeMs > this.#blockTimeMs)) {
        await this.#rules.update(height, params_hash);
        this.#advance(height, timeMs);
        delayMs = this.#quietMs();
      }
    } catch (error) {
      delayMs = RETRY_MS;
      this.#seenMs = null;
      if (this.#isStopped) return;
      if (!this.#isUnreachable) log.warn({ error: toErrorRecord(error) }, 'cannot query the node; retrying');
      this.#isUnreachable = true;
    }
    if (!this.#isStopped) this.#cancel = clock.after(delayMs, () => void this.#poll());
  }

  /** False if the node's network is no longer the one that this view has followed. */
  #follows(networkId: string, height: bigint): boolean {
    if (this.#networkId !== undefined && this.#networkId !== networkId) {
      this.stop();
      this.#options.onNetworkChanged?.(networkChangedError(this.#networkId, networkId));
      return false;
    }
    if (height >= 0n) this.#networkId = networkId;
    return true;
  }

  #advance(height: bigint, blockTimeMs: number): void {
    this.#height = height;
    this.#blockTimeMs = blockTimeMs;
    for (const waiter of this.#waiters) if (waiter.height <= height) waiter.release();
    this.#options.onHeight?.(height);
  }

  #quietMs(): number {
    const nowMs = this.#options.clock.monotonicMs();
    const gapMs = nowMs - (this.#seenMs ?? nowMs);
    this.#seenMs = nowMs;
    return Math.max(POLL_MS, Math.min(QUIET_PART * gapMs, QUIET_MAX_MS));
  }
}
