/** The built library, as a program imports it. ACTORS_BUNDLE names the URL of another build. */
import type * as Library from '#runtime/index.ts';

export type { ActorContext, ActorHandle, ActorSystem } from '#runtime/index.ts';

export const { CodedError, defineActor, defineProtocol, listen, message, request, supervise }: typeof Library =
  await import(process.env.ACTORS_BUNDLE ?? 'potoroo/actors');

/** The checks of single calls also run on a pool with one real thread. */
export type Mode = 'one thread' | 'real threads' | 'a pool';

/** A time that only a broken rule reaches, also on a starved machine. */
export const TIMEOUT_MS = 120_000;
export const LONG_TIMEOUTS = { startTimeoutMs: TIMEOUT_MS, shutdownMs: TIMEOUT_MS, stallMs: TIMEOUT_MS };
export const QUIET = { logLevel: 'silent', maxRestarts: 10_000 } as const;
