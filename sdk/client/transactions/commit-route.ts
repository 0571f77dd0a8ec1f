import type { CallOptions, Connection } from '#api/client/connection.ts';
import { checkTimeout } from '#api/client/errors.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { broadcastTxCommit } from '#api/routes/transactions/broadcast.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import type { CommitOptions } from './pending.ts';

/** Below the timeouts of usual proxies. A node that has lost its peers holds a client up for twice this long. */
const WAIT_MS = 5_000;
/** The route is not used for PAUSE_MS once it was refused, or has failed this often in a row. */
const MAX_FAILURES = 3;
const PAUSE_MS = 30_000;
/** How a proxy with a list of routes refuses a request without processing it. */
const REFUSING_STATUSES: readonly unknown[] = [401, 403, 404, 405, 501];

export type CommitResult = ResponseOf<typeof broadcastTxCommit>;

const routes = new WeakMap<Connection, CommitRoute>();

/** A client's use of the submission that waits for its commit. It is a shortcut: a caller must manage without it. */
export class CommitRoute {
  readonly #node: Connection;
  #waiting = 0;
  #failures = 0;
  #failedMs = 0;

  private constructor(node: Connection) {
    this.#node = node;
  }

  static of(node: Connection): CommitRoute {
    if (!routes.has(node)) routes.set(node, new CommitRoute(node));
    return routes.get(node)!;
  }

  /**
   * Makes at most one request. Null if it made none, or that one failed. A node may then still have the transaction.
   * @throws ABORTED, ARGUMENT_INVALID
   */
  async submit(bytes: Uint8Array, options: CommitOptions & CallOptions): Promise<CommitResult | null> {
    const { timeoutMs } = this.#node.limits;
    // A stall is noticed only between waits.
    const checkMs = options.stallMs === undefined ? WAIT_MS : checkTimeout('stallMs', options.stallMs) / 4;
    const waitMs = Math.floor(Math.min(WAIT_MS, checkMs, (options.timeoutMs ?? timeoutMs) / 2));
    const isPaused = this.#failures >= MAX_FAILURES && performance.now() - this.#failedMs < PAUSE_MS;
    // Other requests must not queue behind waits.
    if (isPaused || this.#waiting >= this.#node.capacity.waits) return null;
    this.#waiting++;
    try {
      const request = { raw_hex_bytes: toHex(bytes), wait_ms: waitMs };
      const result = await this.#node.call(broadcastTxCommit, request, { ...options, isSingleTry: true });
      this.#failures = 0;
      return result;
    } catch (error) {
      if (!(error instanceof CodedError) || error.code === 'ABORTED' || error.code === 'ARGUMENT_INVALID') throw error;
      this.#onFailure(error);
      return null;
    } finally {
      this.#waiting--;
    }
  }

  /**
   * True if this error of `submit` came from a proxy that never forwards the route. Its status alone is no proof,
   * because a proxy can also replace a node's response. So it must be repeated for an empty request, which a node
   * answers with 400.
   */
  async isClosedBy(error: unknown, options: CallOptions): Promise<boolean> {
    if (!(error instanceof CodedError) || !isRouteRefused(error)) return false;
    const empty = this.#node.call(broadcastTxCommit, { raw_hex_bytes: '' }, { ...options, isSingleTry: true });
    const again: unknown = await empty.catch((thrown: unknown) => thrown);
    return again instanceof CodedError && again.data.status === error.data.status;
  }

  /** A node that is down, busy or behind says nothing about the route, and polling would only add to its load. */
  #onFailure(error: CodedError): void {
    const isCut = ['NODE_UNREACHABLE', 'NODE_TIMEOUT', 'NODE_ANSWER'].includes(error.code) && !error.data.isRefused;
    if (!isCut && !isRouteRefused(error)) return;
    this.#failures += isRouteRefused(error) ? MAX_FAILURES : 1;
    this.#failedMs = performance.now();
  }
}

function isRouteRefused({ data }: CodedError): boolean {
  return REFUSING_STATUSES.includes(data.status);
}
