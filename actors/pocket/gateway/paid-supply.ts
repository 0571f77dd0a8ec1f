import { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { StakeMonitor } from '#actors/pocket/relay/chain/stake-monitor.ts';
import { loadKeys } from '#keys/keystore.ts';
import type { GatewayStart } from './config.ts';
import { BatchSender } from './io/batch-sender.ts';
import type { LocalServicers } from './io/local-servicers.ts';
import { SessionCache } from './io/session-cache.ts';
import { TargetPolicy } from './io/target-policy.ts';
import type { CommonOptions } from './options.ts';
import { StakeForecast } from './stake-forecast.ts';
import type { Supply } from './supply.ts';

interface PaidSupplyOptions extends CommonOptions, Pick<LocalServicers, 'spare'> {
  onNetworkChanged(error: Error): void;
}

/** Buys answers from the servicers of a chain. @throws KEYS_MISSING, KEY_* */
export async function openPaidSupply(start: GatewayStart, options: PaidSupplyOptions): Promise<Supply> {
  const { settings, metrics, clock, random, log, spare, onNetworkChanged } = options;
  const { gateway } = start;
  const keys = await loadKeys(start.keys, gateway.password_file);
  const api = new NodeApi({ url: gateway.node_url, address_file: start.nodeAddressFile });
  const chain = new ChainView({ api, clock, log, onNetworkChanged });
  const sessions = new SessionCache(api, chain, clock);
  const targets = new TargetPolicy({ api, clock, allowList: gateway.allowed_private_addresses });
  const sender = new BatchSender({
    config: gateway,
    maxUnits: (service) => settings.service(service).max_compute_units,
    random,
    sessions,
    guard: (address, port) => targets.isAllowed(address, port),
  });
  const gateways = keys.map(({ address }) => address);
  const forecast: StakeForecast = new StakeForecast({ chain, statuses: () => stakes.statuses, clock, log });
  const onStake = (address: string, stake: bigint): void => forecast.observe(address, stake);
  const stakes = new StakeMonitor({ role: 'application', api, gateways, onStake, clock, log });
  const watchApplications = (): void => void stakes.start(settings.config.applications.map(({ address }) => address));
  metrics.watchStakes(forecast);
  let isStarted = false;
  return {
    keys,
    sessions,
    sender,
    chain,
    stakes,
    configure() {
      for (const [id, addresses] of Object.entries(spare))
        settings.override(id, { denied_servicers: [...settings.service(id).denied_servicers, ...addresses] });
      if (isStarted) watchApplications();
    },
    async start() {
      isStarted = true;
      chain.start();
      void targets.isPrivateNetwork();
      watchApplications();
    },
    async stop() {
      stakes.stop();
      chain.stop();
      await Promise.all([sender.close(), api.close()]);
    },
  };
}
