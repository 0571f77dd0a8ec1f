import { CodedError } from '#runtime/errors.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import type { CompleteLink } from '../config.ts';
import { type Job, type JobOptions, type Outcome, reportFailure } from '../job.ts';
import { describeFinding, type Finding, problemsOf } from './finding.ts';

/** A check takes about twenty requests to each endpoint. */
const LONGEST_PAUSE_MS = 60_000;

/** Holds back the packets of links that failed their checks at the start, and checks them again until they pass. */
export class CheckJob implements Job {
  readonly subject = { chain: '', id: 'check' };
  readonly #held: Set<CompleteLink>;
  readonly #check: (links: readonly CompleteLink[]) => Promise<Finding[]>;
  readonly #options: JobOptions;
  #rounds = 0;
  #dueMs = -Infinity;

  constructor(
    held: readonly CompleteLink[],
    check: (links: readonly CompleteLink[]) => Promise<Finding[]>,
    options: JobOptions,
  ) {
    this.#held = new Set(held);
    this.#check = check;
    this.#options = options;
  }

  isHeld(link: CompleteLink): boolean {
    return this.#held.has(link);
  }

  async runRound(): Promise<Outcome> {
    const { clock, log } = this.#options;
    if (this.#held.size === 0) return 'idle';
    if (clock.monotonicMs() < this.#dueMs) return 'waiting';
    const findings = await this.#check([...this.#held]);
    this.#dueMs = clock.monotonicMs() + backoffMs(++this.#rounds, 1, LONGEST_PAUSE_MS);
    for (const link of this.#held) {
      if (problemsOf(link, findings).length > 0) continue;
      this.#held.delete(link);
      log.info({ chain: link.a.chain, channel: link.a.channel }, 'the link has passed its checks');
    }
    for (const problem of new Set([...this.#held].flatMap((link) => problemsOf(link, findings)))) {
      const error = new CodedError('IBC_CHECK_FAILED', describeFinding(problem));
      reportFailure(this.#options, { subject: { ...this.subject, chain: problem.chain } }, error);
    }
    return 'waiting';
  }
}
