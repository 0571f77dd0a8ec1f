import { Backend } from '#actors/pocket/relay/backend/backend.ts';
import { Backends } from '#actors/pocket/relay/backend/backends.ts';
import type { StakeStatus } from '#actors/pocket/relay/chain/stake-monitor.ts';
import { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import type { GatewayStart } from '../config.ts';
import { listOwnUrls } from '../own-urls/core/url-list.ts';
import { OwnUrls, type OwnUrlsOptions } from '../own-urls/own-urls.ts';
import type { Supply } from '../supply.ts';
import { DirectSender } from './direct-sender.ts';
import { FixedSessions } from './fixed-sessions.ts';

/** Gets answers from the URLs of `gateway local`, without a chain. */
export function createDirectSupply(options: OwnUrlsOptions): Supply {
  const { settings, service, servicers, log } = options;
  const isUnhealthy = (servicer: string): boolean => {
    const backend = backends.byService.get(servicer);
    return backend?.config.health_check !== undefined && backend.health.state === 'down';
  };
  const ownUrls: OwnUrls = new OwnUrls({ ...options, isUnhealthy });
  const budget = new ByteBudget(settings.config.max_buffered_bytes);
  const backends = new Backends(
    (servicer, config) =>
      new Backend(config, {
        budget,
        isPrivate: true,
        log: log.child({ service }),
        joined: { inc: () => undefined },
        countFailure: (cause) => ownUrls.noteFailure(service, servicer, cause),
      }),
  );
  const sessions = new FixedSessions(service, servicers);
  const sender = new DirectSender({ settings, ownUrls, budget, backendOf: (id) => backends.byService.get(id) });
  const statuses = new Map<string, StakeStatus>();
  const prepare = (start: GatewayStart): void => {
    const urls = listOwnUrls(service, servicers, start.backends);
    const added = backends.replace(Object.fromEntries(urls.map(({ servicer, backend }) => [servicer, backend])));
    // The gateway's own checks make a test of the connection unnecessary.
    for (const backend of added) if (backend.config.health_check !== undefined) void backend.watch();
  };
  return {
    keys: undefined,
    chain: undefined,
    stakes: { statuses },
    sessions,
    sender,
    ownUrls,
    prepare,
    configure(picker, start) {
      sessions.clear();
      statuses.clear();
      for (const { address } of start.gateway.applications)
        statuses.set(address, { state: 'staked', services: [service] });
      ownUrls.configure(picker, start.backends);
    },
    start: async () => ownUrls.awaitRecovery(service),
    async stop() {
      sender.closeSockets();
      await Promise.all([backends.close(), ownUrls.stop()]);
    },
  };
}
