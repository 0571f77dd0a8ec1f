/** The checks and defaults of the options of `spawn` and `spawnKeyed`. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { attempt } from '../../../util/attempt.ts';
import { type Check, expect, integer, optional, withDefault } from '../../checks.ts';
import { anything, boolean, checkSize, duration } from '../../schemas.ts';

export type Kind = 'spawn' | 'spawnKeyed';

const MAX_CONCURRENCY = 1_024;

const path = expect<string>(
  'a path or a file URL. To keep the objects in memory, leave it out',
  (value) => typeof value === 'string' && value !== '' && value !== ':memory:',
);

/** It becomes absolute, because the working directory may change before a thread restarts. */
const file: Check<string> = (value, name) => {
  const url = (value as URL | null)?.href ?? (String(value).startsWith('file:') ? String(value) : undefined);
  return resolve(path(url === undefined ? value : attempt(() => fileURLToPath(url)), name));
};

const THREADS = {
  args: withDefault(expect<unknown[]>('an array', Array.isArray), []),
  pool: withDefault(checkSize, 1),
  timeoutMs: withDefault(duration, 30_000),
  // These are checked as the options of a child.
  startTimeoutMs: anything,
  maxHeapMb: anything,
  maxExternalMb: anything,
};

export const OPTIONS = {
  spawn: { ...THREADS, concurrency: withDefault(integer(1, MAX_CONCURRENCY), 1) },
  spawnKeyed: { ...THREADS, file: optional(file), flush: withDefault(boolean, true), idleMs: optional(duration) },
};
