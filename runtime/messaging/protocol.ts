/**
 * Declares the messages that an actor handles. A protocol is plain data: the supervisor uses it to connect threads, and
 * TypeScript uses it to check every `tell`, `ask` and `emit`.
 */

/** Priority lanes. A lower lane waits while a higher one has messages. */
export type Lane = 'control' | 'high' | 'normal' | 'bulk';
export const LANES: readonly Lane[] = ['control', 'high', 'normal', 'bulk'];

/** A one-way message or an event. */
export interface MessageSpec<T> {
  readonly lane: Lane;
  /** Carries the type only; never set. */
  readonly type?: T;
}

/** A request with a response. `timeoutMs` applies if the caller sets no deadline. */
export interface RequestSpec<Q, A> {
  readonly lane: Lane;
  readonly timeoutMs: number;
  readonly type?: [Q, A];
}

type AnyMessage = MessageSpec<object>;
type AnyRequestSpec = RequestSpec<object, unknown>;

export interface Protocol {
  readonly name: string;
  readonly tell: Readonly<Record<string, AnyMessage>>;
  readonly ask: Readonly<Record<string, AnyRequestSpec>>;
  readonly emit: Readonly<Record<string, AnyMessage>>;
}

/** Declares a one-way message or an event. */
export function message<T extends object>(lane: Lane = 'normal'): MessageSpec<T> {
  return { lane };
}

/** Declares a request and its reply. */
export function request<Q extends object, A = object>(
  lane: Lane = 'normal',
  timeoutMs = 5_000,
): RequestSpec<Q, NoInfer<A>> {
  return { lane, timeoutMs };
}

/** Declares a protocol; parts that are absent are empty. */
export function defineProtocol<
  const T extends Record<string, AnyMessage> = Record<never, never>,
  const A extends Record<string, AnyRequestSpec> = Record<never, never>,
  const E extends Record<string, AnyMessage> = Record<never, never>,
>(name: string, parts: { tell?: T; ask?: A; emit?: E }): { name: string; tell: T; ask: A; emit: E } {
  return { name, tell: parts.tell ?? ({} as T), ask: parts.ask ?? ({} as A), emit: parts.emit ?? ({} as E) };
}

export type MessageOf<S> = S extends MessageSpec<infer T> ? T : never;
export type RequestOf<S> = S extends RequestSpec<infer Q, unknown> ? Q : never;
export type ReplyOf<S> = S extends RequestSpec<object, infer A> ? A : never;
