/** The built library, with the modules of this directory. */
import type * as Library from '#runtime/index.ts';
import { PATIENT, spawnKeyed } from '../rules/library.ts';
import type List from './programs/list.ts';

export type { CodedError, Keyed, Remote } from '#runtime/index.ts';
export { control, newFile, PATIENT, spawn, spawnKeyed, times } from '../rules/library.ts';

export function spawnLists(file: string, options?: Library.SpawnKeyedOptions): Promise<Library.SpawnedKeyed<List>> {
  return spawnKeyed<List>(import.meta.resolve('./programs/list.ts'), { ...PATIENT, file, ...options });
}
