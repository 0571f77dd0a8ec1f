/** The library's declarations include this file, and must not need those of Node.js. */
interface Timers {
  readonly setTimeout: (callback: () => void, delayMs: number) => { unref(): void };
  clearTimeout(timer: unknown): void;
  readonly setImmediate: (callback: () => void) => unknown;
  readonly hrtime: { (): [number, number]; bigint(): bigint };
}

/** The real timers. A program's tests may later replace the global ones with fakes, which must not stop its actors. */
export const timers: Timers = { setTimeout, clearTimeout, setImmediate, hrtime: process.hrtime };
