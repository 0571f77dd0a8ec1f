import { CodedError } from '../../../runtime/errors.ts';
import { backoffMs } from '../../../runtime/libp2p/backoff.ts';
import { ClientJob } from './client-job.ts';
import { type CompleteLink, hasAllIds, type IbcRelayerConfig } from './config.ts';
import type { Chain } from './core/chain.ts';
import { IBC_RELAYER_ERRORS } from './errors.ts';
import { type Job, type JobParts, type Outcome, reportFailure } from './job.ts';
import { LightClient } from './light-client.ts';
import { type ChannelSide, PacketJob } from './packet-job.ts';

/** The longest pause after failed rounds. */
const MAX_BACKOFF_MS = 30_000;
/** A run with an end gives up on a job after this many failed rounds in a row, or this long without progress. */
const MAX_FAILED_ROUNDS = 4;
const MAX_WAIT_MS = 120_000;

export interface ChainSource {
  get(name: string): Chain;
}

/** @throws IBC_LINK_MISSING */
export function completeLinks({ links }: Pick<IbcRelayerConfig, 'links'>): CompleteLink[] {
  const complete = links.filter(hasAllIds);
  if (complete.length > 0) return complete;
  throw new CodedError('IBC_LINK_MISSING', IBC_RELAYER_ERRORS.IBC_LINK_MISSING);
}

export function sidesOf({ a, b }: CompleteLink, chains: ChainSource): [ChannelSide, ChannelSide] {
  const side = (own: typeof a, other: typeof a): ChannelSide => ({
    channel: own.channel,
    client: new LightClient(chains.get(own.chain), chains.get(other.chain), own.client),
  });
  return [side(a, b), side(b, a)];
}

/** Runs four jobs for each link, each in its own loop, so that no failure or slow chain holds up another job. */
export class Relayer {
  readonly #config: Pick<IbcRelayerConfig, 'links' | 'poll_interval_ms'>;
  readonly #chains: ChainSource;
  readonly #parts: JobParts;
  readonly #sleepers = new Set<() => void>();
  #isStopped = false;

  constructor(config: Pick<IbcRelayerConfig, 'links' | 'poll_interval_ms'>, chains: ChainSource, parts: JobParts) {
    this.#config = config;
    this.#chains = chains;
    this.#parts = parts;
  }

  /** Relays until `stop` is called. */
  async run(): Promise<void> {
    await Promise.all(this.#jobs(false).map((job) => this.#repeat(job, () => false)));
  }

  /** Relays the packets that are open now, to their end. Returns the jobs that could not finish. */
  async runOnce(): Promise<Job['subject'][]> {
    const { clock } = this.#parts;
    const unfinished = await Promise.all(
      this.#jobs(true).map(async (job) => {
        let deadlineMs = clock.monotonicMs() + MAX_WAIT_MS;
        const last = await this.#repeat(job, (outcome, failedRounds) => {
          if (outcome === 'worked') deadlineMs = clock.monotonicMs() + MAX_WAIT_MS;
          const isOver = failedRounds >= MAX_FAILED_ROUNDS || clock.monotonicMs() > deadlineMs;
          return isOver || outcome === 'idle' || outcome === 'stuck';
        });
        return last === 'idle' ? [] : [job.subject];
      }),
    );
    return unfinished.flat();
  }

  /** Ends the loops after their current rounds. Close the chains to abort those. */
  stop(): void {
    this.#isStopped = true;
    for (const wake of this.#sleepers) wake();
  }

  #jobs(isBacklogOnly: boolean): Job[] {
    return completeLinks(this.#config).flatMap((link) => {
      const [a, b] = sidesOf(link, this.#chains);
      return [
        new PacketJob(a, b, this.#parts, isBacklogOnly),
        new PacketJob(b, a, this.#parts, isBacklogOnly),
        new ClientJob(a.client, this.#parts),
        new ClientJob(b.client, this.#parts),
      ];
    });
  }

  /** Returns the outcome of the last round; null if it failed. */
  async #repeat(job: Job, isDone: (outcome: Outcome | null, failedRounds: number) => boolean): Promise<Outcome | null> {
    for (let failedRounds = 0; !this.#isStopped; ) {
      const outcome = await job.runRound().catch((error: unknown) => {
        if (!this.#isStopped) reportFailure(this.#parts, job, error);
        return null;
      });
      failedRounds = outcome === null ? failedRounds + 1 : 0;
      if (isDone(outcome, failedRounds)) return outcome;
      const pauseMs = outcome === 'worked' ? 0 : this.#config.poll_interval_ms;
      await this.#sleep(failedRounds === 0 ? pauseMs : Math.max(pauseMs, backoffMs(failedRounds, 1, MAX_BACKOFF_MS)));
    }
    return null;
  }

  async #sleep(delayMs: number): Promise<void> {
    if (this.#isStopped) return;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        cancel();
        this.#sleepers.delete(wake);
        resolve();
      };
      const cancel = this.#parts.clock.after(delayMs, wake);
      this.#sleepers.add(wake);
    });
  }
}
