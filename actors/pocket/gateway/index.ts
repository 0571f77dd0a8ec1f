import { type Behaviour, type Context, defineActor } from '../../../runtime/actor/actor.ts';
import { openResources } from '../../../runtime/actor/resources.ts';
import { drainHttp, listenHttp } from '../../../runtime/http/listen.ts';
import { createRelayServer } from '../../../runtime/http/server.ts';
import { loadKeys } from '../keys/keystore.ts';
import { ChainView } from '../node-api/chain-view.ts';
import { NodeApi } from '../node-api/node-api.ts';
import { Admission } from './admission.ts';
import type { GatewayStart } from './config.ts';
import { Settings } from './core/settings.ts';
import { BatchSender } from './io/batch-sender.ts';
import { RateLimits } from './io/rate-limits.ts';
import { SessionCache } from './io/session-cache.ts';
import { TargetPolicy } from './io/target-policy.ts';
import { gatewayMetrics } from './metrics.ts';
import { type GatewayProtocol, gatewayProtocol } from './protocol.ts';
import { Relayer } from './relayer.ts';
import { RequestHandler } from './request-handler.ts';
import { RoutePicker } from './route-picker.ts';

/** Loads the keys and starts the server. @throws KEYS_MISSING, KEY_*, PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
async function open(context: Context<GatewayProtocol, GatewayStart>): Promise<{ stop(): Promise<void> }> {
  const { clock, random, log, config } = context;
  const { gateway, nodeAddressFile, addressFile } = config;
  const metrics = gatewayMetrics(context.metrics);
  const keys = await loadKeys(config.keys, gateway.password_file);
  const api = new NodeApi({ url: gateway.node_url, address_file: nodeAddressFile });
  const chain = new ChainView({ api, clock, log });
  const sessions = new SessionCache(api, chain, clock);
  const targets = new TargetPolicy({ api, clock, allowList: gateway.allowed_private_addresses });
  const sender = new BatchSender({
    config: gateway,
    random,
    sessions,
    guard: (address, port) => targets.isAllowed(address, port),
  });
  const settings = new Settings(gateway);
  const admission = new Admission(settings, new RateLimits(clock));
  const picker = new RoutePicker({ sessions, settings, keys, metrics, clock, random, log });
  const relayer = new Relayer({ picker, sender, settings, metrics, clock });
  const front = new RequestHandler({ settings, admission, relayer, metrics, clock, log });
  const server = createRelayServer(gateway, front, log);
  const url = await listenHttp(server, { ...gateway, address_file: addressFile, section: 'gateway' });
  chain.start();
  log.info({ url, gateways: keys.map(({ address }) => address) }, 'gateway listening');
  return {
    async stop() {
      await drainHttp(server, gateway.drain_timeout_ms);
      chain.stop();
      await Promise.all([sender.close(), api.close()]);
    },
  };
}

function start(context: Context<GatewayProtocol, GatewayStart>): Behaviour<GatewayProtocol> {
  const { ready, stop } = openResources(context, context.config.isBesideNode, () => open(context));
  return { tell: {}, ask: {}, ready, stop };
}

export default defineActor<GatewayProtocol, GatewayStart>({
  protocol: gatewayProtocol,
  uses: [],
  listens: [],
  start,
});
