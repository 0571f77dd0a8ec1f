import { CodedError } from '#runtime/errors.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import { BalanceJob } from './balance-job.ts';
import type { CheckJob } from './check/check-job.ts';
import { ClientJob } from './client-job.ts';
import { type CompleteLink, hasAllIds, type IbcRelayerConfig, type Substitute } from './config.ts';
import type { Chain } from './core/chain.ts';
import { IBC_RELAYER_ERRORS } from './errors.ts';
import { type Job, type JobOptions, type Outcome, reportFailure } from './job.ts';
import { LightClient } from './light-client.ts';
import { type ChannelSide, PacketJob } from './packet-job.ts';

/** The longest pause after failed rounds. */
const MAX_BACKOFF_MS = 30_000;
/** A run with an end gives up on a job after this many failed rounds in a row, or this long without progress. */
const MAX_FAILED_ROUNDS = 4;
const MAX_WAIT_MS = 120_000;

export type RelayerConfig = Pick<IbcRelayerConfig, 'links' | 'poll_interval_ms' | 'max_packet_bytes'> & {
  /** Called repeatedly, so that a running relayer takes up a new substitute. */
  readonly readSubstitutes?: () => readonly Substitute[];
  /** The clients of a link that it holds are still updated and watched, because losing one costs more than a fee. */
  readonly checks?: CheckJob;
};

export interface ChainSource {
  get(name: string): Chain;
}

/** @throws IBC_LINK_MISSING */
export function completeLinks({ links }: Pick<IbcRelayerConfig, 'links'>): CompleteLink[] {
  const complete = links.filter(hasAllIds);
  if (complete.length > 0) return complete;
  throw new CodedError('IBC_LINK_MISSING', IBC_RELAYER_ERRORS.IBC_LINK_MISSING);
}

/** The names of the chains that have a complete link. @throws IBC_LINK_MISSING */
export function linkedChains(config: Pick<IbcRelayerConfig, 'links'>): string[] {
  return [...new Set(completeLinks(config).flatMap(({ a, b }) => [a.chain, b.chain]))];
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
  readonly #config: RelayerConfig;
  readonly #chains: ChainSource;
  readonly #options: JobOptions;
  readonly #sleepers = new Set<() => void>();
  #isStopped = false;

  constructor(config: RelayerConfig, chains: ChainSource, options: JobOptions) {
    this.#config = config;
    this.#chains = chains;
    this.#options = options;
  }

  /** Relays until `stop` is called. */
  async run(): Promise<void> {
    const balances = linkedChains(this.#config).map((name) => new BalanceJob(this.#chains.get(name), this.#options));
    const loops = [...this.#jobs(false), ...balances].map((job) => this.#repeat(job, () => false));
    const { checks } = this.#config;
    await Promise.all([
      ...loops,
      this.#serveSubstitutes(),
      checks && this.#repeat(checks, (outcome) => outcome === 'idle'),
    ]);
  }

  /** Relays the packets that are open now, to their end. Returns the jobs that could not finish. */
  async runOnce(): Promise<Job['subject'][]> {
    const { clock } = this.#options;
    const unfinished = await Promise.all(
      [...this.#jobs(true), ...this.#substitutes().values()].map(async (job) => {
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
      const packets = (from: ChannelSide, to: ChannelSide): Job => {
        const job = new PacketJob(from, to, this.#options, isBacklogOnly, this.#config.max_packet_bytes);
        return {
          subject: job.subject,
          runRound: async () => (this.#config.checks?.isHeld(link) ? 'stuck' : job.runRound()),
        };
      };
      return [
        packets(a, b),
        packets(b, a),
        new ClientJob(a.client, this.#options),
        new ClientJob(b.client, this.#options),
      ];
    });
  }

  /** A job for each listed client that no link uses, by its chain and ID. */
  #substitutes(): Map<string, Job> {
    const ends = completeLinks(this.#config).flatMap(({ a, b }) => [a, b]);
    const listed = this.#config.readSubstitutes?.() ?? [];
    return new Map(
      listed
        .filter(({ chain, client }) => !ends.some((end) => end.chain === chain && end.client === client))
        .map(({ chain, client, follows }) => [
          `${chain}/${client}`,
          new ClientJob(new LightClient(this.#chains.get(chain), this.#chains.get(follows), client), this.#options),
        ]),
    );
  }

  /** Runs a loop for each substitute, for as long as it is listed. */
  async #serveSubstitutes(): Promise<void> {
    const loops = new Map<string, Promise<unknown>>();
    let listed = new Map<string, Job>();
    const runRound = async (): Promise<Outcome> => {
      listed = this.#substitutes();
      for (const [key, job] of listed) {
        if (loops.has(key)) continue;
        this.#options.log.info(job.subject, 'keeping a substitute alive');
        const loop = this.#repeat(job, () => !listed.has(key)).then(() => {
          loops.delete(key);
          this.#options.metrics.forgetClient({ chain: job.subject.chain, client: job.subject.id });
        });
        loops.set(key, loop);
      }
      return 'idle';
    };
    await this.#repeat({ subject: { chain: '', id: 'substitutes' }, runRound }, () => false);
    await Promise.all(loops.values());
  }

  /** Returns the outcome of the last round; null if it failed. */
  async #repeat(job: Job, isDone: (outcome: Outcome | null, failedRounds: number) => boolean): Promise<Outcome | null> {
    for (let failedRounds = 0; !this.#isStopped;) {
      const outcome = await job.runRound().catch((error: unknown) => {
        if (!this.#isStopped) reportFailure(this.#options, job, error);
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
      const cancel = this.#options.clock.after(delayMs, wake);
      this.#sleepers.add(wake);
    });
  }
}
