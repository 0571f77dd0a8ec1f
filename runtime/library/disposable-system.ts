import type { Spawner } from './spawn/types.ts';
import type { ActorSystem, AsyncDisposeKey } from './system-types.ts';

/** `await using` calls its `stop`. These methods are not in `ActorSystem`, which a program may implement itself. */
export type DisposableSystem = ActorSystem & Spawner & Record<AsyncDisposeKey, () => Promise<void>>;
