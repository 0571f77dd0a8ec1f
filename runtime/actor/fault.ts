import { CodedError } from '../errors.ts';
import type { Fault } from '../supervision/child-spec.ts';

/** The size and interval of allocations. They reach a limit of 1 GB within two seconds. */
const GULP_BYTES = 32 << 20;
const GULP_MS = 40;

/** The exit code of the `exit` fault. Code 0 would count as a normal exit. */
const EXIT_CODE = 7;

/** Crashes this thread in the given way, in a separate event loop turn. The crash is real, not simulated. */
export function injectFault(fault: Exclude<Fault, 'terminate'>): void {
  setImmediate(DEEDS[fault]);
}

const DEEDS: Readonly<Record<Exclude<Fault, 'terminate'>, () => void>> = {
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
    const hoard: Uint8Array[] = [];
    setInterval(() => hoard.push(new Uint8Array(GULP_BYTES).fill(1)), GULP_MS);
  },
  exit: () => process.exit(EXIT_CODE),
};

function injected(fault: string): CodedError {
  return new CodedError('FAULT_INJECTED', `fault injected by an operator (${fault})`, { fault });
}
