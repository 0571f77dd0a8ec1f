import type { Binding, HandlerTimer, Layer, LayerHost } from '../../actor/layer.ts';
import { type ErrorRecord, fromErrorRecord } from '../../errors.ts';
import type { Link } from '../../messaging/link.ts';
import { remove } from '../../util/remove.ts';
import { TimingRecorder } from '../monitoring/timings.ts';
import { findMember, isRemoved, isStopped, type Member, type Registry } from '../registry.ts';
import { unwrapError } from '../values/errors.ts';
import { Allowance } from './allowance.ts';
import { ring } from './bell.ts';
import { type Attachment, Connection, type ConnectionEvents } from './connection.ts';
import { interrupted, stoppedCode } from './failures.ts';
import { Outbox } from './outbox.ts';
import { ReplyOrder } from './reply-order.ts';
import { LinkRoute, type Route } from './route.ts';
import { Watchers } from './watchers.ts';

/** What the supervisor tells a thread about its peers. A `cause` is a wrapped error. */
export type News =
  | { readonly type: 'exited'; readonly name: string; readonly incarnation: number; readonly cause: ErrorRecord | null }
  /** The peer's flags have changed. */
  | { readonly type: 'changed'; readonly name: string; readonly cause: ErrorRecord | null }
  /** This actor is about to stop, and these do not start before it has. */
  | { readonly type: 'restarting'; readonly names: readonly string[] };

/** The pools of the supervisor's thread, whose calls from there need no link. */
export interface LocalPools {
  maxPendingOf(pool: Member): number;
  routeTo(connection: Connection): Route;
}

/** Follows the peers of an endpoint. */
export interface PeerListener {
  /** See `Link.note`. */
  noted(peer: string, id: number, body: unknown): void;
  /** Its thread has ended, all that it sent has arrived, and its requests have failed. @param crash absent after a stop */
  disconnected(peer: string, crash: Error | undefined): void;
}

/** One incarnation's side of all its links: who its peers are, what it has sent them, and what it has received. */
export class Endpoint implements Layer {
  readonly host: LayerHost;
  /** This thread's copy. A peer that is added later arrives with its link. */
  readonly registry: Registry;
  readonly own: Member;
  /** Undefined for a pool's router, whose instances time the same calls. */
  readonly timer: HandlerTimer | undefined;
  /** Called when a peer has come or gone, or has more room. */
  readonly watchers: Watchers;
  /** Undefined on any other thread than the supervisor's. */
  readonly localPools: LocalPools | undefined;
  listener: PeerListener | undefined;
  readonly #connections = new Map<string, Connection>();
  readonly #outboxes = new Map<Member, Outbox>();
  /** By the name of the actor or pool. */
  readonly #orders = new Map<string, ReplyOrder>();
  readonly #allowance: Allowance;
  #isClosed = false;
  readonly #events: ConnectionEvents = {
    changed: ({ member }) => {
      this.#outboxes.get(member)?.route?.trim();
      this.changed();
    },
    grew: (bytes) => this.#allowance.grew(bytes),
    noted: ({ member }, id, body) => this.listener?.noted(member.protocol.name, id, body),
  };

  constructor(host: LayerHost, registry: Registry, localPools?: LocalPools) {
    this.host = host;
    this.watchers = new Watchers(host.clock);
    this.registry = registry;
    this.own = findMember(registry, host.name)!;
    this.timer = this.own.isPool ? undefined : new TimingRecorder(this.own.timings, host.clock);
    this.localPools = localPools;
    this.#allowance = new Allowance(host, () => this.#held());
  }

  get isWaiting(): boolean {
    const hasRequests = this.#connections.values().some(({ link }) => link.hasPendingRequests);
    return hasRequests || this.watchers.size > 0 || this.#outboxes.values().some(({ isWaiting }) => isWaiting);
  }

  /** That of the peer's latest incarnation, until the supervisor has reported its exit. */
  connectionTo(name: string): Connection | undefined {
    return this.#connections.get(name);
  }

  outboxTo(to: Member): Outbox {
    return this.#outboxes.get(to) ?? this.#createOutbox(to);
  }

  orderOf(name: string): ReplyOrder {
    return this.#orders.get(name) ?? this.#orders.getOrInsert(name, new ReplyOrder(this.host.clock, this.host.mailbox));
  }

  linked(link: Link, { peer, incarnation, channel, owner, listener, attachment }: Binding): void {
    // The supervisor decides whether the process stays alive.
    channel.unref?.();
    // A link that broke between two live actors has no news.
    this.#disconnect(peer, undefined);
    this.#forgetRemoved();
    const given = attachment as Attachment;
    const member = findMember(this.registry, peer) ?? given.member;
    if (member === given.member) this.registry.push(member);
    const order = this.orderOf(owner ?? peer);
    if (owner !== undefined) order.sideLinks.add(link);
    const connection = new Connection(link, incarnation, { ...given, member }, order, this.#events);
    this.#connections.set(peer, connection);
    this.#outboxes.get(member)?.connect(this.#routeOf(connection));
    // Its outbox remembers which events it handles.
    if (listener) this.outboxTo(member);
    this.changed();
  }

  informed(news: News): void {
    if (this.#isClosed) return;
    if (news.type === 'restarting') {
      for (const member of this.registry)
        if (news.names.includes(member.protocol.name)) this.outboxTo(member).isBlocked = true;
    } else {
      const cause = news.cause === null ? undefined : unwrapError(fromErrorRecord(news.cause));
      const member = findMember(this.registry, news.name);
      if (news.type === 'changed' && member && cause) this.outboxTo(member).cause = cause;
      if (news.type === 'exited' && this.connectionTo(news.name)?.incarnation === news.incarnation)
        this.#disconnect(news.name, cause);
    }
    for (const outbox of this.#outboxes.values()) outbox.review();
    this.#forgetRemoved();
    this.changed();
  }

  closed(): void {
    this.#isClosed = true;
    for (const outbox of this.#outboxes.values()) outbox.abandon();
  }

  changed(): void {
    this.watchers.notify();
  }

  #createOutbox(to: Member): Outbox {
    const { clock, reportLoss } = this.host;
    const maxPending = to.isPool ? this.localPools?.maxPendingOf(to) : undefined;
    const onChange = (): void => this.changed();
    const outbox = new Outbox({ from: this.own, to, clock, maxPending, onLoss: reportLoss, onChange });
    const connection = this.connectionTo(to.protocol.name);
    if (connection?.member === to) outbox.connect(this.#routeOf(connection));
    outbox.isBlocked = this.#isClosed;
    if (!isRemoved(to)) this.#outboxes.set(to, outbox);
    return outbox;
  }

  #routeOf(connection: Connection): Route {
    return (connection.member.isPool && this.localPools?.routeTo(connection)) || new LinkRoute(connection);
  }

  /** The requests that the peer had begun fail. All other calls wait for its next incarnation. */
  #disconnect(peer: string, crash: (Error & { code: string }) | undefined): void {
    const connection = this.connectionTo(peer);
    if (connection === undefined) return;
    const { link, member } = connection;
    link.retire();
    this.#connections.delete(peer);
    for (const { sideLinks } of this.#orders.values()) sideLinks.delete(link);
    const pending = link.takeRequests();
    const code = crash === undefined && isStopped(member) ? stoppedCode(this.own) : 'ACTOR_RESTARTED';
    const recalled = new Set<unknown>(this.#outboxes.get(member)?.disconnect(crash, crash?.code ?? code));
    connection.sent.markRecalled();
    ring(member.bell);
    for (const request of pending) if (!recalled.has(request)) request.reject(interrupted(code, peer, true, crash));
    this.listener?.disconnected(peer, crash);
  }

  #forgetRemoved(): void {
    for (const member of this.registry.filter(isRemoved)) {
      const { name } = member.protocol;
      if (this.#connections.has(name)) continue;
      this.#outboxes.get(member)?.review();
      this.#outboxes.delete(member);
      this.#orders.delete(name);
      remove(this.registry, member);
    }
  }

  #held(): { messages: number; bytes: number } {
    const held = { messages: 0, bytes: 0 };
    const loads = [
      ...this.#connections.values().map(({ link }) => link.held),
      ...this.#outboxes.values().map(({ backlog }) => backlog),
    ];
    for (const { messages, bytes } of loads) {
      held.messages += messages;
      held.bytes += bytes;
    }
    return held;
  }
}
