import { setTimeout as sleep } from 'node:timers/promises';
import { getHttpStatus } from '#actors/pocket/rpc/errors.ts';
import { isAccepted } from '#chain/transactions/submission-codes.ts';
import type { SignedTransaction } from '#load/generator/plan.ts';
import type { TransactionSource } from '#load/generator/transactions.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { LIMIT_MS } from '../command.ts';

/** The delay before a retry. */
const PAUSE_MS = 25;

/** API clients that retry as the documentation says: after a retryable error, with the same bytes. */
export class RetryingClients {
  /** The hashes of accepted transactions. */
  readonly accepted: string[] = [];
  /** The number of retryable errors, by code. */
  readonly refusals = new Map<string, number>();
  /** All other errors. */
  readonly unexpected: string[] = [];
  readonly #client: NodeClient;
  readonly #source: TransactionSource;
  readonly #running: Promise<void>[];
  #stopped = false;

  constructor(url: string, source: TransactionSource, clients: number) {
    // A looping actor holds its connections until it has had its stall timeout in CPU time, however long that takes.
    // The library's own retries would hide every restart that takes less than about 3 s.
    this.#client = new NodeClient(url, { connections: 2 * clients, timeoutMs: LIMIT_MS, retries: 0 });
    this.#source = source;
    this.#running = Array.from({ length: clients }, () => [this.#submits(), this.#reads()]).flat();
  }

  /** Resolves when no request is in flight. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#running);
    this.#client.close();
  }

  async #submits(): Promise<void> {
    while (!this.#stopped) await this.#submit(this.#source.next(0n));
  }

  async #submit({ bytes, hash }: SignedTransaction): Promise<void> {
    const body = { raw_hex_bytes: bytes };
    const answer = await this.#withRetries(() => this.#client.postJson('/v1/client/broadcast_tx_sync', body));
    const { code } = answer as { code: number };
    if (isAccepted(code)) this.accepted.push(hash);
    else this.unexpected.push(`result ${code}`);
    await sleep(PAUSE_MS);
  }

  async #reads(): Promise<void> {
    for (; !this.#stopped; await sleep(PAUSE_MS)) await this.#withRetries(() => this.#client.get('/v1/query/height'));
  }

  async #withRetries<T>(request: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await request();
      } catch (error) {
        const { code, message, data } = toErrorRecord(error);
        const canRetry = code === 'NODE_UNREACHABLE' || (isRetryable(data.status) && isRetryable(getHttpStatus(code)));
        if (!canRetry) {
          this.unexpected.push(`${code}: ${message}`);
          throw new CodedError('UNEXPECTED', message, {}, { cause: error });
        }
        this.refusals.set(code, (this.refusals.get(code) ?? 0) + 1);
      }
      await sleep(PAUSE_MS);
    }
  }
}

/** The statuses that the API documents as retryable. */
function isRetryable(status: unknown): boolean {
  return status === 503 || status === 504;
}
