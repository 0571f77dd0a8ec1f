/** What the owner of a spawned module, which is on the supervisor's thread, and the module's threads send each other. */
import type { ErrorRecord } from '../../errors.ts';
import { defineProtocol, request } from '../../messaging/protocol.ts';
import { MAX_VALUE_BYTES } from '../registry.ts';
import type { Arguments } from './arguments.ts';
import type { MethodList } from './handles.ts';
import type { StoreAccess } from './store/object-file.ts';

/** The lane of all calls. */
export const LANE = 'high';

/** The limit of what passes the owner. That of a call's receiver applies after it. */
export const MAX_BODY = { maxBytes: MAX_VALUE_BYTES };

/** The configuration of a module's threads. */
export interface ModuleSetup {
  readonly args: Arguments;
  readonly concurrency: number;
  readonly keyed: { readonly idleMs: number | undefined; readonly store: StoreAccess | undefined } | undefined;
  /** Set after the first start. A thread that restarts numbers its requests the same, even if the module was edited. */
  methods?: MethodList;
}

/** Each method is a request of its own. These are the others, whose names no identifier has. */
export const REQUEST = { pull: '(next item)', close: '(close stream)', evict: '(evict)' } as const;

/** The ids of a thread's notes. An id above them is that of a stream, and its note is an item. */
export const NOTE = {
  /** A `Declaration`, before the first call. */
  started: 0,
  /** The number of the next commit. The replies that follow must wait for it. */
  changed: 1,
  committed: 2,
} as const;

export const FIRST_STREAM = 3;

export interface Declaration {
  readonly methods: MethodList;
  /** The names of all requests, in the order of their numbers. */
  readonly requests: readonly string[];
}

/** The request that opens a stream, or continues it, ends after this many items at most. */
export const STREAM_WINDOW = { items: 64, bytes: 1 << 20 };

/** The reply to such a request. */
export type Pulled = { readonly isDone: false } | { readonly isDone: true; readonly value: unknown };

/** A thread's call of a handle that it has received. The owner makes it. */
export type Forwarded = {
  /** Numbers the calls and streams of one thread. */
  readonly id: number;
  /** The method that makes the call, while that is running. `ticket` stays issued until it ends. See `RunningMethod`. */
  readonly caller: { readonly ticket: number; readonly offer: number; readonly key: string | undefined } | undefined;
} & (
  | {
      readonly step: 'call' | 'open';
      readonly module: number;
      readonly key: string | undefined;
      readonly method: string;
      readonly args: Arguments;
      /** Undefined for a call without a signal. */
      readonly isAborted: boolean | undefined;
    }
  | { readonly step: 'next' | 'return' | 'abort' }
);

/** An error travels as data, so that it keeps its class, and a WebAssembly trap does not crash the router. */
export type ForwardedReply = { readonly value: unknown } | { readonly error: ErrorRecord };

/** The protocol of a module's router. Like all requests here, this one is sent without its timeout. */
export const ownerProtocol = defineProtocol('owner', {
  ask: { forward: request<Forwarded, ForwardedReply>(LANE) },
});
