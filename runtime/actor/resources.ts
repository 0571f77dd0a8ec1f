import type { Protocol } from '../messaging/protocol.ts';
import type { Context } from './actor.ts';

/** The resources that an actor has opened, such as files, keys or a port. */
interface Opened {
  stop(): Promise<void>;
}

/** The lifecycle hooks that open and close the resources. */
export interface ResourceScope<T extends Opened> {
  /** Gives handlers access to the resources. */
  opened(): Promise<T>;
  ready(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Opens an actor's resources in `ready`. A failure there normally prevents the node from starting. An optional actor
 * instead reports that it is ready and crashes afterwards, so that its group retries and backs off while the other
 * actors keep running.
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
      // Open only after the actor has reported that it is ready.
      else cancel = context.clock.after(0, () => opened().catch((error: unknown) => context.fail(error)));
    },
    async stop() {
      cancel();
      await (await result?.catch(() => undefined))?.stop();
    },
  };
}
