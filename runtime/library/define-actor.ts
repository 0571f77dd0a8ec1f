import type { Behaviour, Envelope } from '../actor/behaviour.ts';
import type { MessageOf, Protocol, ReplyOf, RequestOf } from '../messaging/protocol.ts';

/** `AbortSignal`, written so that a program compiles without the types of Node.js or the DOM. */
type Signal = typeof globalThis extends { AbortSignal: { prototype: infer S } } ? S : { readonly aborted: boolean };

export interface EmitOptions {
  /** Drops the message and returns false, instead of throwing, if the receiver is full or stopped. */
  readonly mayDrop?: boolean | undefined;
}

interface CallOptions {
  /** A pool gives all calls with the same key to the same instance, in order. Any other actor ignores it. */
  readonly key?: string | number | bigint | undefined;
  readonly trace?: string;
}

export interface TellOptions extends CallOptions, EmitOptions {}

export interface AskOptions extends CallOptions {
  /** Includes the time for which the request waits for its turn. */
  readonly timeoutMs?: number;
  /** Rejects the call with ABORT_ERR. It is skipped if it has not begun, and otherwise its handler's signal aborts. */
  readonly signal?: Signal | undefined;
}

/** The handle of another actor, or of a pool. It stays valid across restarts. */
export interface ActorHandle<P extends Protocol> {
  /**
   * Sends a one-way message, which waits for a receiver that is restarting. Returns false only if it was dropped.
   * @throws MAILBOX_FULL, ACTOR_DOWN, SUPERVISOR_STOPPED
   */
  tell<K extends keyof P['tell'] & string>(type: K, body: MessageOf<P['tell'][K]>, options?: TellOptions): boolean;
  /**
   * Resolves with the reply, and waits for a receiver that is restarting.
   * @throws ACTOR_RESTARTED, ACTOR_DOWN, MAILBOX_FULL, DEADLINE_EXCEEDED, ABORT_ERR, or the handler's error
   */
  ask<K extends keyof P['ask'] & string>(
    type: K,
    body: RequestOf<P['ask'][K]>,
    options?: AskOptions,
  ): Promise<ReplyOf<P['ask'][K]>>;
  /** False while the receiver is full. Stop accepting work from outside until it is true again. */
  readonly ready: boolean;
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
  /** The child's name. An instance of a pool also has its number, as in `hasher#2`. */
  readonly name: string;
  /** 1 at the first start, and one more after each restart. */
  readonly incarnation: number;
  readonly config: C;
  readonly log: Log;
  /** Returns the handle of an actor in `uses`. @throws ACTOR_UNKNOWN */
  peer<Q extends Protocol>(protocol: Q): ActorHandle<Q>;
  /** Sends an event to every actor that listens to it. Returns false only if it was dropped. @throws MAILBOX_FULL */
  emit<K extends keyof P['emit'] & string>(type: K, body: MessageOf<P['emit'][K]>, options?: EmitOptions): boolean;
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

interface AllHandlers<P extends Protocol> extends Omit<Behaviour<P>, 'ask' | 'reconfigure' | 'ready' | 'stop'> {
  readonly ask: {
    [K in keyof P['ask']]: (
      body: RequestOf<P['ask'][K]>,
      /** `signal` aborts when the caller cancels the request. */
      envelope: Envelope & { readonly signal: Signal },
    ) => ReplyOf<P['ask'][K]> | Promise<ReplyOf<P['ask'][K]>>;
  };
}

/** Only the handlers of declared messages are required. */
type Handlers<P extends Protocol> = Partial<AllHandlers<P>> & Hooks & Pick<AllHandlers<P>, DeclaredKinds<P>>;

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
