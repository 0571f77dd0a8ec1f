import { minerProtocol } from '#actors/pocket/miner/protocol.ts';
import { BalanceMonitor } from '#actors/pocket/relay/chain/balance-monitor.ts';
import { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { OutputMonitor } from '#actors/pocket/relay/chain/output-monitor.ts';
import { StakeMonitor } from '#actors/pocket/relay/chain/stake-monitor.ts';
import { loadKeys } from '#keys/keystore.ts';
import { type Behaviour, type Context, defineActor } from '#runtime/actor/actor.ts';
import { openResources } from '#runtime/actor/resources.ts';
import { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import { drainHttp, listenHttp } from '#runtime/io/http/listen.ts';
import { createRelayServer } from '#runtime/io/http/server.ts';
import { Valkey } from '#runtime/io/valkey/valkey.ts';
import { AnswerSigner } from './answer-signer.ts';
import { BatchHandler } from './batch-handler.ts';
import type { ServicerStart } from './config.ts';
import { openBackends } from './io/open-backends.ts';
import { SessionCache } from './io/session-cache.ts';
import { SharedRelayStore } from './io/shared-relay-store.ts';
import { servicerMetrics } from './metrics.ts';
import { type ServicerProtocol, servicerProtocol } from './protocol.ts';
import { LocalRelayStore } from './relay-store.ts';
import { answerStatus, readinessOf } from './status-routes.ts';
import { PostHandler } from './transport/post-handler.ts';
import { isGatewayHandshake, SocketServer } from './transport/socket-server.ts';

/** Starts the server. @throws KEYS_MISSING, KEY_*, BACKEND_CA_UNREADABLE, PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
async function open(context: Context<ServicerProtocol, ServicerStart>) {
  const { clock, log, config } = context;
  const { servicer, keys: directory, nodeAddressFile, addressFile } = config;
  const metrics = servicerMetrics(context.metrics);
  const keys = await loadKeys(directory, servicer.password_file);
  const api = new NodeApi({ url: servicer.node_url, address_file: nodeAddressFile });
  const chain = new ChainView({ api, clock, log, onNetworkChanged: (error) => context.fail(error) });
  const miner = context.peer(minerProtocol);
  const backends = openBackends(servicer, metrics, log);
  const valkey = servicer.valkey_url === '' ? undefined : await Valkey.open(servicer.valkey_url, log);
  const store = valkey ? new SharedRelayStore(valkey, log) : new LocalRelayStore(miner);
  const addresses = keys.map(({ address }) => address);
  const outputs = new OutputMonitor('servicer', config.outputAddresses, log);
  const stakes = new StakeMonitor({ role: 'servicer', api, backends: backends.byService, outputs, clock, log });
  const balances = new BalanceMonitor({ kind: 'claim', addresses, api, chain, clock, log });
  const status = { backends: backends.byService, chain, maxAgeMs: servicer.max_chain_age_ms, stakes, balances, store };
  metrics.watch(status);
  const sessions = new SessionCache({
    api,
    chain,
    miner,
    clock,
    maxAgeMs: servicer.max_chain_age_ms,
    volumeAccuracy: servicer.relay_mining_volume_accuracy,
  });
  const handler = new BatchHandler({
    keys: new Map(keys.map(({ address, seed }) => [address, seed])),
    backends: backends.byService,
    sessions,
    store,
    metrics,
    log,
  });
  const transport = {
    handler,
    signer: new AnswerSigner(store, metrics),
    chain,
    metrics,
    log,
    budget: new ByteBudget(servicer.max_buffered_bytes),
    maxBodyBytes: servicer.max_body_bytes,
  };
  metrics.watchBudget(transport.budget);
  const posts = new PostHandler(transport);
  const server = createRelayServer(
    servicer,
    {
      answer: async (request, body, exchange) => answerStatus(request, status) ?? posts.answer(request, body, exchange),
      refuse: (error) => posts.refuse(error),
      isUpgrade: isGatewayHandshake,
    },
    log,
  );
  const sockets = new SocketServer(server, transport);
  const url = await listenHttp(server, { ...servicer, address_file: addressFile, section: 'servicer' });
  chain.start();
  void stakes.start(addresses);
  void balances.start();
  log.info({ url, servicers: addresses, services: Object.keys(servicer.services) }, 'servicer listening');
  return {
    sessions,
    backends,
    status,
    async stop() {
      await Promise.all([sockets.drain(servicer.drain_timeout_ms), drainHttp(server, servicer.drain_timeout_ms)]);
      chain.stop();
      stakes.stop();
      balances.stop();
      valkey?.close();
      await Promise.all([api.close(), backends.close()]);
    },
  };
}

function start(context: Context<ServicerProtocol, ServicerStart>): Behaviour<ServicerProtocol, ServicerStart> {
  const { opened, ready, stop } = openResources(context, context.config.isBesideNode, () => open(context));
  return {
    tell: {},
    ask: {
      ready: async ({ service }) => ({ isReady: readinessOf((await opened()).status, service || undefined).ready }),
      underWay: async (id) => ({ batches: (await opened()).sessions.underWay(id) }),
    },
    reconfigure: async ({ servicer }) => (await opened()).backends.replace(servicer.services),
    ready,
    stop,
  };
}

export default defineActor<ServicerProtocol, ServicerStart>({
  protocol: servicerProtocol,
  uses: [minerProtocol],
  listens: [],
  start,
});
