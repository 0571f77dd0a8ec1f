/** Lets code above the runtime do its own sending and accounting on an actor's links. A node's actors have no layer. */
import type { Logger } from 'pino';
import type { Clock } from '../clock.ts';
import type { Channel } from '../messaging/channel.ts';
import type { Link } from '../messaging/link.ts';
import type { Mailbox } from '../messaging/mailbox.ts';
import type { WireEnvelope } from '../messaging/wire.ts';

/** One end of a new connection. */
export interface Binding {
  readonly peer: string;
  /** The peer's incarnation. */
  readonly incarnation: number;
  readonly channel: Channel;
  /** True if the peer listens to this actor's events. */
  readonly listener: boolean;
  /** The owner of the peer's pool, if the peer is an instance. */
  readonly owner?: string | undefined;
  /** See `SupervisorHooks.attach`. */
  readonly attachment?: unknown;
}

/** One-way messages or events that were accepted, and whose handlers will never finish. `code` is the reason. */
export interface Loss {
  readonly from: string;
  readonly to: string;
  readonly count: number;
  readonly code: string;
}

/** The reply to a call that its sender has taken back. The program's handler has not run, so it is not timed. */
export const SKIPPED: readonly never[] = [];

export interface HandlerTimer {
  /** Called before the reply is sent, so that its receiver finds the call counted. */
  ended(message: WireEnvelope, beganMs: number, hasFailed: boolean): void;
}

export interface Layer {
  /** Called with each new link, before its first frame arrives. */
  linked(link: Link, binding: Binding): void;
  /** See `ActorThread.inform`. */
  informed(news: unknown): void;
  /** The actor has crashed or stopped. */
  closed(): void;
  /** True while the actor waits for a peer. */
  readonly isWaiting: boolean;
  readonly timer: HandlerTimer | undefined;
}

/** What a layer gets of its host. */
export interface LayerHost {
  readonly name: string;
  readonly clock: Clock;
  readonly log: Logger;
  readonly mailbox: Mailbox;
  /** See `Context`. */
  reserveMemory(bytes: number): void;
  /** Tells the supervisor. The main thread's host has none to tell. */
  reportLoss(loss: Loss): void;
}
