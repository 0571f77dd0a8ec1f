import { checkChainRead, isValidRead, type Read } from './chain-reads.ts';
import { EventStream, type Topic } from './event-stream.ts';
import { type ClientCall, describe, type Facts, type Outcome, type Reply, type Stamp } from './history.ts';
import type { Moment } from './shown.ts';

const MAX_PAID_CALLS_PER_RESULT = 1.3;
const MAX_SHARE = 1 / 4;
/** Client libraries repeat a request after these. */
const RETRY_STATUSES: readonly number[] = [429, 503];

/** The paid calls for a number of results. */
export interface Bill {
  readonly results: number;
  readonly paidCalls: number;
  /** The part of the busiest servicer. */
  readonly topShare: number;
}

/** Checks what clients receive against the block tree and the backends' records. */
export class Oracle {
  readonly counts = { answers: 0, errors: 0, reused: 0 };
  readonly #facts: Facts;
  readonly #streams: EventStream[] = [];
  readonly #writes: { readonly call: ClientCall; readonly outcome: Outcome; readonly status: number }[] = [];
  #unbilledAnswers = 0;

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  /** Call this at the moment at which the client receives the reply. */
  check(began: Moment, calls: readonly ClientCall[], { outcomes, status, cache }: Reply): void {
    for (const [i, call] of calls.entries()) {
      const outcome = outcomes[i];
      if (outcome === undefined || (outcome.result === undefined) === (outcome.error === undefined)) {
        this.#facts.report('one-node', `${describe(call)} has no single outcome in a response with status ${status}`);
        continue;
      }
      const read = { call, outcome, began, cache };
      const isAnswer = outcome.error === undefined || outcome.error.message === 'execution reverted';
      this.counts[isAnswer ? 'answers' : 'errors']++;
      if (cache === 'hit' || cache === 'coalesced') this.counts.reused++;
      if (call.kind === 'chain') began.shown.readsMs.push(began.atMs);
      if (call.kind === 'write') this.#addWrite(read, status);
      else if (!isAnswer) this.#checkFailure(read);
      else if (call.kind === 'chain') checkChainRead(this.#facts, read);
      else if (call.kind !== 'stream') this.#checkStamp(read);
    }
  }

  openStream(name: string, topic: Topic, began: Moment): EventStream {
    const stream = new EventStream(this.#facts, name, topic, began);
    this.#streams.push(stream);
    return stream;
  }

  /** @param dueMs the events of the blocks up to this time must have arrived */
  finish(dueMs: number): void {
    const { records, report } = this.#facts;
    for (const stream of this.#streams) stream.finish(dueMs);
    for (const [id, { length }] of records.writes) if (length > 1) report('writes', `${id} ran ${length} times`);
    // A write can run after its client got an error, so errors are checked last.
    for (const { call, outcome, status } of this.#writes) {
      const problem = this.#findWriteProblem(call.params[0], outcome, status);
      if (problem !== undefined) report('writes', `${describe(call)} ${problem}: ${status} ${JSON.stringify(outcome)}`);
    }
  }

  startBill(): void {
    this.#facts.records.paidCalls.clear();
    this.#facts.records.sharedProbes = 0;
    this.#unbilledAnswers = this.counts.answers;
  }

  checkBill(): Bill {
    const results = this.counts.answers - this.#unbilledAnswers;
    this.checkCost('results', results, MAX_PAID_CALLS_PER_RESULT);
    return { results, paidCalls: this.#paidCalls, topShare: this.checkLoad() };
  }

  /** @param most paid calls for each of `count`, on average since `startBill` */
  checkCost(name: string, count: number, most: number, freeCalls = 0): void {
    const paidCalls = this.#paidCalls - freeCalls;
    if (paidCalls > most * count) this.#facts.report('cost', `${paidCalls} paid calls for ${count} ${name}`);
  }

  /** Returns the busiest servicer's part of the paid calls since `startBill`. */
  checkLoad(): number {
    const top = Math.max(0, ...this.#facts.records.paidCalls.values());
    const share = top / Math.max(1, this.#paidCalls);
    if (share > MAX_SHARE) this.#facts.report('load', `one servicer got ${top} of ${this.#paidCalls} paid calls`);
    return share;
  }

  get #paidCalls(): number {
    return [...this.#facts.records.paidCalls.values()].reduce((sum, count) => sum + count, 0);
  }

  #addWrite({ call, outcome, began: { shown } }: Read, status: number): void {
    const [run] = this.#facts.records.writes.get(call.params[0]) ?? [];
    if (run?.isReported) shown.order = Math.max(shown.order, run.order);
    this.#writes.push({ call, outcome, status });
  }

  #findWriteProblem(id: unknown, { result, error }: Outcome, status: number): string | undefined {
    const [run] = this.#facts.records.writes.get(id) ?? [];
    if (run === undefined) return error === undefined ? 'never ran' : undefined;
    if (run.isReported) return result === id && status === 200 ? undefined : 'lost its result';
    const message = error?.message ?? '';
    const lacksWarning = message.startsWith('GATEWAY_') && !message.includes('may have been executed');
    const invitesRetry = lacksWarning || message.includes('Retry') || RETRY_STATUSES.includes(status);
    return invitesRetry ? 'ran, but its error invites a retry' : undefined;
  }

  #checkFailure(read: Read): void {
    const { mustProgress, recoveredMs, report } = this.#facts;
    const { call, outcome, began } = read;
    if (call.kind === 'stream' || !(mustProgress || began.atMs >= recoveredMs)) return;
    const needsHeight = call.kind === 'chain' || call.params.includes('pending');
    if (!needsHeight || isValidRead(this.#facts, read))
      report('progress', `${describe(call)} failed: ${JSON.stringify(outcome.error)}`);
  }

  /** A client can tell that an answer is reused if it is older than one that was delivered before its request. */
  #checkStamp({ call, outcome, began }: Read): void {
    const stamp = outcome.result as Stamp | null;
    if (stamp === null || stamp.subject !== call.params[0])
      this.#facts.report('reuse', `${describe(call)} got the answer to another call: ${JSON.stringify(stamp)}`);
    else if (stamp.order < began.order)
      this.#facts.report(
        'reuse',
        `${describe(call)} got answer ${stamp.order}, but began after ${began.order} was shown`,
      );
    else if (call.kind === 'opaque') began.shown.order = Math.max(began.shown.order, stamp.order);
  }
}
