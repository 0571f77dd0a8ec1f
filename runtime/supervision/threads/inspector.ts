/** Inspects a worker of this process. The session opens no port. V8 interrupts a thread that is in a loop or in `Atomics.wait`. */
import type { Session } from 'node:inspector/promises';
import { isMainThread, type Worker } from 'node:worker_threads';
import { afterIo } from '../../clock.ts';

/** Calls a method of the Chrome DevTools Protocol. A thread in native code answers only when it returns. */
export type Post = <T>(method: string, params?: object) => Promise<T>;

/**
 * Runs `work` with a session, whose end undoes whatever it has enabled.
 * @param onEvent receives the name of each event of the worker
 * @throws if the inspector is not permitted, or the worker has ended
 */
export async function inspectThread<T>(
  worker: Worker,
  work: (post: Post) => Promise<T>,
  onEvent?: (method: string) => void,
): Promise<T> {
  if (!isMainThread) throw new Error('only the main thread can inspect workers');
  const session = new (await import('node:inspector/promises')).Session();
  session.connect();
  try {
    return await work(await attach(session, worker, onEvent));
  } finally {
    // A session must not end inside one of its own callbacks.
    afterIo(() => session.disconnect());
  }
}

/** The result takes one call at a time. */
async function attach(session: Session, { threadId }: Worker, onEvent?: (method: string) => void): Promise<Post> {
  let sessionId: string | undefined;
  let settle: (answer: { result?: unknown; error?: { message: string } }) => void = () => undefined;
  const ended = { error: { message: 'the thread has ended' } };
  session.on('NodeWorker.attachedToWorker', ({ params }) => {
    if (params.workerInfo.title.startsWith(`[worker ${threadId}]`)) sessionId = params.sessionId;
  });
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
    const message = JSON.parse(params.message);
    if ('id' in message) settle(message);
    else onEvent?.(message.method);
  });
  session.on('NodeWorker.detachedFromWorker', ({ params }) => {
    if (params.sessionId !== sessionId) return;
    sessionId = undefined;
    settle(ended);
  });
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  return (method, params) =>
    new Promise((resolve, reject) => {
      settle = ({ result, error }) => (error ? reject(new Error(error.message)) : resolve(result as never));
      if (sessionId === undefined) return settle(ended);
      const message = JSON.stringify({ id: 1, method, params });
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message }).catch(reject);
    });
}
