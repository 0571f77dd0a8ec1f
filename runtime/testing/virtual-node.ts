import { pino } from 'pino';
import type { Registry } from 'prom-client';
import type { DeclaredActor, PortBinding } from '../actor/control.ts';
import { createRecorderMemory, FlightRecorder } from '../actor/vitals/flight-recorder.ts';
import { CodedError } from '../errors.ts';
import { seededRandom } from '../random.ts';
import type { ChildSpec, GroupSpec } from '../supervision/child-spec.ts';
import { MAIN_METERS } from '../supervision/node-meters.ts';
import { Supervisor } from '../supervision/supervisor.ts';
import { ControlCalls } from '../supervision/threads/control-calls.ts';
import type { ActorThread, Death, ThreadStart } from '../supervision/threads/thread.ts';
import { VirtualClock } from './virtual-clock.ts';

/** The scripted behaviour of one incarnation. By default, every step succeeds immediately. */
export interface Script {
  /** Its thread cannot be created. */
  readonly isRefused?: boolean;
  readonly load?: StepOutcome;
  readonly bind?: StepOutcome;
  readonly start?: StepOutcome;
  readonly ready?: StepOutcome;
  readonly stop?: StepOutcome;
  /** How long its thread takes to exit after it is told to. */
  readonly endsMs?: number;
}

/** The outcome of a step, after a delay: success, an error, the death of the thread, or a hang. */
export interface StepOutcome {
  readonly ends: 'success' | 'error' | 'death' | 'never';
  readonly afterMs?: number;
}

const SUCCESS: StepOutcome = { ends: 'success' };

/** A lifecycle event, such as `start cache` or `end store`. */
export interface LifecycleEvent {
  readonly atMs: number;
  readonly what: 'spawn' | 'load' | 'start' | 'bind' | 'ready' | 'stop' | 'end';
  readonly name: string;
  readonly incarnation: number;
}

/** A thread that exists in virtual time only. */
class VirtualThread implements ActorThread {
  readonly #death = Promise.withResolvers<Death>();
  readonly died = this.#death.promise;
  readonly box = createRecorderMemory();
  /** The incarnation of each peer that it was last connected to. */
  readonly peers = new Map<string, number>();
  readonly #start: ThreadStart;
  readonly #world: VirtualNode;
  readonly #script: Script;
  readonly #writer: FlightRecorder;
  readonly #calls: ControlCalls;
  #isAlive = true;
  #hangs = false;
  #busyUntilMs = 0;
  #isStopRequested = false;

  constructor(start: ThreadStart, world: VirtualNode, script: Script) {
    this.#start = start;
    this.#world = world;
    this.#script = script;
    this.#writer = new FlightRecorder(this.box, start.names);
    this.#calls = new ControlCalls(start.name, world.clock, this.died);
    this.#beat();
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  load(timeoutMs: number): Promise<DeclaredActor> {
    const declared = {
      uses: this.#world.usedBy(this.#start.name),
      listens: [],
      observes: false,
      vocabulary: { tell: [], ask: [], event: {} },
    };
    return this.#step('load', timeoutMs).then(() => declared);
  }

  start(timeoutMs: number): Promise<void> {
    return this.#step('start', timeoutMs);
  }

  bind({ port, peer, incarnation }: PortBinding, timeoutMs: number): Promise<void> {
    port.close();
    this.peers.set(peer, incarnation);
    return this.#step('bind', timeoutMs);
  }

  ready(timeoutMs: number): Promise<void> {
    return this.#step('ready', timeoutMs);
  }

  async inject(): Promise<void> {
    this.crash('FAULT_INJECTED');
  }

  probe(): void {}

  async renewLog(): Promise<void> {}

  async reconfigure(): Promise<void> {}

  async stop(timeoutMs: number): Promise<void> {
    this.#isStopRequested = true;
    await this.#step('stop', timeoutMs).catch(() => undefined);
    await this.terminate();
  }

  async terminate(verdict?: CodedError): Promise<void> {
    if (verdict === undefined) this.#isStopRequested = true;
    const { endsMs = 0 } = this.#script;
    if (endsMs > 0) await new Promise<void>((resolve) => this.#world.clock.after(endsMs, resolve));
    this.#end(verdict, false);
  }

  /** Ends the thread with an error, or normally. */
  crash(code: string, orderly = false): void {
    this.#end(new CodedError(code, 'injected by the test'), orderly);
  }

  /** Blocks its event loop. */
  hang(): void {
    this.#hangs = true;
  }

  /** Blocks its event loop for a while. */
  compute(durationMs: number): void {
    this.#busyUntilMs = this.#world.clock.monotonicMs() + durationMs;
  }

  get #busyMs(): number {
    return Math.max(0, this.#busyUntilMs - this.#world.clock.monotonicMs());
  }

  #beat(): void {
    if (!this.#isAlive || this.#hangs) return;
    if (this.#busyMs === 0) this.#writer.beat(this.#world.clock.monotonicMs(), 0);
    this.#world.clock.after(this.#start.beatMs, () => this.#beat());
  }

  #step(what: 'load' | 'start' | 'bind' | 'ready' | 'stop', timeoutMs: number): Promise<void> {
    const { name } = this.#start;
    const { clock } = this.#world;
    const outcome = this.#script[what] ?? SUCCESS;
    const call = (): Promise<void> =>
      new Promise((resolve, reject) => {
        if (this.#hangs || outcome.ends === 'never') return;
        clock.after(this.#busyMs + (outcome.afterMs ?? 0), () => {
          if (!this.#isAlive) return;
          this.#note(what);
          if (outcome.ends === 'death') this.crash('TEST_DEATH');
          else if (outcome.ends === 'error') reject(new CodedError('TEST_ERROR', `${name} cannot ${what}`));
          else resolve();
        });
      });
    return this.#calls.run(what, call, timeoutMs);
  }

  #end(verdict: CodedError | undefined, orderly: boolean): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#note('end');
    const reason = verdict ?? new CodedError('ACTOR_KILLED', 'by order');
    this.#death.resolve({
      selfInflicted: !this.#isStopRequested,
      reason,
      stack: '',
      orderly: orderly && !this.#isStopRequested,
      unforeseen: false,
    });
  }

  #note(what: LifecycleEvent['what']): void {
    this.#world.note(what, this.#start.name, this.#start.incarnation);
  }
}

/** The options of a supervisor that logs and stores nothing. */
export const QUIET = {
  log: pino({ level: 'silent' }),
  logOptions: { level: 'silent' },
  software: 'test',
  crashes: null,
  deadLetters: null,
} as const;

/** A supervisor with simulated actors and virtual time. */
export class VirtualNode {
  readonly clock = new VirtualClock(1_000_000);
  readonly supervisor: Supervisor;
  readonly events: LifecycleEvent[] = [];
  /** Actors that had two incarnations alive at once. This must stay empty. */
  readonly doubles: string[] = [];
  /** The reason why the supervisor gave up, if it did. */
  failure: CodedError | null = null;
  /** The behaviour of each incarnation. Tests set it. */
  script: (name: string, incarnation: number) => Script = () => ({});
  /** The metrics of the main thread, once the supervisor has started. */
  metrics!: Registry;
  readonly #threads = new Map<string, VirtualThread[]>();
  readonly #uses: Readonly<Record<string, readonly string[]>>;

  /** @param uses the actors that each actor calls, by name */
  constructor(groups: readonly GroupSpec[], uses: Readonly<Record<string, readonly string[]>> = {}, seed = 1n) {
    this.#uses = uses;
    this.supervisor = new Supervisor({
      meters: MAIN_METERS,
      groups,
      clock: this.clock,
      random: seededRandom(seed),
      ...QUIET,
      main: {
        uses: [],
        observes: false,
        started: ({ metrics }) => {
          this.metrics = metrics;
        },
      },
      threads: { create: (start) => this.#spawn(start) },
    });
    void this.supervisor.failed.then((reason) => {
      this.failure = reason;
    });
  }

  usedBy(name: string): readonly string[] {
    return this.#uses[name] ?? [];
  }

  note(what: LifecycleEvent['what'], name: string, incarnation: number): void {
    this.events.push({ atMs: this.clock.monotonicMs(), what, name, incarnation });
  }

  /** The names of the actors that had this event, in order. */
  order(what: LifecycleEvent['what'], since = 0): string[] {
    return this.events
      .slice(since)
      .filter((one) => one.what === what)
      .map(({ name }) => name);
  }

  /** The current incarnation of an actor, if one is alive. */
  thread(name: string): VirtualThread | undefined {
    return this.living(name)[0];
  }

  /** All live incarnations of an actor. There must never be more than one. */
  living(name: string): VirtualThread[] {
    return (this.#threads.get(name) ?? []).filter(({ isAlive }) => isAlive);
  }

  phase(name: string): string | undefined {
    return this.supervisor.status().find((one) => one.name === name)?.phase;
  }

  incarnation(name: string): number {
    return this.supervisor.status().find((one) => one.name === name)?.incarnation ?? 0;
  }

  /** Advances virtual time and runs everything that becomes due. */
  advance(durationMs: number): Promise<void> {
    return this.clock.advance(durationMs, settle);
  }

  /** Crashes an actor, and then advances virtual time. */
  async crash(name: string, thenMs: number, times = 1): Promise<void> {
    for (let crash = 0; crash < times; crash++) {
      this.thread(name)!.crash('TEST');
      await this.advance(thenMs);
    }
  }

  /**
   * Advances time until the promise settles. @throws its rejection, or an error if it is still pending after an hour
   */
  async settled<T>(promise: Promise<T>): Promise<T> {
    let done = false;
    const watched = promise.finally(() => {
      done = true;
    });
    watched.catch(() => undefined); // reported by the caller
    const limitMs = this.clock.monotonicMs() + 3_600_000;
    for (await settle(); !done && this.clock.monotonicMs() < limitMs; await settle()) this.clock.step();
    if (!done) throw new Error('it did not settle within an hour');
    return watched;
  }

  #spawn(start: ThreadStart): ActorThread {
    this.note('spawn', start.name, start.incarnation);
    const script = this.script(start.name, start.incarnation);
    if (script.isRefused) throw new Error('EAGAIN');
    const thread = new VirtualThread(start, this, script);
    if (this.living(start.name).length > 0) this.doubles.push(start.name);
    const incarnations = this.#threads.get(start.name) ?? [];
    this.#threads.set(start.name, [...incarnations, thread]);
    return thread;
  }
}

/** A real macrotask lets all settled promises run their callbacks. A second one covers those triggered by a port. */
async function settle(): Promise<void> {
  for (let i = 0; i < 2; i++) await new Promise((resolve) => setImmediate(resolve));
}

/** A child specification with defaults for everything that is not given. */
export function virtualChild(name: string, options: Partial<ChildSpec> = {}): ChildSpec {
  return {
    name,
    module: 'virtual',
    config: {},
    restart: 'permanent',
    dependents: [],
    startTimeoutMs: 10_000,
    shutdownMs: 1_000,
    limits: { maxHeapMb: 64, maxExternalMb: 4_096, stallMs: 5_000 },
    ...options,
  };
}

/** A group specification with defaults for everything that is not given. */
export function virtualGroup(children: readonly ChildSpec[], options: Partial<GroupSpec> = {}): GroupSpec {
  return {
    name: 'all',
    children,
    intensity: { restarts: 3, periodMs: 60_000 },
    exceeded: { action: 'escalate' },
    ...options,
  };
}
