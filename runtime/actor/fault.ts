import { CodedError } from '../errors.ts';
import type { Fault } from '../supervision/child-spec.ts';

/** The size and interval of allocations. They reach a limit of 1 GB within two seconds. */
const ALLOCATION_BYTES = 32 << 20;
const ALLOCATION_INTERVAL_MS = 40;

/** The exit code of the `exit` fault. Code 0 would count as a normal exit. */
const EXIT_CODE = 7;

/** Crashes this thread in the given way, in a separate event loop turn. The crash is real, not simulated. */
export function injectFault(fault: Exclude<Fault, 'terminate'>): void {
  setImmediate(INJECTORS[fault]);
}

const INJECTORS: Readonly<Record<Exclude<Fault, 'terminate'>, () => void>> = {
  throw: () => {
    throw injected('throw');
  },
  reject: () => {
    void Promise.reject(injected('reject'));
  },
  loop: () => {
    for (;;);
  },
  memory: () => {
    const retained: Uint8Array[] = [];
    setInterval(() => retained.push(new Uint8Array(ALLOCATION_BYTES).fill(1)), ALLOCATION_INTERVAL_MS);
  },
  exit: () => process.exit(EXIT_CODE),
};

function injected(fault: string): CodedError {
  return new CodedError('FAULT_INJECTED', `fault injected by an operator (${fault})`, { fault });
}
