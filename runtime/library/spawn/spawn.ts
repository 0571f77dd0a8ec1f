/** The entry points of spawned modules. Such a module may import this file too, and should not load the supervisor. */
import type { ModuleLocation, Spawned, SpawnedKeyed, SpawnKeyedOptions, SpawnOptions, UnknownModule } from './types.ts';

/**
 * Runs a module's default class, or its functions, on supervised threads. Resolves with a handle that has their methods.
 * @throws ACTOR_SPEC_INVALID, or the error of the module or its constructor
 */
export async function spawn<T = UnknownModule>(
  module: ModuleLocation,
  options: SpawnOptions = {},
): Promise<Spawned<T>> {
  const { spawnAlone } = await import('../system.ts');
  return spawnAlone('spawn', module, options) as Promise<Spawned<T>>;
}

/**
 * Runs one object of a module's default class for each key. With a `file`, a call resolves if and only if its change is saved.
 * @throws as `spawn`, and STORE_IN_USE, STORE_FAILED
 */
export async function spawnKeyed<T = UnknownModule>(
  module: ModuleLocation,
  options: SpawnKeyedOptions = {},
): Promise<SpawnedKeyed<T>> {
  const { spawnAlone } = await import('../system.ts');
  return spawnAlone('spawnKeyed', module, options) as Promise<SpawnedKeyed<T>>;
}
