import type { Logger } from 'pino';
import type { Notice, Quarantined } from '../../actor/control.ts';
import type { Clock } from '../../clock.ts';
import type { LastDeath } from '../child-spec.ts';
import type { Incarnation } from '../incarnation.ts';
import type { SupervisorMetrics } from '../meters.ts';
import type { Death } from '../threads/thread.ts';
import { buildCrashReport, CrashReports } from './crash-reports.ts';
import { DeadLetters, type FatalRequest } from './dead-letters.ts';

interface RecordOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly software: string;
  readonly crashes: string | null;
  readonly deadLetters: string | null;
}

/** Records why actors died and which requests are to blame. */
export class DeathRecords {
  readonly #options: RecordOptions;
  readonly #names: readonly string[];
  readonly #metrics: SupervisorMetrics;
  readonly #crashes: CrashReports;
  readonly #deadLetters: DeadLetters;

  /** @param names the names of all actors, in the order in which threads receive them */
  constructor(options: RecordOptions, names: readonly string[], metrics: SupervisorMetrics) {
    this.#options = options;
    this.#names = names;
    this.#metrics = metrics;
    this.#crashes = new CrashReports(options.crashes);
    this.#deadLetters = new DeadLetters(options.deadLetters);
  }

  /** Writes a report for a crash. A requested termination is recorded without one. */
  record(incarnation: Incarnation, death: Death, decision: string): LastDeath {
    const { clock } = this.#options;
    const { code, message } = death.reason;
    const fields = { at_ms: clock.now(), code, message, selfInflicted: death.selfInflicted };
    if (!death.selfInflicted) return { ...fields, report: null };
    this.#metrics.crashes.inc({ actor: incarnation.child.spec.name });
    const { software } = this.#options;
    const report = this.#kept('crash report', () => {
      const found = buildCrashReport(incarnation, death, { names: this.#names, clock, software, decision });
      if (found.request) this.#count(found.request);
      return this.#crashes.write(found.report);
    });
    return { ...fields, report: report ?? null };
  }

  /** The requests that the actor's next incarnation must refuse. */
  quarantine(actor: string): Quarantined[] {
    return this.#deadLetters.quarantine(actor, this.#options.clock.monotonicMs());
  }

  /** Stores the body of a quarantined request that arrived again. */
  complete(actor: string, notice: Extract<Notice, { notice: 'deadLetter' }>): void {
    this.#kept('dead letter', () => this.#deadLetters.complete(actor, notice));
  }

  #count(request: FatalRequest): void {
    const letter = this.#kept('dead letter', () => this.#deadLetters.count(request, this.#options.clock));
    if (!letter) return;
    const { id, actor, from, message } = letter;
    this.#metrics.deadLetters.inc({ actor });
    this.#options.log.error(
      { child: actor, id, request: message, from },
      'quarantined a request that crashed its actor twice',
    );
  }

  /** Runs a disk write and logs any failure, so that a full disk cannot crash the supervisor. */
  #kept<T>(what: string, write: () => T): T | undefined {
    try {
      return write();
    } catch (error) {
      this.#options.log.warn({ err: error }, `a ${what} could not be written`);
      return undefined;
    }
  }
}
