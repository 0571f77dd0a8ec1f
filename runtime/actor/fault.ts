import { CodedError } from '../errors.ts';
import type { Fault } from '../supervision/child-spec.ts';

/** Memory taken at a time, and how often: the limit of a gigabyte is reached within a second or two. */
const GULP_BYTES = 32 << 20;
const GULP_MS = 20;

/** Exit code of a thread that was told to exit: not 0, which would be an orderly end. */
const EXIT_CODE = 7;

/** Has this thread die in the given way, in a turn of the event loop of its own. It is the real thing. */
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
