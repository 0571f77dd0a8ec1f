/** Measures a thread that does not return to its event loop. */
import type { Worker } from 'node:worker_threads';
import { MEMORY_PROBE } from '../../actor/vitals/external-memory.ts';
import { inspectThread } from './inspector.ts';

const EVALUATION = { expression: `globalThis[Symbol.for('${MEMORY_PROBE}')]()`, returnByValue: true };

/**
 * The bytes in a worker's heap, buffers and WebAssembly memories, including garbage, or null if it cannot be measured. A
 * thread in native code answers only when it returns. Do not terminate the worker meanwhile: during the inspector's
 * evaluation, V8 loses a termination or aborts the process.
 */
export async function measureWorker(worker: Worker): Promise<number | null> {
  const evaluated = await inspectThread(worker, (post) =>
    post<{ result: { value?: number } }>('Runtime.evaluate', EVALUATION),
  ).catch(() => undefined);
  if (evaluated?.result.value !== undefined) return evaluated.result.value;
  // The inspector is not permitted, or the thread has ended. This figure lacks WebAssembly memories.
  const heap = await worker.getHeapStatistics().catch(() => undefined);
  return heap ? heap.used_heap_size + heap.external_memory : null;
}
