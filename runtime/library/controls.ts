/** The methods of the system that `supervise` returns. */
import { sleep, systemClock } from '../clock.ts';
import { CodedError } from '../errors.ts';
import type { Protocol } from '../messaging/protocol.ts';
import type { ActorStatus } from '../supervision/child-spec.ts';
import type { Deliveries } from '../supervision/deliveries.ts';
import type { Supervisor } from '../supervision/supervisor.ts';
import { MAX_PROFILE_MS } from '../supervision/threads/cpu-profile.ts';
import { SerialQueue } from '../util/serial-queue.ts';
import type { Callbacks } from './callbacks.ts';
import { integer, invalidSpec } from './checks.ts';
import type { Children, Entry } from './children.ts';
import { isStopped, setStopped } from './roster.ts';
import { checkAddOptions, checkChild, checkSize, listenersCheck } from './schemas.ts';
import type { Sender } from './sender.ts';
import type { ActorSystem, ChildStatus, InstanceStatus } from './system-types.ts';
import { throwUnwrapped } from './values/errors.ts';

const POLL_MS = 10;

interface Parts {
  readonly supervisor: Supervisor;
  readonly deliveries: Deliveries;
  readonly sender: Sender;
  readonly callbacks: Callbacks;
  readonly children: Children;
  readonly keepCode: () => void;
}

/** The methods use no `this`, so that each can be passed as a callback. */
export function controlsOf({ supervisor, deliveries, sender, callbacks, children, keepCode }: Parts): ActorSystem {
  const restarts = new SerialQueue();
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    sender.close();
    callbacks.stopCalled();
    stopping ??= deliveries
      .settle()
      .then(() => supervisor.stop())
      .then(keepCode);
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
    await entry.commands.run(() => {
      requireRunning();
      return work(
        requireEntry(
          children.all.filter((one) => one === entry || one.spec.name !== entry.spec.name),
          actor,
        ),
      );
    });
  };
  /** These also wait for each other, because they may affect dependents. */
  const inTurn = (work: (entry: Entry) => Promise<void>) => (actor: Protocol | string) =>
    restarts.run(() => command(actor, work));
  const restart = async ({ member, spec }: Entry): Promise<void> => {
    setStopped(member, false);
    await supervisor.restart(spec.name);
    // It may have ended while it finished its messages.
    setStopped(member, false);
  };
  const start = async (entry: Entry): Promise<void> => {
    const { member, spec } = entry;
    const isUp = (): boolean => supervisor.status().some(({ name, up }) => up && name === spec.name);
    // Its link closes before the supervisor has decided whether to restart it.
    while (!isStopped(member) && !(sender.isOpen(member) && isUp())) {
      await sleep(systemClock, POLL_MS);
      requireRunning();
    }
    if (isStopped(member)) await restart(entry);
  };
  return {
    peer: (protocol) => sender.peer(protocol),
    status: () => statusOf(children.all, supervisor.status()),
    restartActor: inTurn(restart),
    startActor: inTurn(start),
    stopActor: inTurn(({ member, spec }) => {
      setStopped(member, true);
      return supervisor.stopActor(spec.name);
    }),
    async addActor(given, options = {}) {
      requireRunning();
      const child = checkChild(given, 'child');
      const { name = child.protocol.name } = checkAddOptions(options, 'options');
      listenersCheck([child.protocol])(options.on, 'options.on');
      await children.add(child, name, Object.values(options.on ?? {})[0]).catch(throwUnwrapped);
      return sender.peer({ ...given.protocol, name });
    },
    removeActor: (actor) => command(actor, (entry) => children.remove(entry)),
    resize: (actor, size) =>
      command(actor, async ({ front, spec }) => {
        if (!front) throw invalidSpec(`${spec.name} is not a pool. Give the child the option \`pool\`.`);
        await front.resize(checkSize(size, 'size')).catch(throwUnwrapped);
      }),
    async profile(actor, durationMs) {
      requireRunning();
      const threads = children.all.flatMap(
        (one) => one.front?.instanceNames.flatMap((name) => children.find(name) ?? []) ?? one,
      );
      const { name } = requireEntry(threads, actor).spec;
      return supervisor.profile(name, integer(1, MAX_PROFILE_MS)(durationMs, 'durationMs'));
    },
    stop,
    failed: supervisor.failed.then(async (reason) => {
      await stop();
      throw reason;
    }),
  };
}

function requireEntry(entries: readonly Entry[], actor: Protocol | string): Entry {
  const entry = entries.find(({ spec }) => spec.name === (typeof actor === 'string' ? actor : actor?.name));
  if (entry) return entry;
  const names = entries.map(({ spec }) => spec.name).join(', ') || 'none';
  throw new CodedError('ACTOR_UNKNOWN', `There is no such actor. Pass the protocol or the name of one of: ${names}.`);
}

function statusOf(entries: readonly Entry[], all: readonly ActorStatus[]): ChildStatus[] {
  const byName = new Map(
    all.map(({ name, up, restarts, slow_handler: slow }): [string, InstanceStatus] => [
      name,
      { name, up, restarts, ...(slow && { slowHandler: { name: slow.name, waitedMs: slow.waited_ms } }) },
    ]),
  );
  return entries.flatMap(({ spec, front }) => {
    const own = byName.get(spec.name);
    if (!own || !front) return own ?? [];
    const instances = front.instanceNames.flatMap((name) => byName.get(name) ?? []);
    const up = own.up && instances.every((one) => one.up);
    const restarts = instances.reduce((sum, one) => sum + one.restarts, own.restarts);
    return { ...own, up, restarts, pool: { pending: front.pool?.pending ?? 0, instances } };
  });
}
