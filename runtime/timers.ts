/** The real timers. A program's tests may later replace the global ones with fakes, which must not stop its actors. */
export const timers = { setTimeout, clearTimeout, setImmediate, hrtime: process.hrtime };
