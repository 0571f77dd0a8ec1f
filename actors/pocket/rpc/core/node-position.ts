import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { HEIGHT_HEADER, NETWORK_HEADER, PARAMS_HEADER, SYNCING_HEADER } from '#api/routes/route.ts';
import type { Clock } from '#runtime/clock.ts';

/** Requests make the node check its sync state at most this often. None waits for the result. */
const SYNC_CHECK_MS = 1_000;

export type PositionHeaders = Readonly<Record<string, string>>;

/** The response headers that name the node's network and height, and say if it is syncing. They need no SQL. */
export class NodePosition {
  readonly #tip: SharedTip;
  readonly #networkId: string;
  /** Invariant: never above the stored chain. It stands in while persistence hides the tip. */
  #height: bigint | null = null;
  #paramsHeight: bigint | null = null;
  readonly #clock: Clock;
  readonly #checkSyncing: () => Promise<boolean>;
  #isSyncing = false;
  #checkedMs = Number.NEGATIVE_INFINITY;
  /** Null after a change. */
  #headers: PositionHeaders | null = null;

  constructor(networkId: string, tip: SharedTip, clock: Clock, checkSyncing: () => Promise<boolean>) {
    this.#clock = clock;
    this.#checkSyncing = checkSyncing;
    this.#networkId = networkId;
    this.#tip = tip;
  }

  get isSyncing(): boolean {
    return this.#isSyncing;
  }

  /** Call it before the request is served, so that the response reflects at least this height. */
  headers(): PositionHeaders {
    const height = this.#tip.height ?? this.#height;
    if (this.#clock.monotonicMs() - this.#checkedMs >= SYNC_CHECK_MS) void this.#check();
    if (this.#headers !== null && height === this.#height) return this.#headers;
    const headers: Record<string, string> = { [NETWORK_HEADER]: this.#networkId };
    if (height !== null) headers[HEIGHT_HEADER] = String(height);
    if (this.#paramsHeight !== null) headers[PARAMS_HEADER] = String(this.#paramsHeight);
    if (this.#isSyncing) headers[SYNCING_HEADER] = 'true';
    this.#height = height;
    this.#headers = headers;
    return headers;
  }

  onCommit(height: bigint, hasChangedParams: boolean): void {
    if (hasChangedParams) this.#paramsHeight = height;
    if (this.#height === null || height > this.#height) this.#height = height;
    this.#headers = null;
  }

  /** Forgets the height, because the database may now hold a shorter chain. */
  clear(): void {
    this.#height = null;
    this.#paramsHeight = null;
    this.#headers = null;
  }

  /** The last result stands while consensus does not respond. */
  async #check(): Promise<void> {
    this.#checkedMs = Number.POSITIVE_INFINITY;
    this.#isSyncing = await this.#checkSyncing().catch(() => this.#isSyncing);
    this.#checkedMs = this.#clock.monotonicMs();
    this.#headers = null;
  }
}
