/** The built library, as a program imports it. ACTORS_BUNDLE names the URL of another build. */
import type * as Library from '#runtime/index.ts';
import type List from './programs/list.ts';

export type { CodedError, Keyed, Remote } from '#runtime/index.ts';

export const { control, spawn, spawnKeyed }: typeof Library = await import(
  process.env.ACTORS_BUNDLE ?? 'potoroo/actors'
);

/** A time that only a broken rule reaches, also on a starved machine. */
export const TIMEOUT_MS = 120_000;
export const PATIENT = { logLevel: 'silent', startTimeoutMs: TIMEOUT_MS, timeoutMs: TIMEOUT_MS } as const;

export function spawnLists(file: string, options?: Library.SpawnKeyedOptions): Promise<Library.SpawnedKeyed<List>> {
  return spawnKeyed<List>(import.meta.resolve('./programs/list.ts'), { ...PATIENT, file, ...options });
}
