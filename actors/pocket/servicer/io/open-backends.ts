import type { Logger } from 'pino';
import { Backend } from '#actors/pocket/relay/backend/backend.ts';
import { Backends } from '#actors/pocket/relay/backend/backends.ts';
import { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import type { ServicerConfig } from '../config.ts';
import type { ServicerMetrics } from '../metrics.ts';

/** Connects to a servicer's backends, and checks their health. @throws BACKEND_CA_UNREADABLE, as does `replace` */
export function openBackends(config: ServicerConfig, metrics: ServicerMetrics, log: Logger) {
  const budget = new ByteBudget(config.max_buffered_bytes);
  const backends = new Backends(
    (service, backend) =>
      new Backend(backend, {
        budget,
        isPrivate: false,
        log: log.child({ service }),
        joined: { inc: (calls) => metrics.joined.inc({ service }, calls) },
        countFailure: (cause) => metrics.backendFailures.inc({ service, cause }),
      }),
  );
  const replace = (services: ServicerConfig['services']): void => {
    for (const backend of backends.replace(services)) void backend.watch();
  };
  replace(config.services);
  return { byService: backends.byService, replace, close: () => backends.close() };
}
