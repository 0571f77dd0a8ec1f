/** Owns the file that is its argument, and does what its parent asks. See `startOwner`. */
import { readFileSync } from 'node:fs';
import { type CodedError, spawnLists } from '../library.ts';

export type Request =
  | { readonly do: 'open' }
  | { readonly do: 'add'; readonly key: string; readonly item: unknown }
  /** As a backup would. That ends the process's POSIX locks on the file. */
  | { readonly do: 'read'; readonly path: string };

export interface Failure {
  readonly code: string;
  readonly message: string;
  readonly saved: unknown;
}

let lists: Awaited<ReturnType<typeof spawnLists>>;

async function serve(request: Request): Promise<void> {
  if (request.do === 'open') lists = await spawnLists(process.argv[2]!, { pool: 2, maxRestarts: 1 });
  else if (request.do === 'add') await lists.for(request.key).add(request.item);
  else readFileSync(request.path);
}

process.on('message', async ([id, request]: [number, Request]) => {
  const describe = ({ code, message, data }: CodedError): Failure => ({ code, message, saved: data.saved });
  process.send!([id, await serve(request).catch(describe)]);
});
