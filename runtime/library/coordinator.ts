/** Follows the supervisor: it keeps the registry and the account of deliveries in step, and tells each thread its news. */
import type { LayerHost, Loss } from '../actor/layer.ts';
import { systemClock } from '../clock.ts';
import { CodedError, type ErrorRecord, toErrorRecord } from '../errors.ts';
import type { ActorPhase } from '../supervision/child-spec.ts';
import type { DrainCause } from '../supervision/core/events.ts';
import type { Goal } from '../supervision/core/state.ts';
import type { End, SupervisorHooks } from '../supervision/hooks.ts';
import type { Death } from '../supervision/threads/thread.ts';
import { type Callbacks, crashOf } from './callbacks.ts';
import { ring } from './calls/bell.ts';
import type { Attachment } from './calls/connection.ts';
import { Endpoint, type News } from './calls/endpoint.ts';
import type { Children, Entry } from './children.ts';
import { Deliveries } from './deliveries.ts';
import { countExitedThread, countRemovedInstance } from './monitoring/status.ts';
import { PoolRoute } from './pool/pool-route.ts';
import {
  clearBacklog,
  dependsOn,
  hasBacklog,
  isRemoved,
  isStopped,
  MAIN,
  type Member,
  setClosing,
  setRemoved,
  setStopped,
} from './registry.ts';
import { wrapError } from './values/errors.ts';

export class Coordinator implements SupervisorHooks {
  readonly #deliveries: Deliveries;
  /** That of the main thread. */
  endpoint!: Endpoint;
  readonly #children: Children;
  readonly #callbacks: Callbacks;
  /** For each stop in progress, the actors whose accepted messages have been given up. */
  readonly #abandoned = new Set<Set<string>>();
  /** True if `stopAll` has broken off an exchange between actors. */
  #hasInterrupted = false;

  /** @param mainShutdownMs the `shutdownMs` of the main thread's event handlers */
  constructor(children: Children, callbacks: Callbacks, mainShutdownMs: number) {
    this.#children = children;
    this.#callbacks = callbacks;
    const isAwaited = ({ member }: Entry): boolean => !isStopped(member) && hasBacklog(children.registry, member);
    this.#deliveries = new Deliveries({
      clock: systemClock,
      bell: children.mainMember.bell,
      listBacklogged: () => children.withInstances.filter(isAwaited).map(({ name }) => name),
      keepsBacklog: (name) => children.registry.some((to) => hasBacklog([this.#memberOf(name)], to)),
      patienceMsOf: (name) => (name === MAIN ? mainShutdownMs : this.#patienceMsOf(children.find(name))),
      shutdownMsOf: (name) => children.find(name)?.options.shutdownMs ?? mainShutdownMs,
      isPaused: (name) =>
        [children.find(name), ...children.instancesOf(name)].some((one) => one?.thread?.usage?.().state === 'paused'),
      onLoss: (loss) => callbacks.lost(loss),
    });
  }

  createEndpoint(host: LayerHost): Endpoint {
    const entryOf = ({ protocol }: Member): Entry | undefined => this.#children.find(protocol.name);
    const maxPendingOf = (pool: Member): number => entryOf(pool)?.options.pool?.maxPending ?? 0;
    this.endpoint = new Endpoint({ ...host, reportLoss: (loss) => this.lost(loss) }, [...this.#children.registry], {
      maxPendingOf,
      routeTo: (to) => new PoolRoute(to, entryOf(to.member)!.router!.pool!, maxPendingOf(to.member)),
    });
    return this.endpoint;
  }

  /** Lets all actors finish their messages, and then calls `stop`. @throws MESSAGES_ABANDONED */
  stopAll(stop: () => Promise<void>): Promise<void> {
    setClosing(this.#children.mainMember);
    this.endpoint.changed();
    return this.#watch(undefined, async () => {
      this.#hasInterrupted = !(await this.#deliveries.settle());
      await stop();
    });
  }

  /** An actor that is restarting first gets the messages that wait for it. @throws MESSAGES_ABANDONED */
  stopOne({ name, phase }: Entry, stop: () => Promise<void>): Promise<void> {
    return this.#watch(name, async () => {
      if (phase !== 'running') await this.#deliveries.settle([name]);
      await stop();
    });
  }

  attach(a: End, b: End): [Attachment, Attachment] {
    const [forth, back] = this.#deliveries.open(a, b);
    return [
      { member: this.#memberOf(b.name), sent: forth, received: back },
      { member: this.#memberOf(a.name), sent: back, received: forth },
    ];
  }

  drain(end: End, cause: DrainCause): Promise<void> {
    // None of them may wait for another, even before its own turn to stop.
    for (const { name, owner, thread } of cause.restarting.length > 1 ? this.#children.withInstances : [])
      if (cause.restarting.includes(owner?.name ?? name))
        thread?.inform?.({ type: 'restarting', names: cause.restarting } satisfies News);
    return this.#deliveries.drain(end, cause);
  }

  changed(name: string, phase: ActorPhase, goal: Goal): void {
    const entry = this.#children.find(name);
    if (entry === undefined) return;
    const { member } = entry;
    const willStop = goal.is === 'stop' || goal.is === 'remove';
    const isNews = willStop !== isStopped(member) || (goal.is === 'remove' && !isRemoved(member));
    entry.phase = phase;
    if (willStop && isNews && !entry.owner) this.#checkWaiting(entry);
    setStopped(member, willStop);
    if (goal.is === 'remove') setRemoved(member);
    if (isNews) this.#inform(entry, { type: 'changed', name, cause: recordOf(willStop ? goal.reason : undefined) });
    ring(member.bell);
  }

  serve(name: string, instances: readonly string[]): void {
    this.#children.find(name)!.router!.pool!.setInstances(instances.map((one) => this.#memberOf(one)));
  }

  exited(end: End, death: Death | null): void {
    const { name, incarnation } = end;
    const [entry, code] = [this.#children.find(name), death?.reason.code ?? 'SUPERVISOR_STOPPED'];
    const child = entry?.owner ?? entry;
    const isFinal = child === undefined || isStopped(child.member);
    if (isFinal && !death?.selfInflicted && this.#deliveries.hasUnfinished(end)) this.#abandon(child?.name ?? name);
    this.#deliveries.close(end, code);
    if (entry === undefined) return;
    countExitedThread(entry);
    entry.thread = undefined;
    if (isFinal && !entry.owner) this.#checkWaiting(entry);
    for (const to of this.#children.registry) {
      const count = clearBacklog(entry.member, to);
      if (count > 0) this.lost({ from: name, to: to.protocol.name, count, code });
    }
    const cause = recordOf(death!.selfInflicted ? crashOf(death!) : undefined);
    this.#inform(entry, { type: 'exited', name, incarnation, cause });
  }

  removed(name: string): void {
    const entry = this.#children.find(name);
    if (entry) this.changed(name, 'ended', { is: 'remove' });
    if (entry?.owner) countRemovedInstance(entry, entry.owner);
    this.#children.forget(name);
    this.#deliveries.forget(name);
  }

  lost(loss: Loss): void {
    if (this.#hasInterrupted && loss.code === 'SUPERVISOR_STOPPED') this.#abandon(loss.to);
    this.#callbacks.lost(loss);
  }

  #memberOf(name: string): Member {
    return this.#children.find(name)?.member ?? this.#children.mainMember;
  }

  /** Tells every thread that may have a link to this actor. */
  #inform({ member, owner }: Entry, news: News): void {
    const subjects = [member, owner?.member ?? member];
    this.endpoint.informed(news);
    for (const other of this.#children.withInstances) {
      const own = [other.member, other.owner?.member ?? other.member];
      const isRelated = own.some((a) => subjects.some((b) => dependsOn(a, b) || dependsOn(b, a)));
      if (other === owner || isRelated) other.thread?.inform?.(news);
    }
  }

  #patienceMsOf(entry: Entry | undefined): number {
    if (entry === undefined) return 0;
    const { shutdownMs, startTimeoutMs } = entry.options;
    const instances = this.#children.instancesOf(entry.name).filter(({ member }) => !isRemoved(member));
    const waiting = [entry, ...instances].filter(({ phase }) => phase !== 'running');
    if (waiting.every(({ phase }) => phase === 'readying'))
      return shutdownMs + (waiting.length > 0 ? startTimeoutMs : 0);
    // The supervisor brings each of these back, or gives it up.
    return waiting.some(({ member, phase }) => isStopped(member) && phase !== 'starting') ? 0 : Infinity;
  }

  /** For an actor that will not start again. */
  #checkWaiting({ name, member }: Entry): void {
    if (this.#deliveries.hasUnrecalled(name) || hasBacklog(this.#children.registry, member)) this.#abandon(name);
  }

  #abandon(name: string): void {
    for (const names of this.#abandoned) names.add(name);
  }

  /** @param only the actor that is being stopped, if it is only one */
  async #watch(only: string | undefined, stop: () => Promise<void>): Promise<void> {
    const abandoned = new Set<string>();
    this.#abandoned.add(abandoned);
    await stop().finally(() => this.#abandoned.delete(abandoned));
    const actors = [...abandoned].filter((name) => name === (only ?? name));
    if (actors.length === 0) return;
    const problem = `The stop gave up messages that ${actors.join(' and ')} had accepted`;
    const cause = 'because none finished within shutdownMs, or the actor ended';
    throw new CodedError('MESSAGES_ABANDONED', `${problem}, ${cause}. Raise shutdownMs if a handler takes that long.`, {
      actors,
    });
  }
}

function recordOf(error: CodedError | undefined): ErrorRecord | null {
  return error === undefined ? null : toErrorRecord(wrapError(error));
}
