/** The methods of the system that `supervise` returns. */
import { CodedError } from '../errors.ts';
import type { Protocol } from '../messaging/protocol.ts';
import type { Supervisor } from '../supervision/supervisor.ts';
import { MAX_PROFILE_MS } from '../supervision/threads/cpu-profile.ts';
import { SerialQueue } from '../util/serial-queue.ts';
import type { Callbacks } from './callbacks.ts';
import type { Sender } from './calls/sender.ts';
import { integer, invalidSpec } from './checks.ts';
import type { Children, Entry } from './children.ts';
import type { Coordinator } from './coordinator.ts';
import type { DisposableSystem } from './disposable-system.ts';
import { statusOf } from './monitoring/status.ts';
import { checkAddOptions, checkChild, checkSize, listenersCheck } from './schemas.ts';
import { rejectForCaller } from './spawn/caller-errors.ts';
import type { Kind } from './spawn/owner/options.ts';
import { ModuleSpawner } from './spawn/owner/spawner.ts';
import type { ChildStatus } from './system-types.ts';
import { throwUnwrapped } from './values/errors.ts';

interface Parts {
  readonly supervisor: Supervisor;
  readonly coordinator: Coordinator;
  readonly sender: Sender;
  readonly callbacks: Callbacks;
  readonly children: Children;
  readonly keepCode: () => void;
}

/** The methods use no `this`, so that each can be passed as a callback. */
export function controlsOf({
  supervisor,
  coordinator,
  sender,
  callbacks,
  children,
  keepCode,
}: Parts): DisposableSystem {
  const restarts = new SerialQueue();
  const status = (): ChildStatus[] => statusOf(children, supervisor.status());
  const spawner = new ModuleSpawner({ supervisor, coordinator, children, status });
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    callbacks.stopCalled();
    stopping ??= coordinator.stopAll(() => spawner.stopAll().then(() => supervisor.stop())).finally(keepCode);
    return stopping;
  };
  const requireRunning = (): void => {
    if (stopping !== undefined)
      throw new CodedError('SUPERVISOR_STOPPED', 'The actors have been stopped. Call supervise() again.');
  };
  /** The commands for one child run in turn, and an earlier one may remove it. */
  const command = async (actor: Protocol | string, work: (entry: Entry) => Promise<void>): Promise<void> => {
    requireRunning();
    const entry = requireEntry(children.all, actor);
    if (entry.options.owner) throw invalidSpec(`${entry.name} was spawned. Resize or stop it with control(handle).`);
    await entry.commands.run(() => {
      requireRunning();
      return work(
        requireEntry(
          children.all.filter((one) => one === entry || one.name !== entry.name),
          actor,
        ),
      );
    });
  };
  /** These also wait for each other, because they may affect dependents. */
  const inTurn = (work: (entry: Entry) => Promise<void>) => (actor: Protocol | string) =>
    restarts.run(() => command(actor, work));
  const spawn =
    (kind: Kind) =>
    async (module: unknown, options: unknown = {}) => {
      requireRunning();
      return spawner.spawn(kind, module, options).catch(rejectForCaller) as Promise<never>;
    };
  return {
    peer: (protocol) => sender.peer(protocol),
    status,
    spawn: spawn('spawn'),
    spawnKeyed: spawn('spawnKeyed'),
    restartActor: inTurn(({ name }) => supervisor.restart(name)),
    startActor: inTurn(({ name }) => supervisor.startActor(name)),
    stopActor: inTurn((entry) => coordinator.stopOne(entry, () => supervisor.stopActor(entry.name))),
    async addActor(given, options = {}) {
      requireRunning();
      const child = checkChild(given, 'child');
      const { name = child.protocol.name } = checkAddOptions(options, 'options');
      listenersCheck([child.protocol])(options.on, 'options.on');
      const { commands, spec } = children.add(child, name, Object.values(options.on ?? {})[0]);
      await commands.run(() => supervisor.add(spec, children.policy)).catch(throwUnwrapped);
      return sender.peer({ ...given.protocol, name });
    },
    removeActor: (actor) =>
      command(actor, (entry) => {
        children.requireRemovable(entry);
        return coordinator.stopOne(entry, () => supervisor.remove(entry.name));
      }),
    resize: (actor, size) =>
      command(actor, async ({ name, router }) => {
        if (!router) throw invalidSpec(`${name} is not a pool. Give the child the option \`pool\`.`);
        children.requireRoom(checkSize(size, 'size') - children.instancesOf(name).length);
        await supervisor.resize(name, size).catch(throwUnwrapped);
      }),
    async profile(actor, durationMs) {
      requireRunning();
      const { name } = requireEntry(
        children.all.flatMap((one) => (one.router ? children.instancesOf(one.name) : one)),
        actor,
      );
      return supervisor.profile(name, integer(1, MAX_PROFILE_MS)(durationMs, 'durationMs'));
    },
    stop,
    [Symbol.asyncDispose]: stop,
    failed: supervisor.failed.then(async (reason) => {
      // This reason explains whatever the stop gives up.
      stopping ??= stop().catch(() => undefined);
      await stopping.catch(() => undefined);
      throw reason;
    }),
  };
}

function requireEntry(entries: readonly Entry[], actor: Protocol | string): Entry {
  const entry = entries.find(({ name }) => name === (typeof actor === 'string' ? actor : actor?.name));
  if (entry) return entry;
  const names = entries.map(({ name }) => name).join(', ') || 'none';
  throw new CodedError('ACTOR_UNKNOWN', `There is no such actor. Pass the protocol or the name of one of: ${names}.`);
}
