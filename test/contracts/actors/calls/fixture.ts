import { EventEmitter } from 'node:events';
import { type ActorHandle, type ActorSystem, LONG_TIMEOUTS, listen, type Mode, QUIET, supervise } from '../library.ts';
import actor, { subject } from './subject.ts';

export interface Fixture {
  readonly system: ActorSystem;
  readonly peer: ActorHandle<typeof subject>;
  /** Emits `published` with a body, and `crash` with an error. */
  readonly notices: EventEmitter;
}

/** Runs a check on a new subject, and returns the code of each lost message. */
export async function withSubject(
  mode: Mode,
  limits: { maxExternalMb?: number; handlerTimeoutMs?: number; shutdownMs?: number },
  check: (fixture: Fixture) => Promise<void>,
): Promise<string[]> {
  const notices = new EventEmitter();
  const losses: string[] = [];
  const source = mode === 'one thread' ? { actor } : { module: import.meta.resolve('./subject.ts') };
  const pool = mode === 'a pool' ? { pool: { size: 1 } } : {};
  const system = await supervise([{ protocol: subject, ...source, ...pool, ...LONG_TIMEOUTS, ...limits }], {
    ...QUIET,
    // Avoids the backoff after a second crash.
    restartPeriodMs: 1,
    on: listen(subject, { published: (body) => void notices.emit('published', body) }),
    onCrash: ({ error }) => void notices.emit('crash', error),
    onLoss: ({ count, code }) => void losses.push(...Array(count).fill(code)),
  });
  await check({ system, peer: system.peer(subject), notices }).finally(() => system.stop());
  return losses;
}
