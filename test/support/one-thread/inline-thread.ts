import { setImmediate } from 'node:timers/promises';
import type { Outcome, PortBinding } from '../../../runtime/actor/control.ts';
import { createRecorderMemory, FlightRecorder } from '../../../runtime/actor/flight-recorder.ts';
import { LoopDelay } from '../../../runtime/actor/loop-delay.ts';
import { createControl, type Thread } from '../../../runtime/actor/serve-control.ts';
import { type Clock, systemClock } from '../../../runtime/clock.ts';
import { CodedError, fromErrorRecord, toErrorRecord } from '../../../runtime/errors.ts';
import { createLog, type LogLevel } from '../../../runtime/logging/logging.ts';
import { ControlCalls } from '../../../runtime/supervision/control-calls.ts';
import type { ActorThread, Death, ThreadOptions, ThreadStart } from '../../../runtime/supervision/thread.ts';

/**
 * Runs a real actor for the real supervisor on the calling thread. Nothing can interrupt it there, so every end is a
 * graceful stop, and an uncaught error ends the whole process.
 */
export class InlineThread implements ActorThread {
  readonly box = createRecorderMemory();
  readonly died: Promise<Death>;
  readonly #calls: ControlCalls;
  readonly #control: ReturnType<typeof createControl>;
  readonly #recorder: FlightRecorder;
  readonly #terminateMs: number;
  readonly #ports: PortBinding['port'][] = [];
  #die!: (death: Death) => void;
  #ending: Promise<void> | undefined;
  #hasEnded = false;

  constructor(given: ThreadStart, options: ThreadOptions, entry: Pick<Thread, 'load' | 'started'>) {
    // A worker gets a copy too.
    const start = structuredClone({ ...given, box: this.box });
    const log = createLog(start.name, start.log);
    // An actor leaves its timers to the end of its thread.
    const clock: Clock = {
      ...systemClock,
      after: (delayMs, callback) => systemClock.after(delayMs, () => this.#hasEnded || callback()),
    };
    this.died = new Promise((resolve) => (this.#die = resolve));
    this.#calls = new ControlCalls(start.name, options.clock, this.died);
    this.#terminateMs = options.terminateMs;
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
        void this.terminate(fromErrorRecord(toErrorRecord(error)));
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

  load(timeoutMs: number) {
    return this.#call('load', () => this.#control.load(), timeoutMs);
  }

  start(timeoutMs: number) {
    return this.#call('start', () => this.#control.start(), timeoutMs);
  }

  bind(binding: PortBinding, timeoutMs: number) {
    this.#ports.push(binding.port);
    return this.#call('bind', () => this.#control.connect(binding), timeoutMs);
  }

  ready(timeoutMs: number) {
    return this.#call('ready', () => this.#control.ready(), timeoutMs);
  }

  renewLog(level: LogLevel, timeoutMs: number) {
    return this.#call('renewLog', () => this.#control.renewLog(level), timeoutMs);
  }

  reconfigure(config: unknown, timeoutMs: number) {
    return this.#call('reconfigure', () => this.#control.reconfigure(structuredClone(config)), timeoutMs);
  }

  async inject(): Promise<void> {
    throw new Error("A fault needs a worker thread. Start this node in the mode 'product'.");
  }

  probe(): void {
    this.#recorder.beat(systemClock.monotonicMs(), 0);
  }

  stop(): Promise<void> {
    return this.terminate();
  }

  terminate(verdict?: CodedError): Promise<void> {
    this.#ending ??= this.#end(verdict);
    return this.#ending;
  }

  async #end(verdict: CodedError | undefined): Promise<void> {
    await this.#call('stop', () => this.#control.stop(), this.#terminateMs).catch(() => undefined);
    this.#hasEnded = true;
    for (const port of this.#ports) port.close();
    const reason = verdict ?? new CodedError('ACTOR_KILLED', 'the actor was stopped on request');
    this.#die({ selfInflicted: verdict !== undefined, reason, stack: '', orderly: false, unforeseen: false });
  }

  async #call<T>(what: string, call: () => Promise<Outcome<T>>, timeoutMs: number): Promise<T> {
    // A worker gets each call in a task of its own.
    const outcome = await this.#calls.run(what, () => setImmediate().then(call), timeoutMs);
    if (!outcome.ok) throw fromErrorRecord(outcome.error);
    return outcome.value;
  }
}
