import { type DeclaredActor, type Outcome, type PortBinding, resultOf } from '../../actor/control.ts';
import { createControl, type Thread } from '../../actor/serve-control.ts';
import { createRecorderMemory, FlightRecorder } from '../../actor/vitals/flight-recorder.ts';
import { LoopDelay } from '../../actor/vitals/loop-delay.ts';
import { afterIo, type Clock, systemClock } from '../../clock.ts';
import { CodedError, fromErrorRecord, toErrorRecord } from '../../errors.ts';
import type { createLog, LogLevel } from '../../logging/logging.ts';
import { ControlCalls } from './control-calls.ts';
import type { ActorThread, Death, ThreadOptions, ThreadStart } from './thread.ts';

interface InlineEntry extends Pick<Thread, 'load' | 'started' | 'meterThread'> {
  readonly createLog: typeof createLog;
}

/**
 * Runs an actor on the supervisor's own thread, for tests. Nothing can interrupt it there, so every end is a
 * graceful stop, and an uncaught error ends the whole process.
 */
export class InlineThread implements ActorThread {
  readonly isInline = true;
  readonly box = createRecorderMemory();
  readonly died: Promise<Death>;
  readonly #calls: ControlCalls;
  readonly #control: ReturnType<typeof createControl>;
  readonly #recorder: FlightRecorder;
  readonly #terminateMs: number;
  readonly #clock: Clock;
  /** Those that are open. */
  readonly #ports = new Set<PortBinding['port']>();
  /** Cancels each pending timer. An actor leaves them to the end of its thread. */
  readonly #timers = new Set<() => void>();
  #started: Promise<unknown> | undefined;
  #die!: (death: Death) => void;
  #ending: Promise<void> | undefined;
  #hasEnded = false;

  constructor(given: ThreadStart, options: ThreadOptions, entry: InlineEntry) {
    // A worker gets a copy too.
    const start = structuredClone({ ...given, box: this.box });
    const log = entry.createLog(start.name, start.log, (line) => options.onNotice({ notice: 'log', line }));
    const clock: Clock = { ...systemClock, after: (delayMs, callback) => this.#after(delayMs, callback) };
    this.died = new Promise((resolve) => (this.#die = resolve));
    this.#calls = new ControlCalls(start.name, options.clock, this.died);
    this.#terminateMs = options.terminateMs;
    this.#clock = options.clock;
    this.#recorder = new FlightRecorder(this.box, start.names, start.maxHeapMb);
    this.#control = createControl(start, {
      ...entry,
      log,
      clock,
      box: this.#recorder,
      delay: new LoopDelay(),
      notify: options.onNotice,
      crash: (error) => {
        if (this.#ending !== undefined) return;
        log.fatal({ err: error }, 'actor died');
        this.#ending = this.#end(this.#terminateMs, fromErrorRecord(toErrorRecord(error)), error);
      },
      host: undefined,
      isReady: false,
    });
    const beat = (): void => {
      this.probe();
      clock.after(start.beatMs, beat);
    };
    beat();
  }

  load(timeoutMs: number): Promise<DeclaredActor> {
    return this.#call('load', () => this.#control.load(), timeoutMs);
  }

  start(timeoutMs: number): Promise<void> {
    return this.#call('start', () => (this.#started = this.#control.start()), timeoutMs);
  }

  bind(binding: PortBinding, timeoutMs: number): Promise<void> {
    this.#ports.add(binding.port.once('close', () => this.#ports.delete(binding.port)));
    return this.#call('bind', () => this.#control.connect(binding), timeoutMs);
  }

  ready(timeoutMs: number): Promise<void> {
    return this.#call('ready', () => this.#control.ready(), timeoutMs);
  }

  renewLog(level: LogLevel, timeoutMs: number): Promise<void> {
    return this.#call('renewLog', () => this.#control.renewLog(level), timeoutMs);
  }

  reconfigure(config: unknown, timeoutMs: number): Promise<void> {
    return this.#call('reconfigure', () => this.#control.reconfigure(structuredClone(config)), timeoutMs);
  }

  async inject(): Promise<void> {
    throw new Error('A fault needs a worker thread.');
  }

  inform(news: unknown): void {
    afterIo(() => this.#control.inform(news));
  }

  probe(): void {
    this.#recorder.beat(systemClock.monotonicMs(), 0);
  }

  stop(timeoutMs: number): Promise<void> {
    this.#ending ??= this.#end(timeoutMs);
    return this.#ending;
  }

  terminate(verdict?: CodedError): Promise<void> {
    this.#ending ??= this.#end(this.#terminateMs, verdict);
    return this.#ending;
  }

  async #end(timeoutMs: number, verdict?: CodedError, thrown?: unknown): Promise<void> {
    const stop = async (): Promise<void> => {
      await new Promise<void>(afterIo);
      // Its peers see a crash at once, as they would with a worker.
      if (verdict)
        await Promise.all(
          [...this.#ports].map((port) => new Promise((resolve) => port.once('close', resolve).close())),
        );
      // A start cannot be interrupted, and what it opens must be released.
      if (await this.#started) await this.#control.stop();
    };
    await this.#calls.run('stop', stop, timeoutMs).catch(() => undefined);
    this.#hasEnded = true;
    for (const cancel of this.#timers) cancel();
    for (const port of this.#ports) port.close();
    const reason = verdict ?? new CodedError('ACTOR_KILLED', 'the actor was stopped on request');
    this.#die({ selfInflicted: verdict !== undefined, reason, thrown, stack: '', orderly: false, unforeseen: false });
  }

  #after(delayMs: number, callback: () => void): () => void {
    if (this.#hasEnded) return () => undefined;
    const cancel = this.#clock.after(delayMs, () => {
      this.#timers.delete(cancel);
      callback();
    });
    this.#timers.add(cancel);
    return () => {
      this.#timers.delete(cancel);
      cancel();
    };
  }

  #call<T>(what: string, call: () => Promise<Outcome<T>>, timeoutMs: number): Promise<T> {
    const run = async (): Promise<T> => {
      // A worker gets each call in a task of its own.
      await new Promise<void>(afterIo);
      if (this.#ending !== undefined) throw (await this.died).reason;
      return resultOf(await call());
    };
    return this.#calls.run(what, run, timeoutMs);
  }
}
