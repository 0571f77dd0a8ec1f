import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError, INTERNAL_ERROR, toErrorRecord } from '../../../runtime/errors.ts';
import type { ActorStatus } from '../../../runtime/supervision/child-spec.ts';
import { formatDuration } from '../actor/format-status.ts';
import { findActor } from '../actor/wait.ts';
import { type ChaosAction, type ChaosMode, createChaosPlan, formatChaosAction } from './chaos-plan.ts';
import { ChaosRecorder, type ChaosStats } from './chaos-recorder.ts';
import type { LocalNode } from './local-node.ts';
import type { Localnet, Member } from './localnet.ts';

/** From a recovery to the next act: a network that does nothing but recover would prove nothing. */
const PAUSE_MS = 2_000;
/** The slowest recovery: a group that rests, or a state that is loaded anew, on a busy machine. */
const LIMIT_MS = 120_000;
/** How often it is looked whether something is back. */
const POLL_MS = 100;
/** Blocks that a node may be behind the best one: they are made while it is asked. */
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

/** Kills one thing of a running network after the other, each when the one before has recovered. */
export class Chaos {
  /** Settles when something did not recover, with CHAOS_NOT_RECOVERED; stays open otherwise. */
  readonly failed: Promise<CodedError>;
  readonly #network: Localnet;
  readonly #options: ChaosOptions;
  readonly #books: ChaosRecorder;
  readonly #work: Promise<void>;
  /** No further act. */
  readonly #enough = new AbortController();
  /** Nothing more at all. */
  readonly #over = new AbortController();
  #covered = false;

  constructor(network: Localnet, options: ChaosOptions) {
    this.#network = network;
    this.#options = options;
    this.#books = new ChaosRecorder(options.seed);
    this.#work = this.#run();
    this.failed = new Promise((resolve) => {
      this.#work.catch((error: CodedError) => {
        if (!this.#over.signal.aborted) resolve(error);
      });
    });
  }

  /** Everything that the plan has to cover was done. */
  get covered(): boolean {
    return this.#covered;
  }

  get figures(): ChaosStats {
    return this.#books.figures();
  }

  /** Ends when what was killed last has recovered. @throws CHAOS_NOT_RECOVERED */
  finish(): Promise<void> {
    this.#enough.abort();
    return this.#work;
  }

  /** Nothing more is done or waited for; what is suspended goes on. */
  abort(): void {
    this.#enough.abort();
    this.#over.abort();
  }

  async #run(): Promise<void> {
    const { mode, seed, print, pauseMs = PAUSE_MS } = this.#options;
    const { coverage, acts } = createChaosPlan(mode, this.#network.status.validators, seed);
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

  /** Recovered: a later life of the actor serves, and so does everything else of its node. */
  async #hitActor(member: Member, act: ActorAct, name: string): Promise<string> {
    const { node, observer } = member;
    let pid: number | null = null;
    let orderedMs = 0;
    // Not at the first try where something else has just died there.
    const victim = await this.#until(`${name} could not be injected`, async () => {
      const found = findActor(await servingActors(member), act.actor);
      pid = node.status.pid;
      orderedMs = performance.now();
      await observer.admin.kill(act.actor, act.by);
      return found;
    });
    const actor = await this.#until(name, async () => {
      const found = findActor(await servingActors(member), act.actor);
      return found.incarnation > victim.incarnation || node.status.pid !== pid ? found : undefined;
    });
    const afterMs = performance.now() - orderedMs;
    // The process that comes after this one knows nothing of this death.
    const isSameProcess = node.status.pid === pid;
    const recoveryMs = isSameProcess ? actor.recovery_ms : null;
    this.#books.actorHit(act.actor, act.by, recoveryMs ?? afterMs);
    const since = recoveryMs === null ? '' : `, ${formatDuration(recoveryMs)} after it crashed`;
    return `serving again after ${formatDuration(afterMs)}${since}${isSameProcess ? '' : '; its node also exited'}`;
  }

  /** Recovered: it runs, all its actors serve, and it follows the chain. */
  async #hitNode(member: Member, act: NodeAct, name: string): Promise<string> {
    const { node } = member;
    // The counters of its actors end with the process: this is the last look at them.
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
    this.#books.nodeHit(act.by, afterMs);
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

  /** True, or what is missing is thrown. */
  async #follows(number: number): Promise<true> {
    const heights = await this.#network.heights();
    const height = heights[number - 1] ?? null;
    const best = Math.max(...heights.map((one) => one ?? -1));
    if (height !== null && height >= best - MAX_LAG_BLOCKS) return true;
    throw new Error(`height ${height ?? 'unknown'} of ${best}`);
  }

  /** Looks until there is an answer. What a look throws is what was seen. @throws CHAOS_NOT_RECOVERED */
  async #until<T>(name: string, look: () => Promise<T | undefined>): Promise<T> {
    const { limitMs = LIMIT_MS, seed } = this.#options;
    let seen = '';
    for (const end = performance.now() + limitMs; performance.now() < end; ) {
      try {
        const found = await look();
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

/** The actors of a node on which all of them serve; what does not is thrown. */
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
