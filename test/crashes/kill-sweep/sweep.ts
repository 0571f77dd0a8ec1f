import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { until } from '#test/support/command.ts';
import { findContradictions, kindOf, type Verdict } from './checker.ts';
import { SweepNetwork, type SweepNetworkOptions } from './network.ts';
import { nameOf, type Point } from './point.ts';
import { forgetHeight, lastSigned, losePower, type Signed } from './power-loss.ts';
import { Follower } from './statements.ts';
import { findUnrecorded } from './unrecorded.ts';
import { Victim } from './victim.ts';

/** A victim restarts in three seconds, or fifteen on a busy machine. */
const TIMEOUT_MS = 20_000;
/** A broken victim signs again at once, so no round needs to time out. */
const BROKEN_TIMEOUT_MS = 60_000;
/** For a restart and a vote. A message that the victim cannot repeat costs one or two rounds. */
const LIMIT_MS = 120_000;
/** How often to check that the victim is running. */
const POLL_MS = 1_000;
/** The time to reach a point, which allows for two lost rounds. */
const POINT_LIMIT_MS = 120_000;

/** The chain stands still while the victim is down, and runs at full speed until it reaches the next point. */
const ALWAYS_SIGNING = { empty_block_interval_ms: 50 };

interface Figures {
  reached: number;
  readonly not_reached: string[];
  /** Point counts by site, call, moment and kind of power loss. */
  readonly by_kind: Record<string, number>;
  /** Point counts by the record's last signature at the kill. */
  readonly by_last_signed: Record<string, number>;
  /** Kills after which the victim resumed in the view that it last signed in, where it could contradict itself. */
  came_back_into_its_view: number;
}

export interface SweepResult extends Figures {
  readonly points: number;
  readonly starts: number;
  readonly duration_s: number;
  readonly observed: Verdict;
}

export interface SweepOptions {
  readonly plan: readonly Point[];
  readonly progress: (text: string) => void;
  /** Ends the sweep after the current point. The statements so far are checked. */
  readonly stop?: AbortSignal;
}

/**
 * Kills and restarts the victim at each point of the plan.
 * @throws if it does not recover, dies elsewhere, or has sent a signature that its record lacks
 */
export async function sweep({ plan, progress, stop }: SweepOptions, version: number): Promise<SweepResult> {
  return withNetwork(
    { timeoutMs: TIMEOUT_MS, genesis: { protocol_version: version } },
    async (network, victim, follower) => {
      const beganMs = performance.now();
      const run = new Run(victim, follower, progress, plan.length);
      for (const point of plan) {
        if (stop?.aborted) break;
        await run.kill(point);
      }
      await run.returns();
      await victim.stop();
      await network.endObserver();
      const durationSeconds = Math.round((performance.now() - beganMs) / 1_000);
      const observed = await findContradictions(network.statements, network.genesis, network.victim.address);
      return { points: plan.length, ...run.figures, starts: victim.starts, duration_s: durationSeconds, observed };
    },
  );
}

/**
 * Kills a leader whose disk ignores syncs. It forgets its proposal and makes a second one, which the checker must
 * catch. The first is withheld from the replicas: with it, they would stop repeating the NEWROUND messages that a
 * restarted leader waits for.
 */
export async function brokenSweep(): Promise<{ caught: boolean; observed: Verdict }> {
  return withNetwork({ timeoutMs: BROKEN_TIMEOUT_MS, withholdsProposals: true }, async (network, victim, follower) => {
    victim.lie();
    victim.start();
    const hasProposed = (): boolean => {
      follower.read();
      return follower.hasProposed;
    };
    await until('the victim proposes a block', hasProposed, LIMIT_MS);
    await victim.kill();
    forgetHeight(victim.files);
    victim.start();
    for (const end = performance.now() + BROKEN_TIMEOUT_MS; ; await sleep(POLL_MS)) {
      const observed = await findContradictions(network.statements, network.genesis, network.victim.address);
      const caught = observed.contradictions.some(({ position }) => position.includes('PREPARE'));
      if (caught || performance.now() > end) return { caught, observed };
    }
  });
}

async function withNetwork<T>(
  options: SweepNetworkOptions,
  play: (network: SweepNetwork, victim: Victim, follower: Follower) => Promise<T>,
): Promise<T> {
  const network = await SweepNetwork.open({ ...options, genesis: { ...ALWAYS_SIGNING, ...options.genesis } });
  const { home, log, address } = network.victim;
  const victim = new Victim(home, log, join(home, '..', 'control'));
  const follower = new Follower(network.statements, address);
  try {
    return await play(network, victim, follower);
  } finally {
    await victim.kill();
    follower.close();
    await network.close();
  }
}

class Run {
  readonly figures: Figures = {
    reached: 0,
    not_reached: [],
    by_kind: {},
    by_last_signed: {},
    came_back_into_its_view: 0,
  };
  readonly #victim: Victim;
  readonly #follower: Follower;
  readonly #progress: (text: string) => void;
  readonly #points: number;
  /** The victim's last signature before the kill. Null once it has been seen again. */
  #diedAt: Signed | null = null;
  /** It must vote above this height after a kill. */
  #goal = 0n;

  constructor(victim: Victim, follower: Follower, progress: (text: string) => void, points: number) {
    this.#victim = victim;
    this.#follower = follower;
    this.#progress = progress;
    this.#points = points;
  }

  /** Kills the victim at the point, and discards what a power failure there would lose. */
  async kill(point: Point): Promise<void> {
    const victim = this.#victim;
    const begunMs = performance.now();
    if (point.phase === 'voting') await this.returns();
    else await victim.stop();
    victim.arm(point);
    if (!victim.runs) victim.start();
    const name = nameOf(point);
    if (!(await victim.diesAt(point, POINT_LIMIT_MS))) {
      victim.disarm();
      this.figures.not_reached.push(`${name}, call ${point.nth}`);
      this.#progress(`${point.id}/${this.#points} ${name}: not reached`);
      return;
    }
    this.figures.reached++;
    const last = lastSigned(victim.files.record);
    losePower(victim.files, point);
    this.#checkRecord(name);
    this.#note(last);
    count(this.figures.by_last_signed, last ? kindOf(last) : 'nothing');
    count(this.figures.by_kind, name);
    const tookSeconds = ((performance.now() - begunMs) / 1_000).toFixed(1);
    const where = last ? `height ${last.height}, round ${last.round}, ${kindOf(last)} signed` : 'nothing signed';
    this.#progress(`${point.id}/${this.#points} ${name}, call ${point.nth}: ${where}, ${tookSeconds} s`);
  }

  /** Starts the victim if it is dead, and waits until it votes above the height of the kill. @throws on timeout */
  async returns(): Promise<void> {
    if (!this.#victim.runs) this.#victim.start();
    const end = performance.now() + LIMIT_MS;
    while (!(await this.#follower.votesAfter(this.#goal, POLL_MS))) {
      if (this.#victim.runs && performance.now() < end) continue;
      throw new Error(`the victim does not vote after height ${this.#goal}\n${this.#victim.lastLogLines()}`);
    }
    this.#compare();
  }

  /** A validator that forgets a signature rarely contradicts it, so the recording alone would seldom show the loss. */
  #checkRecord(point: string): void {
    this.#follower.read();
    const lost =
      this.#follower.unrecorded ??
      findUnrecorded(this.#follower.released, RecordFile.inspect(this.#victim.files.record)?.stored.state);
    if (lost === undefined) return;
    const position = `height ${lost.height}, round ${lost.round}, ${kindOf(lost)}`;
    throw new Error(`${point}: the safety record lacks a signature that the victim has sent (${position})`);
  }

  #note(last: Signed | null): void {
    this.#compare();
    this.#follower.mark();
    this.#goal = this.#follower.height;
    this.#diedAt = last;
  }

  /** Checks whether the restarted victim's first statement is in the view that it last signed in. */
  #compare(): void {
    this.#follower.read();
    const { first } = this.#follower;
    if (!this.#diedAt || !first) return;
    if (BigInt(first.height) === this.#diedAt.height && first.round === this.#diedAt.round)
      this.figures.came_back_into_its_view++;
    this.#diedAt = null;
  }
}

function count(counts: Record<string, number>, key: string): void {
  counts[key] = (counts[key] ?? 0) + 1;
}
