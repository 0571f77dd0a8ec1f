import type { Protocol } from '../messaging/protocol.ts';
import type { Context } from './actor.ts';

/** What an actor has opened: files, keys, a port. */
interface Opened {
  stop(): Promise<void>;
}

/** The parts of a behaviour that open and close it. */
export interface ResourceScope<T extends Opened> {
  /** For handlers that need it. */
  opened(): Promise<T>;
  ready(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Opens an actor when it is ready. A node does not start if an actor cannot; one that the node can do without says so, and dies of it
 * afterwards instead: then its group tries again, rests, and the others go on.
 */
export function openResources<T extends Opened, P extends Protocol, C>(
  context: Context<P, C>,
  canBeMissed: boolean,
  open: () => Promise<T>,
): ResourceScope<T> {
  let result: Promise<T> | undefined;
  let cancel = (): void => undefined;
  const opened = (): Promise<T> => {
    result ??= open();
    return result;
  };
  return {
    opened,
    async ready() {
      if (!canBeMissed) await opened();
      // Once it is known to be ready.
      else cancel = context.clock.after(0, () => opened().catch((error: unknown) => context.fail(error)));
    },
    async stop() {
      cancel();
      await (await result?.catch(() => undefined))?.stop();
    },
  };
}
