import type { FastifyInstance } from 'fastify';
import type { Peer } from '../../../../runtime/actor/actor.ts';
import type { MainProtocol } from '../../../../runtime/actor/main-protocol.ts';
import type { PinnedText } from '../../../../runtime/files/pinned-text.ts';
import type { Tracer } from '../../../../runtime/tracing/span.ts';
import type { CheckpointerProtocol } from '../../checkpointer/protocol.ts';
import type { ConsensusProtocol } from '../../consensus/protocol.ts';
import type { P2pProtocol } from '../../p2p/protocol.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import type { SharedTip } from '../../persistence/shared-tip.ts';
import type { UtilityProtocol } from '../../utility/protocol.ts';
import { Limiter } from '../core/limiter.ts';
import { RecentBlocks } from '../core/recent-blocks.ts';
import type { Database } from './database.ts';
import { FastPath } from './fast-path.ts';
import { Hub } from './live/hub.ts';
import { NodeStats } from './live/node-stats.ts';
import { Recorder } from './live/recorder.ts';
import { registerSubscribeRoute } from './live/routes.ts';
import { createNodeState, type NodeState } from './node-state.ts';
import { createQueries } from './queries.ts';
import { RequestGate } from './request-gate.ts';
import { registerActorRoutes } from './routes/actor-routes.ts';
import { registerBroadcastRoutes } from './routes/broadcast-routes.ts';
import { registerCheckpointRoutes } from './routes/checkpoint-routes.ts';
import { registerClientRoutes } from './routes/client-routes.ts';
import { registerDiagnosticRoutes } from './routes/diagnostic-routes.ts';
import { registerGovernanceRoutes } from './routes/governance-routes.ts';
import { registerGroupRoutes } from './routes/group-routes.ts';
import { registerHistoryRoutes } from './routes/history-routes.ts';
import { registerIbcStateRoutes } from './routes/ibc-state-routes.ts';
import { registerNodeRoutes } from './routes/node-routes.ts';
import { registerPageRoutes } from './routes/page-routes.ts';
import { registerProofRoutes } from './routes/proof-routes.ts';
import { registerAccountRoutes, registerChainRoutes } from './routes/query-routes.ts';
import { registerRelayRoutes } from './routes/relay-routes.ts';
import { registerServiceRoutes } from './routes/service-routes.ts';
import { createServer, type ServerParts } from './server.ts';
import { Submitter } from './submitter.ts';

/** The dependencies of the routes. */
export interface ApiParts extends ServerParts {
  readonly genesis: PinnedText;
  readonly networkId: string;
  readonly txWindowBlocks: number;
  /** Maximum size of the validator set. */
  readonly validatorLimit: number;
  readonly skipUpgrades?: readonly number[] | undefined;
  /** Directory of crash reports. */
  readonly crashes: string;
  readonly home: string;
  readonly tracer?: Tracer | undefined;
  readonly database: Database;
  readonly tip: SharedTip;
  readonly utility: Peer<UtilityProtocol>;
  readonly consensus: Peer<ConsensusProtocol>;
  readonly p2p: Peer<P2pProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly checkpointer: Peer<CheckpointerProtocol>;
  readonly supervisor: Peer<MainProtocol>;
}

/** Creates the server with all routes, not yet listening, and the parts that receive events. */
export async function createApi(
  parts: ApiParts,
): Promise<{ app: FastifyInstance; hub: Hub; recent: RecentBlocks; state: NodeState }> {
  const { config, clock, log, version, genesis, consensus, p2p, persistence, supervisor, utility, metrics } = parts;
  const gate = new RequestGate(config, metrics);
  const app = await createServer(parts, gate);
  const sql = createQueries(parts.database);
  const read = { ...sql, tip: async () => parts.tip.height ?? sql.tip() };
  const state = createNodeState({
    networkId: parts.networkId,
    addressPrefix: parts.addressPrefix,
    skipUpgrades: parts.skipUpgrades,
    clock,
    consensus,
    p2p,
    persistence,
    utility,
    supervisor,
    queries: read,
    database: parts.database,
  });
  const stats = new NodeStats({ clock, version, state, queries: read, utility, supervisor });
  const { max_subscriber_bytes: maxWaitingBytes, drain_timeout_ms: drainMs } = config;
  const hub = new Hub({ clock, log, metrics, queries: read, state, stats, consensus, maxWaitingBytes, drainMs });
  registerNodeRoutes(app, { clock, version, genesis, p2p, state });
  registerSubscribeRoute(app, config, hub, read);
  if (config.page) {
    registerPageRoutes(app);
    const recorder = new Recorder({ clock, state, queries: read, utility, p2p, stats });
    app.addHook('onListen', async () => recorder.start());
    app.addHook('onClose', async () => recorder.stop());
    registerDiagnosticRoutes(app, { clock, config, stats, recorder, crashes: parts.crashes, home: parts.home });
    registerBroadcastRoutes(app, { clock, config, p2p });
  }
  const recent = new RecentBlocks(parts.tip);
  const submitter = new Submitter(parts, read);
  app.addHook('preClose', async () => submitter.flush());
  registerClientRoutes(app, submitter, config.max_body_bytes);
  registerChainRoutes(app, read, recent, utility);
  registerAccountRoutes(app, read, parts.addressPrefix);
  registerHistoryRoutes(app, parts.database, read, parts.validatorLimit);
  registerActorRoutes(app, read);
  registerRelayRoutes(app, read, persistence);
  registerGovernanceRoutes(app, parts.database, read, persistence);
  registerServiceRoutes(app, read);
  registerGroupRoutes(app, read);
  const proofGate = new Limiter(config.max_concurrent_proofs, 'rpc.max_concurrent_proofs');
  registerProofRoutes(app, persistence, proofGate);
  registerCheckpointRoutes(app, parts, proofGate);
  registerIbcStateRoutes(app, read, persistence, proofGate);
  FastPath.install(app.server, { ...parts, gate, recent, submitter });
  return { app, hub, recent, state };
}
