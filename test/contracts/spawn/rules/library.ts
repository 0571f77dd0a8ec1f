/** The built library, with the modules of this directory. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type * as Library from '#runtime/index.ts';
import type Account from './modules/account.ts';
import type Counter from './modules/counter.ts';
import type * as Jobs from './modules/jobs.ts';

/** ACTORS_BUNDLE names the URL of another build. */
export const LIBRARY = process.env.ACTORS_BUNDLE ?? import.meta.resolve('potoroo/actors');
export const { control, spawn, spawnKeyed, supervise, transfer }: typeof Library = await import(LIBRARY);

/** Only a broken rule reaches these times, also on a starved machine. */
export const PATIENT = { logLevel: 'silent', timeoutMs: 120_000, startTimeoutMs: 120_000 } as const;

export const urlOf = (name: string) => import.meta.resolve(`./modules/${name}.ts`);
export const inline = (source: string) => `data:text/javascript,${encodeURIComponent(source)}`;

export const spawnCounter = (options?: Library.SpawnOptions) =>
  spawn<Counter>(urlOf('counter'), { ...PATIENT, ...options });
export const spawnJobs = (options?: Library.SpawnOptions) =>
  spawn<typeof Jobs>(urlOf('jobs'), { ...PATIENT, ...options });
export const spawnAccounts = (options?: Library.SpawnKeyedOptions) =>
  spawnKeyed<Account>(urlOf('account'), { ...PATIENT, ...options });

export function newFile(t: TestContext, name = 'accounts.db'): string {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-spawn-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return join(directory, name);
}

export const times = <T>(count: number, work: (at: number) => T) =>
  Promise.all(Array.from({ length: count }, (_, at) => work(at)));

export const errorOf = (promise: Promise<unknown>): Promise<Library.CodedError & { cause: Library.CodedError }> =>
  promise.then(
    (value) => Promise.reject(new Error(`resolved with ${value}`)),
    (error) => error,
  );
