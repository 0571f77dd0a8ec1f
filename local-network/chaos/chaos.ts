import { setTimeout as sleep } from 'node:timers/promises';
import { findActor } from '#nodes/admin.ts';
import { hasRecovered, killActor } from '#nodes/kill-actor.ts';
import { CodedError, INTERNAL_ERROR, toErrorRecord } from '#runtime/errors.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';
import type { LocalNode } from '../local-node.ts';
import type { Localnet, Member } from '../localnet.ts';
import { type ChaosAction, type ChaosMode, createChaosPlan, formatChaosAction } from './plan.ts';
import { ChaosRecorder, type ChaosStats } from './recorder.ts';

/** The pause between a recovery and the next action. A network that is always recovering would prove nothing. */
const PAUSE_MS = 2_000;
/** Covers the slowest recovery on a busy machine: a group that backs off, or a reload of the state. */
const LIMIT_MS = 120_000;
/** The interval between recovery checks. */
const POLL_MS = 100;
/** How far a node may lag behind the highest one, since blocks are committed while the nodes are queried. */
const MAX_LAG_BLOCKS = 2;

export interface ChaosOptions {
  readonly mode: ChaosMode;
  readonly seed: number;
  readonly print: (text: string) => void;
  readonly pauseMs?: number;
  readonly limitMs?: number;
}

type ActorAct = Extract<ChaosAction, { kind: 'actor' }>;
type NodeAct = Extract<ChaosAction, { kind: 'node' }>;

/** Kills the actors and nodes of a running network one at a time, waiting for each to recover. */
export class Chaos {
  /** Resolves with CHAOS_NOT_RECOVERED if a target does not recover. Otherwise it stays pending. */
  readonly failed: Promise<CodedError>;
  readonly #network: Localnet;
  readonly #options: ChaosOptions;
  readonly #recorder: ChaosRecorder;
  readonly #work: Promise<void>;
  /** Prevents further actions. */
  readonly #enough = new AbortController();
  /** Also aborts the wait for a recovery. */
  readonly #over = new AbortController();
  #covered = false;

  constructor(network: Localnet, options: ChaosOptions) {
    this.#network = network;
    this.#options = options;
    this.#recorder = new ChaosRecorder(options.seed);
    this.#work = this.#run();
    this.failed = new Promise((resolve) => {
      this.#work.catch((error: CodedError) => {
        if (!this.#over.signal.aborted) resolve(error);
      });
    });
  }

  /** True once the plan's coverage phase is complete. */
  get covered(): boolean {
    return this.#covered;
  }

  get figures(): ChaosStats {
    return this.#recorder.figures();
  }

  /** Stops injecting faults and waits until the last target has recovered. @throws CHAOS_NOT_RECOVERED */
  finish(): Promise<void> {
    this.#enough.abort();
    return this.#work;
  }

  /** Stops without waiting for a recovery, and resumes any suspended node. */
  abort(): void {
    this.#enough.abort();
    this.#over.abort();
  }

  async #run(): Promise<void> {
    const { mode, seed, print, pauseMs = PAUSE_MS } = this.#options;
    const { coverage, acts } = createChaosPlan(mode, this.#network.status.nodes.length, seed);
    for (let number = 1; ; number++) {
      await sleep(pauseMs, undefined, { signal: this.#enough.signal }).catch(() => undefined);
      if (this.#enough.signal.aborted) return;
      const act = acts.next().value;
      const outcome = await this.#perform(act, `chaos ${number}: ${formatChaosAction(act)}`);
      if (this.#over.signal.aborted) return;
      print(`chaos ${number}: ${formatChaosAction(act)}, ${outcome}`);
      this.#covered ||= number >= coverage;
    }
  }

  #perform(act: ChaosAction, name: string): Promise<string> {
    const member = this.#network.member(act.node);
    return act.kind === 'actor' ? this.#hitActor(member, act, name) : this.#hitNode(member, act, name);
  }

  /** An actor has recovered when a later incarnation of it and all other actors of its node are running. */
  async #hitActor(member: Member, act: ActorAct, name: string): Promise<string> {
    const { node, observer } = member;
    // This may need retries if another actor of the node has just crashed.
    const { pid, victim, sentMs } = await this.#until(`${name} could not be injected`, async () => {
      await servingActors(member);
      return { pid: node.status.pid, ...(await killActor(observer.admin, act.actor, act.by)) };
    });
    const actor = await this.#until(name, async () => {
      const found = findActor(await servingActors(member), act.actor);
      return hasRecovered(found, victim) || node.status.pid !== pid ? found : undefined;
    });
    const afterMs = performance.now() - sentMs;
    // A restarted node process has no record of this crash.
    const isSameProcess = node.status.pid === pid;
    const recoveryMs = isSameProcess ? actor.recovery_ms : null;
    this.#recorder.actorHit(act.actor, act.by, recoveryMs ?? afterMs);
    const since = recoveryMs === null ? '' : `, ${formatDuration(recoveryMs)} after it crashed`;
    return `serving again after ${formatDuration(afterMs)}${since}${isSameProcess ? '' : '; its node also exited'}`;
  }

  /** A node has recovered when it and all its actors are running and it follows the chain. */
  async #hitNode(member: Member, act: NodeAct, name: string): Promise<string> {
    const { node } = member;
    // The actors' restart counters are lost with the process, so read them now.
    await this.#until(`${name} could not start`, () => servingActors(member));
    const { pid } = node.status;
    if (act.by === 'SIGSTOP') await this.#suspend(node, act.forMs);
    else node.signal(act.by);
    const sinceMs = performance.now();
    await this.#until(name, async () => {
      await servingActors(member);
      if (act.by !== 'SIGSTOP' && node.status.pid === pid) throw new Error('the process has not exited');
      return this.#follows(act.node);
    });
    const afterMs = performance.now() - sinceMs;
    this.#recorder.nodeHit(act.by, afterMs);
    return `following again after ${formatDuration(afterMs)}`;
  }

  async #suspend(node: LocalNode, forMs: number): Promise<void> {
    node.signal('SIGSTOP');
    try {
      await sleep(forMs, undefined, { signal: this.#over.signal });
    } finally {
      node.signal('SIGCONT');
    }
  }

  /** Returns true, or throws an error that says why the node is not following the chain. */
  async #follows(number: number): Promise<true> {
    const heights = await this.#network.heights();
    const height = heights[number - 1] ?? null;
    const best = Math.max(...heights.map((one) => one ?? -1));
    if (height !== null && height >= best - MAX_LAG_BLOCKS) return true;
    throw new Error(`height ${height ?? 'unknown'} of ${best}`);
  }

  /**
   * Polls until there is a result. An error from a poll is kept as the last observed state.
   * @throws CHAOS_NOT_RECOVERED
   */
  async #until<T>(name: string, poll: () => Promise<T | undefined>): Promise<T> {
    const { limitMs = LIMIT_MS, seed } = this.#options;
    let seen = '';
    for (const end = performance.now() + limitMs; performance.now() < end;) {
      try {
        const found = await poll();
        if (found !== undefined) return found;
        seen = 'still running';
      } catch (error) {
        const { code, message } = toErrorRecord(error);
        seen = code === INTERNAL_ERROR ? message : `${code}: ${message}`;
      }
      await sleep(POLL_MS, undefined, { signal: this.#over.signal });
    }
    throw new CodedError(
      'CHAOS_NOT_RECOVERED',
      `${name}: not recovered within ${limitMs / 1_000} s, last seen: ${seen}; seed ${seed}, see the node's log`,
      { seed },
    );
  }
}

/** Returns a node's actors if all of them are running. Otherwise throws an error that describes the problem. */
async function servingActors({ node, observer }: Member): Promise<ActorStatus[]> {
  const { state } = node.status;
  if (state !== 'running') throw new Error(`the node is ${state}`);
  const actors = await observer.actors();
  const missing = actors.filter(({ up }) => !up).map(missingText);
  if (missing.length > 0) throw new Error(missing.join(', '));
  return actors;
}

function missingText({ name, phase, lastDeath }: ActorStatus): string {
  return `${name} is ${phase}${lastDeath === null ? '' : ` (${lastDeath.code}: ${lastDeath.message})`}`;
}
