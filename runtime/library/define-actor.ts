import type { Behaviour, Peer } from '../actor/behaviour.ts';
import type { MessageOf, Protocol } from '../messaging/protocol.ts';

/** The handle of another actor. It stays valid across restarts. */
export interface ActorHandle<P extends Protocol> extends Peer<P> {
  /**
   * Resolves when the next message fits. It also waits through a restart, by default for up to ten minutes in all.
   * @throws MAILBOX_FULL, ACTOR_RESTARTED, ACTOR_DOWN, SUPERVISOR_STOPPED
   */
  room(timeoutMs?: number): Promise<void>;
}

/** Writes JSON lines that name the actor. Pass an error as the field `err`. */
export type Log = Record<
  'debug' | 'info' | 'warn' | 'error',
  { (message: string): void; (fields: object, message?: string): void }
>;

/** What an actor receives when it starts. */
export interface ActorContext<P extends Protocol, C = unknown> {
  /** 1 at the first start, and one more after each restart. */
  readonly incarnation: number;
  readonly config: C;
  readonly log: Log;
  /** Returns the handle of an actor in `uses`. @throws ACTOR_UNKNOWN */
  peer<Q extends Protocol>(protocol: Q): ActorHandle<Q>;
  /** Sends an event to every actor that listens to it. Returns false if one of them is down or full. */
  // biome-ignore lint/suspicious/noExplicitAny: a boolean, but released programs also return it as `void`
  emit<K extends keyof P['emit'] & string>(type: K, body: MessageOf<P['emit'][K]>): any;
  /** Resolves when the next event fits for every listener. See `room` of a peer. */
  room(timeoutMs?: number): Promise<void>;
  /** Crashes this actor, which takes no further message. */
  fail(error: unknown): void;
}

/** The kinds of message of which a protocol declares at least one. */
type DeclaredKinds<P extends Protocol> = { [K in 'tell' | 'ask']: keyof P[K] extends never ? never : K }[
  | 'tell'
  | 'ask'];

interface Hooks {
  /** Called and awaited when the peers are connected, before the first message. */
  ready?(): unknown;
  /** Called and awaited at a graceful stop, after the last message. */
  stop?(): unknown;
}

/** Only the handlers of declared messages are required. */
type Handlers<P extends Protocol> = Partial<Omit<Behaviour<P>, 'reconfigure' | 'ready' | 'stop'>> &
  Hooks &
  Pick<Behaviour<P>, DeclaredKinds<P>>;

/** What an actor's module exports as `default`. */
export interface Actor<P extends Protocol, C> {
  readonly protocol: P;
  /** The actors to which it sends messages or requests. */
  readonly uses?: readonly Protocol[];
  /** The actors whose events it handles. */
  readonly listens?: readonly Protocol[];
  /** Runs at every start and restart. Peers are not connected yet, so contact them in `ready`. */
  start(context: ActorContext<P, C>): Handlers<P> | Promise<Handlers<P>>;
}

/** Types an actor. C is the type of its configuration. */
export function defineActor<P extends Protocol, C = unknown>(actor: Actor<P, C>): Actor<P, C> {
  return actor;
}
