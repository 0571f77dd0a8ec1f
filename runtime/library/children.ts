/** Turns the children that a program declares into what the supervisor runs. */
import { EXTENSION } from '../built.ts';
import type { Protocol } from '../messaging/protocol.ts';
import type { ChildSpec } from '../supervision/child-spec.ts';
import { mainProtocol } from '../supervision/main-protocol.ts';
import { InlineThread } from '../supervision/threads/inline-thread.ts';
import { type Threads, workerThreads } from '../supervision/threads/thread.ts';
import { invalidSpec } from './checks.ts';
import { type ActorSetup, loadActor } from './load-actor.ts';
import { createRoster, MAX_VALUE_BYTES, type Roster } from './roster.ts';
import { checkChildren } from './schemas.ts';
import type { ChildOptions } from './system-types.ts';

/** By default, a handler hangs once a request has been overdue for this long. */
const OVERDUE_MS = 30_000;

const LIMIT_NAMES = { heap: 'maxHeapMb', external: 'maxExternalMb', stall: 'stallMs' };

interface Children {
  readonly specs: ChildSpec[];
  readonly protocols: Protocol[];
  readonly roster: Roster;
  readonly threads: Threads;
}

/** @throws ACTOR_SPEC_INVALID */
export function prepareChildren(given: readonly ChildOptions[]): Children {
  const children = checkChildren(given, 'children');
  const names = children.map(({ protocol }) => protocol.name);
  const roster = createRoster([
    { protocol: mainProtocol, maxBytes: MAX_VALUE_BYTES },
    ...children.map(({ protocol, maxHeapMb, maxExternalMb }) => ({
      protocol,
      // The receiver holds both the frame and the value.
      maxBytes: Math.min(MAX_VALUE_BYTES, (Math.min(maxHeapMb, maxExternalMb) * 2 ** 20) / 2),
    })),
  ]);
  const bundle = new URL(`./actors-worker${EXTENSION}`, import.meta.url).href;
  const specs = children.map((child, index): ChildSpec => {
    const {
      protocol: { name },
      module,
      actor,
      restart,
      dependents,
      startTimeoutMs,
      shutdownMs,
      handlerTimeoutMs,
    } = child;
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
  const threads = threadsFor(new Map(children.map(({ protocol, actor }) => [protocol.name, actor])));
  return { specs, protocols: children.map(({ protocol }) => protocol), roster, threads };
}

/** @param actors those that run on the calling thread, by name */
function threadsFor(actors: ReadonlyMap<string, unknown>): Threads {
  return {
    ...workerThreads,
    create(start, options) {
      const actor = actors.get(start.name);
      if (actor === undefined) return workerThreads.create(start, options);
      return new InlineThread(start, options, { load: (own) => loadActor(own, actor), started: () => undefined });
    },
  };
}
