/** Turns the children that a program declares into what the supervisor runs. */
import type { Protocol } from '../messaging/protocol.ts';
import type { ChildSpec } from '../supervision/child-spec.ts';
import { mainProtocol } from '../supervision/main-protocol.ts';
import { invalidSpec } from './checks.ts';
import type { ActorSetup } from './load-actor.ts';
import { createRoster, MAX_VALUE_BYTES, type Roster } from './roster.ts';
import { checkChildren } from './schemas.ts';
import type { ChildOptions } from './system-types.ts';

/** By default, a handler hangs once its own request has been overdue for this long. */
const OVERDUE_MS = 30_000;

const LIMIT_NAMES = { heap: 'maxHeapMb', external: 'maxExternalMb', stall: 'stallMs' };

interface Children {
  readonly specs: ChildSpec[];
  readonly protocols: Protocol[];
  readonly roster: Roster;
  /** The actors that run on the calling thread, by name. */
  readonly inline: ReadonlyMap<string, unknown>;
}

/** @throws ACTOR_SPEC_INVALID */
export function prepareChildren(given: readonly ChildOptions[]): Children {
  const children = checkChildren(given, 'children');
  const names = children.map(({ protocol }) => protocol.name);
  const roster = createRoster([
    { protocol: mainProtocol, maxBytes: MAX_VALUE_BYTES },
    ...children.map(({ protocol, maxHeapMb, maxExternalMb }) => ({
      protocol,
      maxBytes: Math.min(MAX_VALUE_BYTES, maxExternalMb * 2 ** 20),
      maxHeapBytes: maxHeapMb * 2 ** 20,
    })),
  ]);
  const bundle = new URL('./actors-worker.js', import.meta.url).href;
  const specs = children.map((child, index): ChildSpec => {
    const { name } = child.protocol;
    const { module, actor, restart, dependents, startTimeoutMs, shutdownMs, handlerTimeoutMs } = child;
    const { stallMs, maxHeapMb, maxExternalMb } = child;
    if (names.indexOf(name) !== index) throw invalidSpec(`Two children are named ${name}. Give each its own protocol.`);
    if ((module === undefined) === (actor === undefined))
      throw invalidSpec(`Give ${name} either a module or an actor.`);
    const absent = dependents.find((dependent) => !names.includes(dependent));
    if (absent !== undefined) throw invalidSpec(`${absent} is a dependent of ${name}. Add it to the children.`);
    const handlerLimit = {
      limitMs: handlerTimeoutMs ?? OVERDUE_MS,
      from: handlerTimeoutMs ? 'start' : 'deadline',
    } as const;
    const config: ActorSetup = { config: child.config, roster, handlerLimit, shutdownMs };
    const limits = { stallMs, maxHeapMb, maxExternalMb, names: LIMIT_NAMES };
    return {
      name,
      module: module ?? 'its actor',
      bundle,
      config,
      restart,
      dependents,
      startTimeoutMs,
      shutdownMs,
      limits,
    };
  });
  const inline = new Map(
    children.flatMap(({ protocol, actor }) => (actor === undefined ? [] : [[protocol.name, actor] as const])),
  );
  return { specs, protocols: children.map(({ protocol }) => protocol), roster, inline };
}
