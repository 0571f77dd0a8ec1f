/** Another process that owns a file. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Failure, Request } from './programs/owner-process.ts';

const PROGRAM = fileURLToPath(import.meta.resolve('./programs/owner-process.ts'));

interface Owner extends AsyncDisposable {
  /** Resolves with undefined if it has succeeded. */
  ask(request: Request): Promise<Failure | undefined>;
  kill(): Promise<void>;
}

/** @param maxFileBytes the kernel fails its writes beyond this offset of any file */
export function startOwner(file: string, maxFileBytes?: number): Owner {
  const limit = maxFileBytes === undefined ? '' : `ulimit -f ${maxFileBytes / 512} &&`;
  const child = spawn('sh', ['-c', `${limit} exec "$@"`, 'sh', process.execPath, PROGRAM, file], {
    // The limit would cut short the entries of a shared cache.
    env: { ...process.env, ...(limit && { NODE_DISABLE_COMPILE_CACHE: '1' }) },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const exit = once(child, 'exit');
  const replies: ((failure: Failure | undefined) => void)[] = [];
  child.on('message', ([id, failure]: [number, Failure | null]) => replies[id]!(failure ?? undefined));
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await exit;
  };
  const ask: Owner['ask'] = (request) =>
    new Promise((resolve, reject) => {
      child.send([replies.push(resolve) - 1, request]);
      exit.then((status) => reject(new Error(`The owner ended with ${status}`)), reject);
    });
  return { ask, kill, [Symbol.asyncDispose]: kill };
}
