import { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { StakeMonitor } from '#actors/pocket/relay/chain/stake-monitor.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { loadKeys } from '#keys/keystore.ts';
import { type Behaviour, type Context, defineActor } from '#runtime/actor/actor.ts';
import { openResources } from '#runtime/actor/resources.ts';
import { drainHttp, listenHttp } from '#runtime/io/http/listen.ts';
import { createRelayServer } from '#runtime/io/http/server.ts';
import { SharedRateLimiter } from '#runtime/io/valkey/rate-limiter.ts';
import { Valkey } from '#runtime/io/valkey/valkey.ts';
import { Accounts } from './accounts/accounts.ts';
import { SharedBudgets } from './accounts/io/shared-budgets.ts';
import { UsageFiles } from './accounts/io/usage-files.ts';
import { UsageRecorder } from './accounts/usage-recorder.ts';
import { Admission } from './admission.ts';
import { SharedCache } from './cache/shared-cache.ts';
import type { GatewayStart } from './config.ts';
import { Settings } from './core/settings.ts';
import { BatchSender } from './io/batch-sender.ts';
import { Fallbacks } from './io/fallback.ts';
import { readLocalServicers } from './io/local-servicers.ts';
import { RateLimits } from './io/rate-limits.ts';
import { SessionCache } from './io/session-cache.ts';
import { TargetPolicy } from './io/target-policy.ts';
import { createLayers } from './layers.ts';
import { gatewayMetrics } from './metrics.ts';
import { OwnUrls } from './own-urls/own-urls.ts';
import { type GatewayProtocol, gatewayProtocol } from './protocol.ts';
import { Readiness } from './readiness.ts';
import { RequestHandler } from './request-handler.ts';
import { StakeForecast } from './stake-forecast.ts';
import { ClientSocketServer } from './subscriptions/socket-server.ts';

const RUN_ID_BYTES = 8;

/** Loads the keys and starts the server. @throws KEYS_MISSING, KEY_*, PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
async function open(context: Context<GatewayProtocol, GatewayStart>) {
  const { clock, random, log, config } = context;
  const { gateway, nodeAddressFile, addressFile } = config;
  const metrics = gatewayMetrics(context.metrics);
  const keys = await loadKeys(config.keys, gateway.password_file);
  const api = new NodeApi({ url: gateway.node_url, address_file: nodeAddressFile });
  const chain = new ChainView({ api, clock, log, onNetworkChanged: (error) => context.fail(error) });
  const sessions = new SessionCache(api, chain, clock);
  const targets = new TargetPolicy({ api, clock, allowList: gateway.allowed_private_addresses });
  const settings = new Settings(gateway);
  const { spare, own } = readLocalServicers(config.localServicersFile);
  const ownUrls = own && new OwnUrls({ settings, metrics, clock, random, log, ...own, chainFile: config.chainFile });
  const common = { settings, metrics, clock, random, log, ownUrls };
  const sender = new BatchSender({
    config: gateway,
    maxUnits: (service) => settings.service(service).max_compute_units,
    random,
    sessions,
    guard: (address, port) => targets.isAllowed(address, port),
  });
  // Without Valkey, no limit would be shared at all, which is worse than losing a counter.
  const valkey = gateway.valkey_url === '' ? undefined : await Valkey.open(gateway.valkey_url, log, 'warn');
  const shared = valkey && new SharedBudgets(valkey, toHex(random.bytes(RUN_ID_BYTES)));
  const usage = new UsageRecorder({ files: new UsageFiles(config.usage), shared, clock, log });
  const accounts = new Accounts({
    settings,
    ledger: usage.ledger,
    onAnswered: (service, units) => metrics.units.inc({ service }, units),
  });
  const admission = new Admission(settings, new RateLimits(clock, metrics, valkey && new SharedRateLimiter(valkey)));
  const fallbacks = new Fallbacks(common);
  const cacheValkey =
    gateway.cache_valkey_url === '' ? undefined : await Valkey.open(gateway.cache_valkey_url, log, 'accept');
  const sharedCache = cacheValkey && new SharedCache(cacheValkey);
  const layers = createLayers({ ...common, keys, sessions, sender, fallbacks, accounts, shared: sharedCache });
  const { picker, handler } = layers;
  const restrictServicers = ({ backends }: GatewayStart): void => {
    for (const [id, addresses] of Object.entries(spare))
      settings.override(id, { denied_servicers: [...settings.service(id).denied_servicers, ...addresses] });
    ownUrls?.configure(picker, backends);
  };
  restrictServicers(config);
  const gateways = keys.map(({ address }) => address);
  const forecast: StakeForecast = new StakeForecast({ chain, statuses: () => monitor.statuses, clock, log });
  const onStake = (address: string, stake: bigint): void => forecast.observe(address, stake);
  const monitor = new StakeMonitor({ role: 'application', api, gateways, onStake, clock, log });
  const watchApplications = (): void => {
    const { applications } = settings.config;
    if (applications.length === 0) log.warn('gateway.applications is empty, so every request is rejected');
    void monitor.start(applications.map(({ address }) => address));
  };
  const readiness = new Readiness({ ...common, chain, monitor, picker });
  metrics.watchAccounts(() => accounts.all);
  metrics.watchTransport(sender);
  metrics.watchStakes(forecast);
  metrics.watchReadiness(() => readiness.report());
  const requests = new RequestHandler({ ...common, accounts, admission, handler, readiness, picker: layers.picker });
  const server = createRelayServer(gateway, requests, log);
  const sockets = new ClientSocketServer(server, { ...common, ...layers, accounts, admission, sender });
  const url = await listenHttp(server, { ...gateway, address_file: addressFile, section: 'gateway' });
  chain.start();
  void targets.isPrivateNetwork();
  usage.start(() => accounts.all);
  watchApplications();
  log.info({ url, gateways }, 'gateway listening');
  return {
    readiness,
    reconfigure(next: GatewayStart) {
      settings.replace(next.gateway);
      restrictServicers(next);
      accounts.reload();
      handler.filters.deleteRevoked();
      watchApplications();
    },
    async stop() {
      monitor.stop();
      await Promise.all([drainHttp(server, gateway.drain_timeout_ms), sockets.drain(gateway.drain_timeout_ms)]);
      chain.stop();
      cacheValkey?.close();
      await Promise.all([sender.close(), fallbacks.close(), api.close(), ownUrls?.stop()]);
      await usage.stop();
      valkey?.close();
    },
  };
}

function start(context: Context<GatewayProtocol, GatewayStart>): Behaviour<GatewayProtocol, GatewayStart> {
  const { opened, ready, stop } = openResources(context, context.config.isBesideNode, () => open(context));
  return {
    tell: {},
    ask: {
      ready: async ({ service }) => ({
        isReady: (await (await opened()).readiness.report(service || undefined)).ready,
      }),
    },
    ready,
    stop,
    reconfigure: async (next) => (await opened()).reconfigure(next),
  };
}

export default defineActor<GatewayProtocol, GatewayStart>({
  protocol: gatewayProtocol,
  uses: [],
  listens: [],
  start,
});
