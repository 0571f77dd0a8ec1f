import type { Logger } from 'pino';
import { FeeBudget } from '#actors/pocket/relay/chain/fee-budget.ts';
import { type NodeApi, PINNED } from '#actors/pocket/relay/chain/node-api.ts';
import { type ChainTip, type SessionTerms, termsFinder } from '#actors/pocket/relay/chain/session-terms.ts';
import { type Submission, Submitter } from '#actors/pocket/relay/chain/submitter.ts';
import { readAllPages } from '#api/client/paging.ts';
import { listReports } from '#api/routes/relays/services.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { decodeCountedRelay } from '#chain/relays/counted-relay.ts';
import { missingProofFine } from '#chain/relays/payment.ts';
import { decodeRelayMeta } from '#chain/relays/relay.ts';
import type { ReportJson } from '#chain/state/record-json.ts';
import type { MessageReport } from '#chain/transactions/messages.ts';
import { buildReport, buildReportProof, needsReportProof, reportPay } from '#chain/transactions/report-proof.ts';
import { orNull, toErrorRecord } from '#runtime/errors.ts';
import { type History, isFinished, keyOf, NO_HISTORY, type ReportEntry, withFinished } from './core/history.ts';
import { readHistory, writeHistory } from './io/history-file.ts';
import type { SampleStore, SessionSamples } from './io/sample-store.ts';
import type { FishermanMetrics } from './metrics.ts';

export interface ReporterOptions {
  readonly api: NodeApi;
  readonly store: SampleStore;
  /** Directory of the history. */
  readonly directory: string;
  /** Seeds by address in hex. */
  readonly keys: ReadonlyMap<string, Uint8Array>;
  readonly metrics: FishermanMetrics;
  readonly log: Logger;
}

/** The report on one servicer of a closed session. */
interface PendingReport {
  readonly session: SessionSamples;
  readonly message: MessageReport;
  entry: ReportEntry;
  /** True once this process has submitted it. */
  isSent?: boolean;
  /** The report when this process last saw it in the state. */
  seen?: ReportJson;
}

/**
 * Submits reports, and proofs for the selected ones, at every block until the chain's state shows them. Both derive
 * only from the samples on disk, so a restart builds the same transactions and reads their progress from the chain.
 */
export class Reporter {
  readonly #options: ReporterOptions;
  readonly #submitter: Submitter;
  readonly #closed = new Map<SessionSamples, PendingReport[]>();
  #history: History = NO_HISTORY;
  #written = '';

  constructor(options: ReporterOptions) {
    this.#options = options;
    this.#submitter = new Submitter(options.api);
    try {
      this.#history = readHistory(options.directory);
    } catch (error) {
      options.log.error({ error: toErrorRecord(error) }, 'cannot read the history: totals restart from zero');
    }
  }

  /** Does the work that is due at a height. @throws the errors of NodeApi, file system errors */
  async follow(tip: ChainTip): Promise<void> {
    const { api, store } = this.#options;
    const findTerms = termsFinder(tip);
    const termsOf = ({ id }: SessionSamples): SessionTerms => findTerms(BigInt(id.session_height));
    const due = store.sessions.filter((session) => tip.height + 1n >= termsOf(session).windows.claimOpen);
    const open = new Map<string, ReportJson>();
    for (const fisherman of new Set(due.map(({ id }) => id.fisherman))) {
      // The reports and balances are those of this height, whichever node responds.
      const listed = readAllPages(api, listReports, { fisherman, height: tip.height }, (page) => page.reports, PINNED);
      for (const report of await listed) open.set(keyOf(report), report);
    }
    const reports: PendingReport[] = [];
    for (const session of due) reports.push(...(await this.#close(session)).filter(({ entry }) => !isFinished(entry)));
    const budget = new FeeBudget('report', tip.params, (address) => this.#submitter.balance(address, tip.height));
    for (const { session, entry, isSent } of reports) {
      const { claimClose, proofClose } = termsOf(session).windows;
      const committed = open.get(keyOf(entry));
      if (committed?.proved === false && tip.height < proofClose) budget.reserveProof(entry.fisherman);
      if (!committed && isSent && tip.height < claimClose) budget.reservePending(entry.fisherman);
    }
    for (const report of reports) {
      try {
        await this.#advance(report, open.get(keyOf(report.entry)), tip.height, termsOf(report.session), budget);
      } catch (error) {
        const { code, message } = toErrorRecord(error);
        this.#note(report, `${code}: ${message}`);
      }
    }
    this.#save();
  }

  /** A session that cannot be saved is not reported, and does not hold up the proofs of others. */
  async #close(session: SessionSamples): Promise<PendingReport[]> {
    try {
      if (!this.#closed.has(session)) {
        await session.close();
        this.#closed.set(session, toReports(session));
      }
    } catch (error) {
      this.#options.log.error({ error: toErrorRecord(error), session: session.id }, 'failed to save samples');
    }
    return this.#closed.get(session) ?? [];
  }

  async #advance(
    report: PendingReport,
    open: ReportJson | undefined,
    height: bigint,
    terms: SessionTerms,
    budget: FeeBudget,
  ): Promise<void> {
    const { claimClose, proofOpen, proofClose } = terms.windows;
    if (open === undefined) {
      if (height >= claimClose) return this.#settle(report, terms);
      report.isSent ||= await this.#canProve(report, budget);
      if (report.isSent) await this.#send(report, this.#reportOf(report, terms), height);
      return;
    }
    report.entry = { ...report.entry, state: open.proved ? 'proved' : 'reported', reason: '' };
    if (open.root !== toHex(report.message.root)) return this.#note(report, 'another process reported with this key');
    report.seen = open;
    // The beacon of the block before the proof window decides the draw.
    if (open.proved || height < proofOpen - 1n || height >= proofClose) return;
    const proof = await this.#proofOf(report, terms);
    if (proof !== null) await this.#send(report, proof, height);
  }

  /** False if the report would be fined for lack of a proof. One that only lacks the fees is retried next block. */
  async #canProve(report: PendingReport, budget: FeeBudget): Promise<boolean> {
    const { fisherman, servicer, application, service, session_height } = report.entry;
    const record = report.session.samplesOf(servicer).find((sample) => sample.record !== null)?.record;
    const sessionId = record && decodeRelayMeta(decodeCountedRelay(record).meta).sessionId;
    if (sessionId && (await this.#submitter.isForeign(sessionId, application, service, BigInt(session_height)))) {
      const reason = 'the samples were taken on another network, or on blocks that were rolled back';
      this.#finish(report, { state: 'missed', upokt: '0', reason });
      return false;
    }
    const reason = await budget.admit(fisherman);
    if (reason !== null && reason !== report.entry.reason) this.#note(report, reason);
    return reason === null;
  }

  /** The report is not in the state and can no longer enter it. Works out what became of it. */
  async #settle(report: PendingReport, terms: SessionTerms): Promise<void> {
    // What this process saw counts first, because the node may have pruned that state.
    const { seen } = report;
    if (seen === undefined && !(await this.#wasCommitted(report, this.#reportOf(report, terms)))) {
      const reason = report.entry.reason || 'the report was not committed before its window closed';
      return this.#finish(report, { state: 'missed', upokt: '0', reason });
    }
    const pay = reportPay(report.message);
    const proof = seen?.proved ? null : await this.#proofOf(report, terms);
    if (proof === null || (await this.#wasCommitted(report, proof))) {
      return this.#finish(report, { state: 'paid', upokt: String(pay), reason: '' });
    }
    const reason = report.entry.reason || 'the proof was not committed before its window closed';
    this.#finish(report, { state: 'fined', upokt: String(missingProofFine(pay, terms.rules)), reason });
  }

  /** True if the report or its proof is in a block of its window, which has closed. */
  async #wasCommitted({ entry, message }: PendingReport, submission: Submission): Promise<boolean> {
    if ((await this.#submitter.heightInWindow(submission)) !== null) return true;
    const filter = { fisherman: entry.fisherman, servicer: entry.servicer, height: submission.lastHeight - 1n };
    const listed = readAllPages(this.#options.api, listReports, filter, (page) => page.reports, PINNED);
    const past = (await orNull(listed, 'HEIGHT_PRUNED'))?.find((one) => keyOf(one) === keyOf(entry));
    return past?.root === toHex(message.root) && (past.proved || submission.message === message);
  }

  #reportOf({ message, entry }: PendingReport, { windows }: SessionTerms): Submission {
    return {
      message,
      nonce: `report ${entry.session_height}`,
      seed: this.#seedOf(entry),
      lastHeight: windows.claimClose,
    };
  }

  /** Null if the report needs no proof, or if the node started from a snapshot after the draw. */
  async #proofOf(
    { session, message, entry }: PendingReport,
    { rules, windows }: SessionTerms,
  ): Promise<Submission | null> {
    const beacon = await this.#submitter.beacon(windows.proofOpen - 1n);
    if (beacon === null || !needsReportProof(message, beacon, rules)) return null;
    const proof = buildReportProof(message, session.samplesOf(entry.servicer), beacon, message.fisherman);
    const nonce = `proof ${entry.session_height}`;
    return { message: proof, nonce, seed: this.#seedOf(entry), lastHeight: windows.proofClose };
  }

  #seedOf({ fisherman }: ReportEntry): Uint8Array {
    const seed = this.#options.keys.get(fisherman);
    if (seed === undefined) throw new Error(`the key of fisherman ${fisherman} is no longer in the key directory`);
    return seed;
  }

  async #send(report: PendingReport, submission: Submission, height: bigint): Promise<void> {
    const refused = await this.#submitter.submitInWindow(submission, height + 1n);
    if (refused === null) return;
    this.#options.metrics.refused.inc({ code: String(refused.code) });
    this.#note(report, `rejected with code ${refused.code}: ${refused.message}`);
  }

  #note(report: PendingReport, reason: string): void {
    report.entry = { ...report.entry, reason };
    this.#options.log.warn(report.entry, 'failed to process a report');
  }

  #finish(report: PendingReport, outcome: Pick<ReportEntry, 'state' | 'upokt' | 'reason'>): void {
    const { metrics, log } = this.#options;
    report.entry = { ...report.entry, ...outcome };
    metrics.reports.inc({ state: outcome.state });
    log[outcome.state === 'paid' ? 'debug' : 'warn'](report.entry, 'report finished');
  }

  /** Writes the history, and then deletes the samples of the sessions whose reports are all finished. */
  #save(): void {
    const { store, directory } = this.#options;
    const open: ReportEntry[] = [];
    const done: SessionSamples[] = [];
    for (const session of store.sessions) {
      const entries = (this.#closed.get(session) ?? toReports(session)).map(({ entry }) => entry);
      if (this.#closed.has(session) && entries.every(isFinished)) {
        this.#history = entries.reduce(withFinished, this.#history);
        done.push(session);
      } else open.push(...entries);
    }
    const history = { ...this.#history, open };
    if (JSON.stringify(history) !== this.#written) writeHistory(directory, history);
    this.#written = JSON.stringify(history);
    for (const session of done) {
      store.remove(session);
      this.#closed.delete(session);
    }
  }
}

function toReports(session: SessionSamples): PendingReport[] {
  const { id } = session;
  const [fisherman, application] = [fromHex(id.fisherman), fromHex(id.application)];
  const shared = { fisherman, application, service: id.service, sessionHeight: BigInt(id.session_height) };
  return session.servicers.map((servicer) => {
    const message = buildReport({ ...shared, servicer: fromHex(servicer) }, session.samplesOf(servicer), fisherman);
    const { samples, answered, correct } = message;
    const upokt = String(reportPay(message));
    return {
      session,
      message,
      entry: { ...id, servicer, samples, answered, correct, state: 'sampling', upokt, reason: '' },
    };
  });
}
