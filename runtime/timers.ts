/** The real timers. A program's tests may replace the global ones with fakes, which must not stop its actors. */

/** The library's declarations include this file, and must not need those of Node.js. */
interface Timers {
  readonly setTimeout: (callback: () => void, delayMs: number) => { unref(): void };
  clearTimeout(timer: unknown): void;
  readonly setImmediate: (callback: () => void) => unknown;
  readonly nextTick: (callback: () => void) => void;
  readonly hrtime: { (): [number, number]; bigint(): bigint };
}

/** Set for all threads below one that has no real `hrtime`, because their clocks must have one origin. */
const UPTIME_KEY = 'potoroo:uptime-clock';

/** Fakes may be older than this module, as when a test runner's configuration installs them. */
function findTimers(): Timers {
  const hrtime = findHrtime();
  // Sinon's fakes, on which those of Jest and Vitest are built, name their clock.
  const isReal = isNodeTimer(setTimeout) && isNodeTimer(setImmediate) && !('clock' in process.nextTick);
  if (isReal) return { setTimeout, clearTimeout, setImmediate, nextTick: process.nextTick, hrtime };
  return { ...schedulerTimers(), hrtime };
}

function isNodeTimer(timer: object): boolean {
  return Object.getOwnPropertyDescriptor(timer, Symbol.for('nodejs.util.promisify.custom'))?.get !== undefined;
}

/** Slower timers, made of the methods of the class `Scheduler`. Fakes replace those of its instance at most. */
function schedulerTimers(): Omit<Timers, 'hrtime'> {
  const { scheduler } = process.getBuiltinModule('node:timers/promises');
  const methods: typeof scheduler = Object.getPrototypeOf(scheduler);
  const setImmediate = (callback: () => void): void => void methods.yield.call(scheduler).then(callback);
  return {
    setTimeout(callback, delayMs) {
      const start = (ref: boolean): AbortController => {
        const controller = new AbortController();
        const options = { signal: controller.signal, ref };
        methods.wait.call(scheduler, delayMs, options).then(callback, () => undefined);
        return controller;
      };
      let current = start(true);
      return {
        cancel: () => current.abort(),
        unref() {
          current.abort();
          current = start(false);
        },
      };
    },
    clearTimeout: (timer: { cancel(): void }) => timer.cancel(),
    setImmediate,
    nextTick: setImmediate,
  };
}

function findHrtime(): Timers['hrtime'] {
  const { getEnvironmentData, setEnvironmentData } = process.getBuiltinModule('node:worker_threads');
  if (!getEnvironmentData(UPTIME_KEY) && isRunning(process.hrtime)) return process.hrtime;
  setEnvironmentData(UPTIME_KEY, true);
  const hrtime = (): [number, number] => {
    const seconds = process.uptime();
    return [Math.floor(seconds), Math.floor((seconds % 1) * 1e9)];
  };
  return Object.assign(hrtime, { bigint: () => BigInt(Math.floor(process.uptime() * 1e9)) });
}

function isRunning(hrtime: () => unknown): boolean {
  const before = String(hrtime());
  for (const endSeconds = process.uptime() + 1e-6; process.uptime() < endSeconds;);
  return String(hrtime()) !== before;
}

export const timers: Timers = findTimers();
