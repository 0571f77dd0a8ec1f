import type { Logger } from 'pino';
import type { CheckpointerProtocol } from '#actors/pocket/checkpointer/protocol.ts';
import type { ConsensusProtocol } from '#actors/pocket/consensus/protocol.ts';
import type { P2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import type { UtilityProtocol } from '#actors/pocket/utility/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import type { MainProtocol } from '#runtime/supervision/main-protocol.ts';
import type { Tracer } from '#runtime/tracing/span.ts';
import type { RpcConfig, RpcStart } from '../config.ts';
import type { NodePosition } from '../core/node-position.ts';
import type { RpcMetrics } from '../metrics.ts';
import type { Database } from './database.ts';
import type { Queries } from './queries/queries.ts';

/** What the actor gives to the API. */
export interface ApiOptions extends Omit<RpcStart, 'rpc' | 'database' | 'sharedTip'> {
  readonly config: RpcConfig;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: RpcMetrics;
  /** Present only if tracing is enabled. */
  readonly tracer?: Tracer | undefined;
  readonly database: Database;
  readonly tip: SharedTip;
  readonly position: NodePosition;
  readonly utility: Peer<UtilityProtocol>;
  readonly consensus: Peer<ConsensusProtocol>;
  readonly p2p: Peer<P2pProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly checkpointer: Peer<CheckpointerProtocol>;
  readonly supervisor: Peer<MainProtocol>;
}

/** The dependencies that the routes share. */
export interface ApiContext extends ApiOptions {
  readonly queries: Queries;
}
