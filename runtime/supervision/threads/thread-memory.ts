/** Measures a thread that does not return to its event loop. V8 interrupts it, even in a loop or in `Atomics.wait`. */
import type { Session } from 'node:inspector/promises';
import type { HeapInfo } from 'node:v8';
import { isMainThread, type Worker } from 'node:worker_threads';
import { MEMORY_PROBE } from '../../actor/vitals/external-memory.ts';
import { afterIo } from '../../clock.ts';

const EVALUATION = JSON.stringify({
  id: 1,
  method: 'Runtime.evaluate',
  params: { expression: `globalThis[Symbol.for('${MEMORY_PROBE}')]()`, returnByValue: true },
});

/**
 * The bytes in a worker's heap, buffers and WebAssembly memories, including garbage, or null if it cannot be measured. A
 * thread in native code answers only when it returns. Do not terminate the worker meanwhile: during the inspector's
 * evaluation, V8 loses a termination or aborts the process.
 */
export async function measureWorker(
  worker: Worker & { getHeapStatistics?(): Promise<HeapInfo> },
): Promise<number | null> {
  const bytes = await inspectMemory(worker).catch(() => undefined);
  if (bytes !== undefined) return bytes;
  // The inspector is not permitted, or the thread has ended. This figure may lack WebAssembly memories.
  const heap = await worker.getHeapStatistics?.().catch(() => undefined);
  return heap ? heap.used_heap_size + heap.external_memory : null;
}

/** The session stays within the process, and only the main thread's can reach workers. */
async function inspectMemory(worker: Worker): Promise<number | undefined> {
  if (!isMainThread) return undefined;
  const session = new (await import('node:inspector/promises')).Session();
  session.connect();
  try {
    const sessionId = await attach(session, worker);
    if (sessionId === undefined) return undefined;
    return await new Promise((resolve, reject) => {
      session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
        resolve(JSON.parse(params.message).result?.result?.value);
      });
      session.on('NodeWorker.detachedFromWorker', ({ params }) => {
        if (params.sessionId === sessionId) resolve(undefined);
      });
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message: EVALUATION }).catch(reject);
    });
  } finally {
    // A session must not end inside one of its own callbacks.
    afterIo(() => session.disconnect());
  }
}

async function attach(session: Session, { threadId }: Worker): Promise<string | undefined> {
  let sessionId: string | undefined;
  session.on('NodeWorker.attachedToWorker', ({ params }) => {
    if (params.workerInfo.title.startsWith(`[worker ${threadId}]`)) sessionId = params.sessionId;
  });
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  return sessionId;
}
