/**
 * Keeps two builds out of one process. A thread loads its code from the installation whenever it starts, and messages
 * are numbered by position, so a thread of another build could take one message for another.
 */
import { existsSync, readFileSync } from 'node:fs';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { BUILT } from './built.ts';
import { bundledError } from './bundled-error.ts';
import { CodedError, hasCode } from './errors.ts';

/** scripts/build/bundle.mjs begins each module with this. An entry point names the rest of its code by content hash. */
const STAMP = /^\/\* build (\w+) \*\//;
const BUNDLES = new URL('threads/', BUILT).href;
/** A process may use several installations. */
const KEY = `potoroo:build:${BUNDLES}`;

/** The build that the process started with, which its threads inherit. Empty if this code is not from the bundles. */
const OWN_BUILD =
  getEnvironmentData(KEY) ?? (import.meta.url.startsWith(BUNDLES) ? readStamp(`${BUNDLES}main.js`) : '');
setEnvironmentData(KEY, OWN_BUILD);

function readStamp(url: string): string {
  try {
    return STAMP.exec(readFileSync(new URL(url), 'utf8'))?.[1] ?? '';
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return '';
    throw error;
  }
}

/**
 * Checks the URL of a thread's entry point. Only a check after the thread has loaded it leaves no race.
 * @throws INSTALLATION_CHANGED, or ACTOR_SPEC_INVALID if a program has bundled the actor library
 */
export function requireSameBuild(entry: string | undefined): void {
  if (OWN_BUILD === '' && entry?.endsWith('/actors-worker.js') && !existsSync(new URL(entry))) throw bundledError();
  if (OWN_BUILD === '' || !entry?.startsWith(BUNDLES) || readStamp(entry) === OWN_BUILD) return;
  throw new CodedError(
    'INSTALLATION_CHANGED',
    'Potoroo was rebuilt, upgraded or removed while this process was running, so it cannot start a thread. Restart the process.',
    { entry },
  );
}
