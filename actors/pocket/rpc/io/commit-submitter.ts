import type { ServerResponse } from 'node:http';
import type { SubmitResult } from '../../api/routes/transactions/broadcast.ts';
import type { ByteList } from '../../chain/encoding/byte-list.ts';
import { fromHex } from '../../chain/encoding/hex.ts';
import { isAccepted, RESULT_COMMITTED } from '../../chain/transactions/submission-codes.ts';
import { toJson } from '../core/json.ts';
import type { Fees, IndexedTransaction } from '../core/render.ts';
import type { CommitWatch, WaitEnd } from '../core/submit/commit-watch.ts';
import { transactionJson } from '../core/transaction-json.ts';
import type { ApiContext } from './context.ts';
import type { JsonReply } from './register.ts';
import type { RequestGate } from './request-gate.ts';
import type { Submitter } from './submitter.ts';

/**
 * Submits a transaction and waits for its block.
 * Invariant: once the transaction is accepted, the response says so, whatever happens during the wait. Peers may have
 * it by then, and a client that was told of a refusal would pay again.
 */
export class CommitSubmitter {
  readonly #context: ApiContext;
  readonly #submitter: Submitter;
  readonly #commits: CommitWatch;
  readonly #gate: RequestGate;
  readonly #maxWaitMs: number;

  constructor(context: ApiContext, submitter: Submitter, commits: CommitWatch, gate: RequestGate) {
    this.#context = context;
    this.#submitter = submitter;
    this.#commits = commits;
    this.#gate = gate;
    // A waiting connection has no traffic.
    this.#maxWaitMs = Math.min(context.config.max_commit_wait_ms, context.config.idle_timeout_ms / 2);
  }

  /** @param list one transaction @returns the JSON of the response */
  async submit(list: ByteList, reply: JsonReply, waitMs = this.#maxWaitMs): Promise<string> {
    const { clock, metrics, position, queries } = this.#context;
    const deadlineMs = clock.monotonicMs() + Math.min(waitMs, this.#maxWaitMs);
    const result = await this.#submitter.submitPatiently(list);
    const { code, hash } = result;
    if (!isAccepted(code)) return toJson(result);
    try {
      const outcome = code === RESULT_COMMITTED ? 'committed' : await this.#wait(list, hash, deadlineMs, reply.raw);
      const row = outcome === 'committed' ? await queries.transaction(hash) : null;
      const json = row && committedJson(result, row, await queries.fees(row.height));
      metrics.commitWaits.inc({ outcome });
      if (json === null) return toJson(result);
      // Without a commit, the height remains that of the arrival: clients infer that no earlier block has the transaction.
      reply.headers(position.headers());
      return json;
    } catch {
      metrics.commitWaits.inc({ outcome: 'failed' });
      return toJson(result);
    }
  }

  async #wait(list: ByteList, hash: string, deadlineMs: number, response: ServerResponse) {
    if (!this.#gate.canWait(response)) return 'full';
    // The client should look for a better node.
    if (this.#context.position.isSyncing) return 'syncing';
    for (;;) {
      const end = await this.#watch(hash, deadlineMs, response);
      if (end !== 'overdue') return end;
      const code = await this.#submitter.resubmit(list);
      if (code === RESULT_COMMITTED) return 'committed';
      if (!isAccepted(code)) return 'dropped';
    }
  }

  async #watch(hash: string, deadlineMs: number, response: ServerResponse): Promise<WaitEnd> {
    const timeoutMs = response.destroyed ? 0 : Math.ceil(deadlineMs - this.#context.clock.monotonicMs());
    let hangUp!: () => void;
    const ended = new Promise<WaitEnd>((resolve) => {
      hangUp = this.#commits.watch(fromHex(hash), timeoutMs, resolve);
    });
    response.on('close', hangUp);
    const end = await ended;
    response.off('close', hangUp);
    return end;
  }
}

/** The promises of a long wait are in the old generation, where they would keep these objects alive. */
function committedJson({ code, hash, message }: SubmitResult, row: IndexedTransaction, fees: Fees): string {
  return `{"code":${code},"hash":"${hash}","message":${JSON.stringify(message)},"committed":${transactionJson(row, fees)}}`;
}
