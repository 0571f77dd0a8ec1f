import { CodedError } from '../../../../runtime/errors.ts';
import type { SubmitResult } from '../../api/routes/transactions/broadcast.ts';
import { type ByteList, countItems } from '../../chain/encoding/byte-list.ts';
import { transactionTrace } from '../../chain/transactions/trace.ts';
import { type SubmitReply, submitResults } from '../../utility/protocol.ts';
import { expiredHashes, resultOf, resultsJson, type Search } from '../core/submit/encoding.ts';
import { Gatherer } from '../core/submit/gatherer.ts';
import { RPC_ERRORS } from '../errors.ts';
import type { ApiContext } from './context.ts';

/** Submits transactions to utility, and resolves with the response once they are durable. */
export class Submitter {
  readonly #context: ApiContext;
  readonly #gatherer: Gatherer;

  constructor(context: ApiContext) {
    const { clock, config, utility } = context;
    this.#context = context;
    const limits = { intervalMs: config.submit_interval_ms, maxRequests: config.max_concurrent_submits };
    this.#gatherer = new Gatherer(clock, limits, (transactions) => utility.ask('submit', { transactions }));
  }

  async submitOne(list: ByteList): Promise<string> {
    return this.#render(await this.#submit(list), resultsJson);
  }

  async submitBatch(list: ByteList): Promise<string> {
    return `{"results":[${await this.#render(await this.#submit(list), resultsJson)}]}`;
  }

  /** Submits one transaction for a client that will wait for its block anyway. */
  async submitPatiently(list: ByteList): Promise<SubmitResult> {
    return this.#render(await this.#submit(list, true), resultOf);
  }

  /** Repeats such a submission without counting it, and returns the result code. */
  async resubmit(list: ByteList): Promise<number> {
    return resultOf(await this.#gatherer.submit(list, 1, true)).code;
  }

  /** Ends the wait of gathered submissions. */
  flush(): void {
    this.#gatherer.flush();
  }

  #render<T>(reply: SubmitReply, render: (reply: SubmitReply, search?: Search) => T): T | Promise<T> {
    const expired = expiredHashes(reply);
    if (expired.length === 0) return render(reply);
    // The other results of a batch are durable, and must not be lost to a busy database.
    return this.#context.queries.findCommitted(expired).then(
      (search) => render(reply, search),
      () => render(reply),
    );
  }

  async #submit(list: ByteList, isPatient = false): Promise<SubmitReply> {
    const { clock, metrics, tracer, utility } = this.#context;
    // A restarting actor is also not ready. The client handles both the same way.
    if (!utility.ready) throw new CodedError('BACKPRESSURE', RPC_ERRORS.BACKPRESSURE);
    const sinceNs = clock.monotonicNs();
    const count = countItems(list);
    const reply = await this.#gatherer.submit(list, count, isPatient);
    const accepted = count - reply.refusals.length;
    if (accepted > 0) metrics.submitted.inc({ code: '0' }, accepted);
    for (const { code } of reply.refusals) metrics.submitted.inc({ code: String(code) });
    if (tracer === undefined) return reply;
    for (const { hash, code } of submitResults(reply)) {
      tracer.note({ trace: transactionTrace(hash), name: 'submitted', sinceNs, isRoot: true, about: { code } });
    }
    return reply;
  }
}
