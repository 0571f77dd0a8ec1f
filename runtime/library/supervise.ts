import type { DisposableSystem } from './disposable-system.ts';
import type { ChildOptions, SuperviseOptions } from './system-types.ts';

/**
 * Starts each actor on its own thread, in order, and resolves when all are ready. `await using` stops them.
 * @throws ACTOR_SPEC_INVALID, or the error of the first actor that cannot start. No thread is left running then.
 */
export async function supervise(
  children: readonly ChildOptions[],
  options: SuperviseOptions = {},
): Promise<DisposableSystem> {
  // Every actor's module imports this file, and should not load the supervisor.
  const { startSystem } = await import('./system.ts');
  return startSystem(children, options);
}
