/** The worker side of a thread. It loads the actor and serves the supervisor's control calls. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { expose } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import type { Logger } from 'pino';
import { systemClock } from '../clock.ts';
import { CodedError, toErrorRecord, withCode } from '../errors.ts';
import { forwardedLog } from '../logging/log-forwarder.ts';
import { createLog, logTo, reopenLog } from '../logging/logging.ts';
import { portChannel } from '../messaging/channel.ts';
import type { Protocol } from '../messaging/protocol.ts';
import { systemRandom } from '../random.ts';
import type { SpanRecorder } from '../tracing/recorder.ts';
import type { ActorDefinition } from './actor.ts';
import { Collector, compactAfterStart } from './collector.ts';
import { declaredActor, type Notice, type Outcome, type WorkerControl, type WorkerStart } from './control.ts';
import { injectFault } from './fault.ts';
import { FlightRecorder } from './flight-recorder.ts';
import { ActorHost } from './host.ts';
import { threadCpuSeconds, threadMetrics } from './host-metrics.ts';
import { LoopDelay } from './loop-delay.ts';
import { createScheduler } from './scheduler.ts';

/** CPU time is read from a file, so it is refreshed only once in this many heartbeats. */
const BEATS_PER_CPU_READING = 2;

interface Thread {
  readonly log: Logger;
  readonly box: FlightRecorder;
  readonly delay: LoopDelay;
  /** Set once the module is loaded. */
  host: ActorHost | undefined;
  isReady: boolean;
}

type Load = (start: WorkerStart) => Promise<{ default: ActorDefinition<Protocol, unknown> }>;

/** The callbacks that an entry file provides. */
interface Entry {
  readonly load: Load;
  readonly started: () => void;
}

/**
 * Runs the actor of this thread. An entry file calls it once.
 * @param load imports the module with the actor's definition, when the supervisor requests it
 * @param started called once the actor is ready
 */
export function serveActor(load: Load, started: () => void = () => undefined): void {
  const start = workerData as WorkerStart;
  nameThread(start.name);
  const log = logOf(start);
  const box = new FlightRecorder(start.box, start.names, start.maxHeapMb);
  // The supervisor is notified of the crash, but only this thread has the full stack trace.
  process.on('uncaughtExceptionMonitor', (error, origin) => log.fatal({ err: error, origin }, 'actor died'));
  const thread: Thread = { log, box, delay: new LoopDelay(), host: undefined, isReady: false };
  const beat = keepBeating(thread, start.beatMs);
  expose({ ...control(start, { load, started }, thread), beat } satisfies WorkerControl, nodeEndpoint(parentPort!));
}

/** Names the thread, so that `top -H`, `ps -L` and debuggers can tell the actors apart. */
function nameThread(name: string): void {
  try {
    writeFileSync('/proc/thread-self/comm', name);
  } catch {
    // This is available only on Linux.
  }
}

function logOf({ name, log: options }: WorkerStart): Logger {
  if (options.forwarder === undefined) return createLog(name, options);
  const send = (line: string): void => notify({ notice: 'log', line });
  return logTo(name, options.level, forwardedLog(options.forwarder, send));
}

function notify(notice: Notice): void {
  parentPort!.postMessage(notice);
}

/** Starts the heartbeats, and returns a function that adds one. */
function keepBeating(thread: Thread, beatMs: number): () => void {
  const collector = new Collector(thread.box, systemClock.monotonicMs());
  let beats = 0;
  let cpuSeconds = 0;
  let dueMs = Number.POSITIVE_INFINITY;
  const beat = (lateMs = 0): void => {
    collector.check(systemClock.monotonicMs());
    thread.box.beat(systemClock.monotonicMs(), cpuSeconds, { lateMs, waiting: thread.host?.waiting ?? 0 });
  };
  const tick = (): void => {
    if (beats++ % BEATS_PER_CPU_READING === 0) cpuSeconds = threadCpuSeconds();
    const nowMs = systemClock.monotonicMs();
    const lateMs = Math.max(0, nowMs - dueMs);
    beat(lateMs);
    // It is normal that the thread is blocked while the actor starts.
    if (thread.isReady) thread.delay.record(lateMs);
    dueMs = nowMs + beatMs;
  };
  tick();
  setInterval(tick, beatMs).unref();
  return beat;
}

async function outcome<T>(work: () => T | Promise<T>): Promise<Outcome<T>> {
  try {
    return { ok: true, value: await work() };
  } catch (error) {
    return { ok: false, error: toErrorRecord(error) };
  }
}

function control(start: WorkerStart, entry: Entry, thread: Thread): Omit<WorkerControl, 'beat'> {
  const { log, box } = thread;
  const hosted = (): ActorHost => {
    if (!thread.host) throw new Error(`${start.name}: a control call came before load`);
    return thread.host;
  };
  return {
    load: () =>
      outcome(async () => {
        const definition = (await entry.load(start)).default;
        requireName(start, definition.protocol);
        thread.host = createHost(definition, start, { ...thread, recorder: await recorderOf(start) });
        return declaredActor(definition);
      }),
    start: () => outcome(() => hosted().start()),
    connect: ({ port, ...binding }) => outcome(() => hosted().bind({ ...binding, channel: portChannel(port) })),
    ready: () =>
      outcome(async () => {
        await hosted().ready();
        entry.started();
        compactAfterStart();
        thread.isReady = true;
      }),
    inject: (fault) =>
      outcome(() => {
        // Messages that happen to be in progress did not cause this crash.
        box.absolve();
        injectFault(fault);
      }),
    renewLog: (level) => outcome(() => reopenLog(log, level)),
    reconfigure: (config) => outcome(() => hosted().reconfigure(config)),
    stop: () => outcome(() => hosted().stop()),
  };
}

/** Peers address an actor by its protocol's name, so nothing would reach a child that has another. */
function requireName({ name, module }: WorkerStart, protocol: Protocol): void {
  if (name === protocol.name) return;
  throw new CodedError(
    'ACTOR_SPEC_INVALID',
    `The child is named ${name}, but ${module} implements the protocol ${protocol.name}. Use one name for both.`,
  );
}

/** The recorder's module is loaded only if tracing is enabled. */
async function recorderOf({ name, tracing }: WorkerStart): Promise<SpanRecorder | undefined> {
  if (tracing === undefined) return undefined;
  const { SpanRecorder } = await import('../tracing/recorder.ts');
  return new SpanRecorder(name, systemClock, randomBytes(4).toString('hex'), tracing);
}

function createHost(
  definition: ActorDefinition<Protocol, unknown>,
  { name, incarnation, config, quarantine }: WorkerStart,
  { log, box, delay, recorder }: Thread & { recorder: SpanRecorder | undefined },
): ActorHost {
  const host = new ActorHost(definition, {
    name,
    incarnation,
    config,
    clock: systemClock,
    random: systemRandom,
    log,
    schedule: createScheduler(),
    fail: (error) => {
      box.blameRunning();
      // Throw in a separate task, so that no caller on the stack can catch the error.
      setImmediate(() => {
        throw withCode(error);
      });
    },
    thread: { box, quarantine, notify },
    recorder,
  });
  threadMetrics(host.registry, delay, box);
  return host;
}
