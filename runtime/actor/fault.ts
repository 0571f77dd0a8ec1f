import { CodedError } from '../errors.ts';

/** The faults that a thread causes itself. */
export type ThreadFault = 'throw' | 'reject' | 'loop' | 'memory' | 'heap' | 'exit';

/** The size and interval of allocations. They reach a limit of 1 GB within two seconds. */
const ALLOCATION_BYTES = 32 << 20;
const ALLOCATION_INTERVAL_MS = 40;
/** The garbage collector never copies arrays of this size, so they fill a heap without keeping the thread busy. */
const ARRAY_BYTES = 1 << 20;

/** The exit code of the `exit` fault. Code 0 would count as a normal exit. */
const EXIT_CODE = 7;

/** Crashes this thread in the given way, in a separate event loop turn. The crash is real, not simulated. */
export function injectFault(fault: ThreadFault): void {
  setImmediate(INJECTORS[fault]);
}

const INJECTORS: Readonly<Record<ThreadFault, () => void>> = {
  throw: () => {
    throw injected('throw');
  },
  reject: () => {
    void Promise.reject(injected('reject'));
  },
  // In a promise's callback, like most handlers. Node.js terminates a thread less cleanly there.
  loop: () => {
    void Promise.resolve().then(() => {
      for (;;);
    });
  },
  memory: () => {
    const retained: Uint8Array[] = [];
    setInterval(() => retained.push(new Uint8Array(ALLOCATION_BYTES).fill(1)), ALLOCATION_INTERVAL_MS);
  },
  heap: () => {
    const retained = new Map<number, number[]>();
    const numbers = new Array<number>(ARRAY_BYTES / 8).fill(0.5);
    setInterval(() => {
      for (let bytes = 0; bytes < ALLOCATION_BYTES; bytes += ARRAY_BYTES) retained.set(retained.size, numbers.slice());
    }, ALLOCATION_INTERVAL_MS);
  },
  exit: () => process.exit(EXIT_CODE),
};

function injected(fault: string): CodedError {
  return new CodedError('FAULT_INJECTED', `fault injected by an operator (${fault})`, { fault });
}
