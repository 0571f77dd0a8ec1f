import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findContradictions, kindOf, type Verdict } from './checker.ts';
import { SweepNetwork } from './network.ts';
import { planKillPoints } from './plan.ts';
import { nameOf, type Point } from './point.ts';
import { forgetHeight, lastSigned, losePower, type Signed } from './power-loss.ts';
import { Follower } from './statements.ts';
import { Victim } from './victim.ts';

/** A victim restarts in three seconds, or fifteen on a busy machine. */
const TIMEOUT_MS = 20_000;
/** A broken victim signs again at once, so no round needs to time out. */
const BROKEN_TIMEOUT_MS = 60_000;
/**
 * Signatures from the end of a height that the victim leads to the middle of its next one: four in each of three
 * heights, its NEWROUND, its proposal and its vote. By the next signature, the others have the proposal.
 */
const WRITES_TO_NEXT_LEAD = 16;
/** For a restart and a vote. A message that the victim cannot repeat costs one or two rounds. */
const LIMIT_MS = 120_000;
/** How often to check that the victim is running. */
const POLL_MS = 1_000;
/** How often to check the received statements. */
const CHECK_MS = 500;
/** The time to reach a point, which allows for two lost rounds. */
const POINT_LIMIT_MS = 120_000;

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
  readonly seed: number;
  readonly points: number;
  readonly starts: number;
  readonly duration_s: number;
  readonly observed: Verdict;
}

export interface SweepOptions {
  readonly points: number;
  readonly seed: number;
  readonly progress: (text: string) => void;
  /** Ends the sweep after the current point. The statements so far are checked. */
  readonly stop?: AbortSignal;
}

/** Kills and restarts the victim at each point of the plan. @throws if it does not recover, or dies elsewhere */
export async function sweep({ points, seed, progress, stop }: SweepOptions): Promise<SweepResult> {
  return withNetwork(TIMEOUT_MS, async (network, victim, follower) => {
    const beganMs = performance.now();
    const run = new Run(victim, follower, progress, points);
    for (const point of planKillPoints(points, seed)) {
      if (stop?.aborted) break;
      await run.kill(point);
    }
    await run.returns();
    await victim.stop();
    await network.endObserver();
    const durationSeconds = Math.round((performance.now() - beganMs) / 1_000);
    const observed = await findContradictions(network.statements, network.genesis, network.victim.address);
    return { seed, points, ...run.figures, starts: victim.starts, duration_s: durationSeconds, observed };
  });
}

/** The result of sweeping a validator that is broken on purpose. */
export interface BrokenResult {
  /** Points until the first contradiction, or all. */
  readonly points: number;
  readonly caught: boolean;
  readonly observed: Verdict;
}

/**
 * Sweeps a victim whose disk ignores syncs. It forgets what it signed at a height, and then makes a second proposal as
 * the leader. The checker must catch that.
 */
export async function brokenSweep({ points, seed, progress }: SweepOptions): Promise<BrokenResult> {
  return withNetwork(BROKEN_TIMEOUT_MS, async (network, victim, follower) => {
    victim.lie();
    const run = new Run(victim, follower, progress, points);
    for (let count = 1; ; count++) {
      await run.returns();
      if (!(await follower.leads(LIMIT_MS))) throw new Error('the victim leads no height to its end');
      const nth = WRITES_TO_NEXT_LEAD + ((seed + count) % 3);
      // On a busy machine, the point may fall on a later step.
      const site = { phase: 'voting', target: 'record', call: 'writeSync', moment: 'before' } as const;
      const point: Point = { ...site, id: count, nth, power: 'none', part: 0 };
      await run.kill(point, () => forgetHeight(victim.files));
      victim.start();
      const observed = await verdictOnReturn(network, follower);
      const caught = observed.contradictions.length > 0;
      if (caught || count >= points) return { points: count, caught, observed };
    }
  });
}

/** A double-signer is slashed and may never vote again, so check for contradictions first. */
async function verdictOnReturn(network: SweepNetwork, follower: Follower): Promise<Verdict> {
  const before = follower.height;
  for (const end = performance.now() + LIMIT_MS; ; await sleep(CHECK_MS)) {
    const voted = await follower.votesAfter(before, 0);
    const observed = await findContradictions(network.statements, network.genesis, network.victim.address);
    if (voted || observed.contradictions.length > 0) return observed;
    if (performance.now() > end) throw new Error('the victim neither votes nor contradicts itself');
  }
}

async function withNetwork<T>(
  timeoutMs: number,
  play: (network: SweepNetwork, victim: Victim, follower: Follower) => Promise<T>,
): Promise<T> {
  const network = await SweepNetwork.open({ timeoutMs, indispensable: true });
  const { home, log, address } = network.victim;
  const victim = new Victim(home, log, join(network.directory, 'control'));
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

  /** Kills the victim at the point. @param after alters its files afterwards */
  async kill(point: Point, after = (): void => losePower(this.#victim.files, point)): Promise<void> {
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
    this.#note(last);
    count(this.figures.by_last_signed, last ? kindOf(last) : 'nothing');
    count(this.figures.by_kind, name);
    after();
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
