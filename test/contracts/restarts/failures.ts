/** The rows of the table in docs/reference/actors.md: the ways in which an actor fails. */
import { instantiateKernel } from './kernel.ts';

/** Short limits, so that the table is quick. */
export const LIMITS = { stallMs: 1_000, maxHeapMb: 128, maxExternalMb: 64 };
export const REQUEST_TIMEOUT_MS = 5_000;

/** The manual's words for a time, and that time with these limits. */
export const TIMES_MS = {
  'At once': 0,
  '`stallMs` + 2 s': LIMITS.stallMs + 2_000,
  '3 s above the limit': 3_000,
  "33 s after the request's timeout": REQUEST_TIMEOUT_MS + 33_000,
};

export interface Failure {
  /** As in the manual. */
  readonly name: string;
  readonly code: string;
  readonly time: keyof typeof TIMES_MS;
  /** The handler of a request. Without one, the actor's HTTP handler loops. */
  readonly handler?: () => unknown;
}

const STEP_BYTES = 16 * 2 ** 20;
/** Above its limit. A leak of external memory stays below the other one, which would give it another code. */
const [HEAP_STEPS, EXTERNAL_STEPS] = [12, 5];
const STEP_MS = 20;
const POOL_SIZE = 32;

export function loop(): never {
  for (;;);
}

const leaked: unknown[] = [];

/** It leaks in separate tasks, like an actor that goes on answering. */
function leak(steps: number, allocate: () => unknown): void {
  setInterval(() => leaked.length < steps && leaked.push(allocate()), STEP_MS);
}

function throwError(): never {
  throw new Error('a bug');
}

export const FAILURES: readonly Failure[] = [
  { name: 'An uncaught error', code: 'INTERNAL_ERROR', time: 'At once', handler: () => queueMicrotask(throwError) },
  {
    name: 'An unhandled rejection',
    code: 'INTERNAL_ERROR',
    time: 'At once',
    handler: () => void Promise.resolve().then(throwError),
  },
  {
    name: '`process.exit`',
    code: 'ACTOR_EXITED',
    time: 'At once',
    handler: () => Promise.resolve().then(() => process.exit(1)),
  },
  { name: 'An endless loop', code: 'ACTOR_STALLED', time: '`stallMs` + 2 s', handler: loop },
  {
    name: 'An endless loop after an `await`',
    code: 'ACTOR_STALLED',
    time: '`stallMs` + 2 s',
    handler: () => new Promise(setImmediate).then(loop),
  },
  { name: 'An HTTP handler that loops for every request', code: 'ACTOR_STALLED', time: '`stallMs` + 2 s' },
  {
    name: 'A handler whose promise nothing can settle',
    code: 'HANDLER_STUCK',
    time: "33 s after the request's timeout",
    handler: () => new Promise(() => undefined),
  },
  {
    name: 'A leak of objects',
    code: 'ERR_WORKER_OUT_OF_MEMORY',
    time: '3 s above the limit',
    handler: () => leak(HEAP_STEPS, () => new Array(STEP_BYTES / 8).fill(0.5)),
  },
  {
    name: 'A leak of buffers',
    code: 'ACTOR_OUT_OF_MEMORY',
    time: '3 s above the limit',
    handler: () => leak(EXTERNAL_STEPS, () => new Uint8Array(STEP_BYTES)),
  },
  {
    name: 'A leak of WebAssembly memory',
    code: 'ACTOR_OUT_OF_MEMORY',
    time: '3 s above the limit',
    handler() {
      const { memory } = instantiateKernel();
      leak(EXTERNAL_STEPS, () => memory.grow(STEP_BYTES / 65_536) && memory);
    },
  },
  {
    name: 'Growth of one WebAssembly memory among many',
    code: 'ACTOR_OUT_OF_MEMORY',
    time: '3 s above the limit',
    handler() {
      const pool = Array.from({ length: POOL_SIZE }, instantiateKernel);
      leak(EXTERNAL_STEPS, () => pool.at(-1)!.memory.grow(STEP_BYTES / 65_536) && pool);
    },
  },
];
