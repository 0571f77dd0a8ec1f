import { type Behaviour, type Context, defineActor, listen } from '../../../runtime/actor/actor.ts';
import { mainProtocol } from '../../../runtime/actor/main-protocol.ts';
import { consensusProtocol } from '../consensus/protocol.ts';
import { p2pProtocol } from '../p2p/protocol.ts';
import { persistenceProtocol } from '../persistence/protocol.ts';
import { utilityProtocol } from '../utility/protocol.ts';
import type { RpcStart } from './config.ts';
import { createApi } from './io/api.ts';
import { Database } from './io/database.ts';
import { createValidatorReader, exportValidatorMetrics } from './io/own-validator.ts';
import { createQueries } from './io/queries.ts';
import { close, listen as serve } from './io/server.ts';
import { rpcMetrics } from './metrics.ts';
import { type RpcProtocol, rpcProtocol } from './protocol.ts';

/** The server starts listening only after the other actors are connected, so it can serve its first request. */
async function start(context: Context<RpcProtocol, RpcStart>): Promise<Behaviour<RpcProtocol>> {
  const { clock, log } = context;
  const { rpc: config, version, genesis, validatorLimit, crashes, home } = context.config;
  const metrics = rpcMetrics(context.metrics);
  const database = new Database({
    ...context.config.database,
    connections: config.database_connections,
    statementTimeoutMs: config.statement_timeout_ms,
    maxQueries: config.max_concurrent_queries,
    clock,
    metrics,
  });
  const parts = {
    config,
    version,
    genesis,
    validatorLimit,
    crashes,
    home,
    tracer: context.tracer,
    clock,
    log,
    metrics,
    database,
    utility: context.peer(utilityProtocol),
    consensus: context.peer(consensusProtocol),
    p2p: context.peer(p2pProtocol),
    persistence: context.peer(persistenceProtocol),
    supervisor: context.peer(mainProtocol),
  };
  const { app, hub } = await createApi(parts);
  const readValidator = createValidatorReader(clock, createQueries(database));
  const stopValidatorMetrics = exportValidatorMetrics(clock, metrics, async () => {
    const { address } = (await parts.p2p.ask('peers', {})).self;
    return address === '' ? undefined : readValidator(address);
  });
  return {
    tell: {},
    ask: {},
    on: {
      ...listen(consensusProtocol, {
        // Entering a height implies that the previous one is committed.
        view: ({ height }) => hub.onCommit(height - 1n),
        step: (step) => hub.onStep(step),
      }),
      ...listen(mainProtocol, { actor: (news) => hub.onActor(news) }),
    },
    ready: () => serve(app, parts),
    async stop() {
      stopValidatorMetrics();
      await close(app, parts);
      await database.stop();
    },
  };
}

export default defineActor<RpcProtocol, RpcStart>({
  protocol: rpcProtocol,
  uses: [utilityProtocol, consensusProtocol, p2pProtocol, persistenceProtocol, mainProtocol],
  listens: [consensusProtocol, mainProtocol],
  start,
});
