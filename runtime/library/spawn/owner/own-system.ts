import { shapeOf, strictObject } from '../../checks.ts';
import type { DisposableSystem } from '../../disposable-system.ts';
import { anything, SUPERVISOR_OPTIONS } from '../../schemas.ts';
import type { SuperviseOptions } from '../../system-types.ts';
import { CONTROL, control } from '../control.ts';
import type { Spawned } from '../types.ts';
import { keepingAlive } from './keep-alive.ts';
import { type Kind, OPTIONS } from './options.ts';

/** Starts a system for one module. The module's stop is then that of the system too. */
export async function spawnInOwnSystem(
  kind: Kind,
  module: unknown,
  options: unknown,
  startSystem: (options: SuperviseOptions) => Promise<DisposableSystem>,
): Promise<object> {
  const [moduleKeys, systemKeys] = [Object.keys(OPTIONS[kind]), Object.keys(SUPERVISOR_OPTIONS)];
  const given = strictObject(shapeOf([...moduleKeys, ...systemKeys], anything))(options, 'options');
  const pick = (keys: readonly string[]): object => Object.fromEntries(keys.map((key) => [key, given[key]]));
  const system = await startSystem(pick(systemKeys));
  // It has been logged, and the module's calls reject.
  system.failed.catch(() => undefined);
  const starting: Promise<Spawned<unknown>> = system[kind](module as string, pick(moduleKeys));
  const handle = await starting.catch(async (error: unknown) => {
    await system.stop();
    throw error;
  });
  const inner = control(handle);
  const stop = (): Promise<void> => keepingAlive(inner.stop().then(system.stop));
  return Object.assign(handle, { [CONTROL]: { ...inner, stop }, [Symbol.asyncDispose]: stop });
}
