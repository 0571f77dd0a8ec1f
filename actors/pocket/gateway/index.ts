import { toHex } from '#chain/encoding/hex.ts';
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
import { Fallbacks } from './io/fallback.ts';
import { readLocalServicers } from './io/local-servicers.ts';
import { RateLimits } from './io/rate-limits.ts';
import { createLayers } from './layers.ts';
import { gatewayMetrics } from './metrics.ts';
import type { CommonOptions } from './options.ts';
import { type GatewayProtocol, gatewayProtocol } from './protocol.ts';
import { Readiness } from './readiness.ts';
import { RequestHandler } from './request-handler.ts';
import { ClientSocketServer } from './subscriptions/socket-server.ts';
import type { Supply } from './supply.ts';

const RUN_ID_BYTES = 8;

type GatewayContext = Context<GatewayProtocol, GatewayStart>;

/** Loads only the code of the supply that this home uses. */
async function openSupply(context: GatewayContext, common: CommonOptions): Promise<Supply> {
  const { spare, own } = readLocalServicers(context.config.localServicersFile);
  if (own !== undefined) {
    const { createDirectSupply } = await import('./direct/direct-supply.ts');
    return createDirectSupply({ ...common, ...own, chainFile: context.config.chainFile });
  }
  const { openPaidSupply } = await import('./paid-supply.ts');
  return openPaidSupply(context.config, { ...common, spare, onNetworkChanged: (error) => context.fail(error) });
}

/** Loads the keys and starts the server. @throws KEYS_MISSING, KEY_*, PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
async function open(context: GatewayContext) {
  const { clock, random, log, config } = context;
  const { gateway, addressFile } = config;
  const metrics = gatewayMetrics(context.metrics);
  const settings = new Settings(gateway);
  const supply = await openSupply(context, { settings, metrics, clock, random, log });
  const { keys, sessions, sender, ownUrls } = supply;
  const common = { settings, metrics, clock, random, log, ownUrls };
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
  const configure = (start: GatewayStart): void => {
    supply.prepare?.(start);
    settings.replace(start.gateway);
    supply.configure(picker, start);
    admission.configure(ownUrls === undefined ? {} : start.backends);
    if (start.gateway.applications.length === 0)
      log.warn('gateway.applications is empty, so every request is rejected');
  };
  configure(config);
  const readiness = new Readiness({ ...common, chain: supply.chain, stakes: supply.stakes, picker });
  metrics.watchAccounts(() => accounts.all);
  metrics.watchTransport(sender);
  metrics.watchReadiness(() => readiness.report());
  const requests = new RequestHandler({ ...common, accounts, admission, handler, readiness, picker: layers.picker });
  const server = createRelayServer(gateway, requests, log);
  const sockets = new ClientSocketServer(server, { ...common, ...layers, accounts, admission, sender });
  const url = await listenHttp(server, { ...gateway, address_file: addressFile, section: 'gateway' });
  usage.start(() => accounts.all);
  log.info({ url, gateways: keys?.map(({ address }) => address) }, 'gateway listening');
  await supply.start();
  return {
    readiness,
    reconfigure(next: GatewayStart) {
      configure(next);
      accounts.reload();
      handler.filters.deleteRevoked();
    },
    async stop() {
      await Promise.all([drainHttp(server, gateway.drain_timeout_ms), sockets.drain(gateway.drain_timeout_ms)]);
      cacheValkey?.close();
      await Promise.all([supply.stop(), fallbacks.close()]);
      await usage.stop();
      valkey?.close();
    },
  };
}

function start(context: GatewayContext): Behaviour<GatewayProtocol, GatewayStart> {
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
