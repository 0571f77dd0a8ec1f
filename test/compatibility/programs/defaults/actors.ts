import type * as Actors from '#runtime/index.ts';
import type * as Children from '#runtime/library/children.ts';
import type * as Schemas from '#runtime/library/schemas.ts';
import { importFrom, importLibrary } from '../import-from.ts';
import { type Defaults, flatten } from './compare.ts';

interface Prepared {
  readonly specs: readonly { config: unknown }[];
  readonly roster: readonly { maxBytes: number }[];
}

/** The module as it was in 1.0.0. */
interface Released {
  prepareChildren(children: readonly object[]): Prepared;
}

function declare(library: typeof Children, checked: readonly Schemas.CheckedChild[]): Prepared {
  // Only a start uses the parts.
  const children = new library.Children({} as never);
  return { specs: children.declare(checked, {}).children, roster: children.roster };
}

/** The options that the actor library resolves for a program that gives none. */
export async function readActorDefaults(checkout: string, compiled: string): Promise<Defaults> {
  const { defineProtocol, message, request } = await importLibrary<typeof Actors>(checkout, 'potoroo/actors');
  const { checkChildren, checkOptions } = await importFrom<typeof Schemas>(compiled, 'dist/runtime/library/schemas.js');
  const library = await importFrom<typeof Children | Released>(compiled, 'dist/runtime/library/children.js');
  const child = { protocol: defineProtocol('actor', {}), module: 'file:///actor.js' };
  const { protocol: _protocol, module: _module, ...resolved } = checkChildren([child], 'children')[0]!;
  const { specs, roster } =
    'Children' in library ? declare(library, checkChildren([child], 'children')) : library.prepareChildren([child]);
  return flatten('actors ', {
    ChildOptions: { ...resolved, handlerTimeoutMs: Object(specs[0]!.config).handlerLimit },
    SuperviseOptions: checkOptions({}, 'options'),
    message: message(),
    request: request(),
    'largest value': roster.map(({ maxBytes }) => maxBytes),
  });
}
