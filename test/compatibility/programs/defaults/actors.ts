import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type * as Actors from '#runtime/index.ts';
import type * as Children from '#runtime/library/children.ts';
import type * as Schemas from '#runtime/library/schemas.ts';
import type * as Spawn from '#runtime/library/spawn/owner/options.ts';
import { importLibrary } from '../import-from.ts';
import { type Defaults, flatten } from './compare.ts';

/** The options that the actor library resolves for a program that gives none. */
export async function readActorDefaults(checkout: string, compiled: string): Promise<Defaults> {
  const { defineProtocol, message, request } = await importLibrary<typeof Actors>(checkout, 'potoroo/actors');
  const { checkChildren, checkOptions } = await importLibrary<typeof Schemas>(compiled, '#runtime/library/schemas.ts');
  const library = await importLibrary<typeof Children>(compiled, '#runtime/library/children.ts');
  const child = { protocol: defineProtocol('actor', {}), module: 'file:///actor.js' };
  const { protocol: _protocol, module: _module, ...resolved } = checkChildren([child], 'children')[0]!;
  // Only a start uses the parts.
  const children = new library.Children({} as never);
  const specs = children.declare(checkChildren([child], 'children'), {}).children;
  return flatten('actors ', {
    ChildOptions: { ...resolved, handlerTimeoutMs: Object(specs[0]!.config).handlerLimit },
    SuperviseOptions: checkOptions({}, 'options'),
    ...(await readSpawnDefaults(compiled)),
    message: message(),
    request: request(),
    'largest value': (children.registry ?? Object(children).roster).map(({ maxBytes }) => maxBytes),
  });
}

/** Empty for a release without `spawn`. */
async function readSpawnDefaults(compiled: string): Promise<object> {
  if (!existsSync(join(compiled, 'runtime/library/spawn'))) return {};
  const { OPTIONS } = await importLibrary<typeof Spawn>(compiled, '#runtime/library/spawn/owner/options.ts');
  const resolve = (checks: (typeof OPTIONS)[Spawn.Kind]): object =>
    Object.fromEntries(Object.entries(checks).map(([name, check]) => [name, check(undefined, name)]));
  return { SpawnOptions: resolve(OPTIONS.spawn), SpawnKeyedOptions: resolve(OPTIONS.spawnKeyed) };
}
