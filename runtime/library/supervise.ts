import { isMainThread } from 'node:worker_threads';
import type { Context } from '../actor/actor.ts';
import type { Peer } from '../actor/behaviour.ts';
import { EXTENSION } from '../built.ts';
import { systemClock } from '../clock.ts';
import { createLog } from '../logging/logging.ts';
import type { Protocol } from '../messaging/protocol.ts';
import { systemRandom } from '../random.ts';
import type { ChildSpec, RestartPolicy } from '../supervision/child-spec.ts';
import type { MainProtocol } from '../supervision/main-protocol.ts';
import { Supervisor } from '../supervision/supervisor.ts';
import { checkedPeer } from './checked-peer.ts';
import { childrenSchema, invalidSpec, optionsSchema, parseSpec } from './schemas.ts';

/** One actor to run. docs/develop/actors.md lists the defaults. */
interface ChildOptions {
  readonly protocol: Protocol;
  /** The URL of the module whose default export is the actor. */
  readonly module: string | { readonly href: string };
  /** Copied to the actor at each start. */
  readonly config?: unknown;
  readonly restart?: RestartPolicy;
  /** The names of the actors that restart with this one. */
  readonly dependents?: readonly string[];
  readonly startTimeoutMs?: number;
  readonly shutdownMs?: number;
  /** The longest time for which its event loop may be blocked. */
  readonly stallMs?: number;
  readonly maxHeapMb?: number;
  /** The limit of its buffers and WebAssembly memory. */
  readonly maxExternalMb?: number;
}

interface SuperviseOptions {
  /** The supervisor gives up when an actor crashes more often than this within `restartPeriodMs`. */
  readonly maxRestarts?: number;
  readonly restartPeriodMs?: number;
  readonly logLevel?: 'info' | 'warn' | 'error' | 'silent';
}

/** Running actors. */
export interface ActorSystem {
  /** Returns the handle of an actor, which stays valid across restarts. @throws ACTOR_UNKNOWN */
  peer<P extends Protocol>(protocol: P): Peer<P>;
  /** In start order. */
  status(): { name: string; up: boolean; restarts: number }[];
  /** Stops the actors in reverse order. */
  stop(): Promise<void>;
  /** Rejects if the supervisor gives up, once it has stopped all actors. Left unhandled, that ends the process. */
  readonly failed: Promise<never>;
}

/**
 * Starts each actor on its own thread, in order, and resolves when all are ready.
 * @throws ACTOR_SPEC_INVALID, or the error of the first actor that cannot start. No thread is left running then.
 */
export async function supervise(
  children: readonly ChildOptions[],
  options: SuperviseOptions = {},
): Promise<ActorSystem> {
  // A module that supervised itself would otherwise start threads without end.
  if (!isMainThread) throw invalidSpec("Call supervise() on the main thread. In an actor's module, test isMainThread.");
  const specs = childSpecs(children);
  const { maxRestarts, restartPeriodMs, logLevel: level } = parseSpec('options', optionsSchema, options);
  const intensity = { restarts: maxRestarts, periodMs: restartPeriodMs };
  const uses = children.map(({ protocol }) => protocol);
  let main: Context<MainProtocol, unknown>;
  const supervisor = new Supervisor({
    groups: [{ name: 'actors', children: specs, intensity, exceeded: { action: 'escalate' } }],
    clock: systemClock,
    random: systemRandom,
    log: createLog('main', { level }),
    logOptions: { level },
    software: 'potoroo/actors',
    crashes: null,
    deadLetters: null,
    main: {
      uses,
      observes: false,
      started(context) {
        main = context;
      },
    },
  });
  await supervisor.start();
  return {
    peer: (protocol) => checkedPeer(main, uses, protocol),
    status: () => supervisor.status().map(({ name, up, restarts }) => ({ name, up, restarts })),
    stop: () => supervisor.stop(),
    failed: supervisor.failed.then(async (reason) => {
      await supervisor.stop();
      throw reason;
    }),
  };
}

function childSpecs(given: readonly ChildOptions[]): ChildSpec[] {
  const children = parseSpec('children', childrenSchema, given);
  const names = children.map(({ protocol }) => protocol.name);
  const bundle = new URL(`./actors-worker${EXTENSION}`, import.meta.url).href;
  return children.map(({ protocol: { name }, config, stallMs, maxHeapMb, maxExternalMb, ...child }, index) => {
    if (names.indexOf(name) !== index) throw invalidSpec(`Two children are named ${name}. Give each its own protocol.`);
    const absent = child.dependents.find((dependent) => !names.includes(dependent));
    if (absent !== undefined) throw invalidSpec(`${absent} is a dependent of ${name}. Add it to the children.`);
    return { ...child, name, config, bundle, limits: { stallMs, maxHeapMb, maxExternalMb } };
  });
}
