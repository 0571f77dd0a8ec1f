import type { Behaviour, Peer } from '../actor/behaviour.ts';
import type { MessageOf, Protocol } from '../messaging/protocol.ts';

/** What an actor receives when it starts. */
export interface ActorContext<P extends Protocol, C = unknown> {
  /** 1 at the first start, and one more after each restart. */
  readonly incarnation: number;
  readonly config: C;
  /** Returns the handle of an actor in `uses`. @throws ACTOR_UNKNOWN */
  peer<Q extends Protocol>(protocol: Q): Peer<Q>;
  /** Sends an event to every actor that listens to it. */
  emit<K extends keyof P['emit'] & string>(type: K, body: MessageOf<P['emit'][K]>): void;
  /** Crashes this actor, which takes no further message. */
  fail(error: unknown): void;
}

/** The kinds of message of which a protocol declares at least one. */
type DeclaredKinds<P extends Protocol> = { [K in 'tell' | 'ask']: keyof P[K] extends never ? never : K }[
  | 'tell'
  | 'ask'];

/** Only the handlers of declared messages are required. */
type Handlers<P extends Protocol> = Partial<Omit<Behaviour<P>, 'reconfigure'>> & Pick<Behaviour<P>, DeclaredKinds<P>>;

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
