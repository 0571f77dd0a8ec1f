import * as z from 'zod';
import { broadcastTxCommit, broadcastTxsSync } from '#api/routes/transactions/broadcast.ts';
import {
  isAccepted,
  RESULT_MEMPOOL_FULL,
  RESULT_SENDER_LIMIT,
  RESULT_TOO_FAR,
} from '#chain/transactions/submission-codes.ts';
import type { Connection } from './connection.ts';
import { Dispatcher } from './dispatcher.ts';
import type { Hooks, Plan } from './plan.ts';
import { parseBody, type Response } from './response-reader.ts';
import type { Tracked, Tracker } from './tracker.ts';

/** Transactions per request. A batch is about 150 KB and is admitted in a few ms. */
export const MAX_BATCH = 250;
/** Half of a node's default `rpc.max_concurrent_submits`. */
const BULK_CONNECTIONS_PER_NODE = 32;
/** A node's default `rpc.max_commit_waiters`. */
const WALLETS = 10_000;
/** These describe one node at one moment. Another node may have accepted the same transaction. */
const LOCAL_CODES = [RESULT_MEMPOOL_FULL, RESULT_SENDER_LIMIT, RESULT_TOO_FAR];

const resultSchema = z.object({
  code: z.int(),
  message: z.string(),
  committed: z.object({ result_code: z.int(), error: z.string().default('') }).optional(),
});
const resultsSchema = z.object({ results: z.array(resultSchema) });

interface Context extends Pick<Hooks, 'onReceipt' | 'onSetback'> {
  readonly tracker: Tracker;
  now(): number;
  onFailure(transaction: Tracked, error: string): void;
}

/** Submits transactions, and tells the tracker the answers. One without an answer is sent again, byte for byte. */
export class Submitter {
  readonly dispatcher: Dispatcher<Tracked>;
  readonly #context: Context;

  constructor({ urls, send, connections }: Plan, context: Context) {
    this.#context = context;
    const bulk = { batch: MAX_BATCH, connections: connections ?? BULK_CONNECTIONS_PER_NODE * urls.length };
    const wallets = { batch: 1, connections: connections ?? WALLETS };
    this.dispatcher = new Dispatcher<Tracked>(
      send === 'wallets'
        ? { urls, ...wallets, send: ([one], connection, node) => this.#sendOne(one!, connection, node) }
        : { urls, ...bulk, send: (batch, connection, node) => this.#sendBatch(batch, connection, node) },
    );
  }

  async #sendBatch(queued: Tracked[], connection: Connection, node: number): Promise<boolean> {
    const batch = queued.filter((one) => this.#context.tracker.sending(one, node, 'node'));
    if (batch.length === 0) return true;
    const json = `{"raw_hex_bytes":["${batch.map(({ bytes }) => bytes).join('","')}"]}`;
    const response = await connection.request(broadcastTxsSync.path, json);
    const results = resultsSchema.safeParse(parseBody(response)).data?.results;
    if (results?.length !== batch.length) return this.#onError(batch, response);
    const nowMs = this.#context.now();
    return !batch.map((one, index) => this.#onResult(one, results[index]!, nowMs)).includes(false);
  }

  async #sendOne(one: Tracked, connection: Connection, node: number): Promise<boolean> {
    const { tracker, now, onReceipt, onFailure } = this.#context;
    if (!tracker.sending(one, node, 'response')) return true;
    const response = await connection.request(broadcastTxCommit.path, `{"raw_hex_bytes":"${one.bytes}"}`);
    if (hasCommit(response)) {
      tracker.committed(one, now());
      onReceipt?.(node, response.body);
      return true;
    }
    const result = resultSchema.safeParse(parseBody(response)).data;
    if (result?.committed?.result_code) onFailure(one, result.committed.error);
    return result === undefined ? this.#onError([one], response) : this.#onResult(one, result, now());
  }

  /** Returns false if the node should get a pause. An open loop gives it none for refusing new transactions. */
  #onResult(one: Tracked, { code, message }: z.infer<typeof resultSchema>, nowMs: number): boolean {
    if (isAccepted(code)) {
      this.#context.tracker.accepted(one, nowMs);
      return true;
    }
    // A node's message begins with the name of the code.
    const reason = /^[A-Z][A-Z0-9_]{1,63}(?=:)/.exec(message)?.[0] ?? `CODE_${code}`;
    const isFinal = !one.isInDoubt || !LOCAL_CODES.includes(code);
    this.#setBack(one, reason, isFinal);
    return isFinal && one.step.plan.rate !== 'max';
  }

  #onError(batch: readonly Tracked[], response: Response): false {
    const { status } = response;
    // 408 follows a stall of either side, and 429 comes from a proxy. Other 4xx statuses would only be repeated.
    const isRejected = status >= 400 && status < 500 && status !== 408 && status !== 429;
    const reason = describeError(response);
    for (const one of batch) this.#setBack(one, reason, isRejected && !one.isInDoubt);
    return false;
  }

  #setBack(one: Tracked, reason: string, isFinal: boolean): void {
    const { tracker, now, onSetback } = this.#context;
    onSetback?.(reason);
    if (isFinal) tracker.refused(one, reason, now());
    else {
      tracker.unanswered(one, now());
      this.dispatcher.retry(one);
    }
  }
}

/** True if a response of `broadcast_tx_commit` has a successful commit. Parsing it would cost as much as signing. */
export function hasCommit({ status, body }: Response): boolean {
  return status === 200 && /"result_code":0\b/.test(body);
}

/** The node's error code, or else the status. */
export function describeError({ status, body }: Response): string {
  return /"code":"([A-Z][A-Z0-9_]{1,63})"/.exec(body)?.[1] ?? (status === 0 ? 'NODE_UNREACHABLE' : `status ${status}`);
}
