import type { FastifyInstance } from 'fastify';
import type { Peer } from '../../../../runtime/actor.ts';
import type { MainProtocol } from '../../../../runtime/main-protocol.ts';
import type { Tracer } from '../../../../runtime/tracing/span.ts';
import type { ConsensusProtocol } from '../../consensus/protocol.ts';
import type { P2pProtocol } from '../../p2p/protocol.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import type { UtilityProtocol } from '../../utility/protocol.ts';
import { actorRoutes } from './actor_routes.ts';
import { clientRoutes } from './client_routes.ts';
import type { Database } from './database.ts';
import { historyRoutes } from './history-routes.ts';
import { insideRoutes } from './inside-routes.ts';
import { Figures } from './live/figures.ts';
import { Hub } from './live/hub.ts';
import { Recorder } from './live/recorder.ts';
import { liveRoutes } from './live/routes.ts';
import { nodeRoutes } from './node_routes.ts';
import { nodeState } from './node-state.ts';
import { pageRoutes } from './page-routes.ts';
import { proofRoutes } from './proof_routes.ts';
import { queries } from './queries.ts';
import { queryRoutes } from './query_routes.ts';
import { relayRoutes } from './relay_routes.ts';
import { createServer, type ServerParts } from './server.ts';

/** All that the routes need. */
export interface ApiParts extends ServerParts {
  /** Text of the genesis file. */
  readonly genesis: string;
  /** Maximum size of the validator set. */
  readonly validatorLimit: number;
  /** Directory of crash reports. */
  readonly crashes: string;
  readonly tracer?: Tracer | undefined;
  readonly database: Database;
  readonly utility: Peer<UtilityProtocol>;
  readonly consensus: Peer<ConsensusProtocol>;
  readonly p2p: Peer<P2pProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly supervisor: Peer<MainProtocol>;
}

/** Creates the server with all routes, not yet listening, and the hub that notifies subscribers. */
export async function createApi(parts: ApiParts): Promise<{ app: FastifyInstance; hub: Hub }> {
  const { config, clock, log, version, genesis, consensus, p2p, persistence, supervisor, utility, metrics } = parts;
  const app = await createServer(parts);
  const read = queries(parts.database);
  const state = nodeState({ clock, consensus, p2p, persistence, supervisor, queries: read });
  const figures = new Figures({ clock, version, state, queries: read, utility, supervisor });
  const { max_subscriber_bytes: maxWaiting_bytes, drain_timeout_ms: drain_ms } = config;
  const hub = new Hub({ clock, log, metrics, queries: read, state, figures, consensus, maxWaiting_bytes, drain_ms });
  nodeRoutes(app, { clock, version, genesis, p2p, state });
  liveRoutes(app, config, hub, read);
  if (config.page) {
    pageRoutes(app);
    const recorder = new Recorder({ clock, state, queries: read, utility, p2p, figures });
    app.addHook('onListen', async () => recorder.start());
    app.addHook('onClose', async () => recorder.stop());
    insideRoutes(app, { clock, config, figures, recorder, crashes: parts.crashes });
  }
  clientRoutes(app, {
    utility,
    metrics,
    clock,
    tracer: parts.tracer,
    maxSubmits: config.max_concurrent_submits,
    maxBodyBytes: config.max_body_bytes,
  });
  queryRoutes(app, read, utility);
  historyRoutes(app, parts.database, read, parts.validatorLimit);
  actorRoutes(app, read);
  relayRoutes(app, read, persistence);
  proofRoutes(app, persistence, config.max_concurrent_proofs);
  return { app, hub };
}
