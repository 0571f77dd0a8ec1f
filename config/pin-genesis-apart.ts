import { fork } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { entryUrl } from '#runtime/built.ts';
import { type PinnedGenesis, pinGenesis } from './genesis-file.ts';

/** A smaller file leaves too little garbage to pay for starting a process. */
const LARGE_BYTES = 1024 * 1024;

/** The largest file takes a few seconds. */
const TIMEOUT_MS = 60_000;

/**
 * Like `pinGenesis`, but parses a large file in a child process. A node's main thread allocates so little that it would
 * keep the garbage, about 40 MB for 100,000 accounts, for hours.
 * @throws the errors of `pinGenesis`
 */
export async function pinGenesisApart(name: string): Promise<PinnedGenesis> {
  const isLarge = await stat(name).then(
    ({ size }) => size > LARGE_BYTES,
    () => false,
  );
  // If the child fails, parsing here either succeeds or throws the error that explains it.
  return (isLarge ? await pinInChild(name).catch(() => null) : null) ?? pinGenesis(name);
}

async function pinInChild(name: string): Promise<PinnedGenesis | null> {
  const child = fork(entryUrl('./pin-genesis-process', import.meta.url), [name], {
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    timeout: TIMEOUT_MS,
  });
  return new Promise((resolve) => {
    child.once('message', (pinned) => resolve(pinned as PinnedGenesis));
    child.once('disconnect', () => resolve(null));
    child.once('error', () => resolve(null));
  });
}
