import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import type { NodeConfig } from '../../config/schema.ts';
import { toErrorRecord } from '../../runtime/errors.ts';
import type { Supervisor } from '../../runtime/supervision/supervisor.ts';

/** The keys that a running relay role applies. */
const RELOADABLE = {
  gateway: [
    'applications',
    'services',
    'cors_origins',
    'timeout_ms',
    'try_timeout_ms',
    'max_batch_calls',
    'max_compute_units',
    'max_filters',
  ],
  servicer: ['services'],
  fisherman: ['gateways', 'services', 'samples_per_session', 'timeout_ms'],
} as const satisfies { [Role in 'gateway' | 'servicer' | 'fisherman']: readonly (keyof NodeConfig[Role])[] };

type Role = keyof typeof RELOADABLE;

export interface RelayReloadOptions {
  readonly supervisor: Pick<Supervisor, 'reconfigure'>;
  /** The configuration with which the role was started. */
  readonly config: NodeConfig;
  /** Builds the start parameters of the role's actor. */
  readonly toStart: (config: NodeConfig) => unknown;
  readonly log: Logger;
}

/** Returns a function that applies a new configuration to a running role, and logs the outcome. It never rejects. */
export function createRoleReloader(
  role: Role,
  { supervisor, config, toStart, log }: RelayReloadOptions,
): (next: NodeConfig) => Promise<void> {
  const reloadable: readonly string[] = RELOADABLE[role];
  return async (next) => {
    const changes = Object.entries(next[role]).filter(([key]) => reloadable.includes(key));
    const section: Record<string, unknown> = { ...config[role], ...Object.fromEntries(changes) };
    const ignored = Object.entries(next[role]).filter(([key, value]) => !isDeepStrictEqual(value, section[key]));
    try {
      await supervisor.reconfigure(role, toStart({ ...config, [role]: section }));
      log.info(`reloaded the ${role} configuration`);
    } catch (error) {
      log.error({ error: toErrorRecord(error) }, `could not reload the ${role}; keeping the previous configuration`);
    }
    if (ignored.length === 0) return;
    log.warn({ keys: ignored.map(([key]) => `${role}.${key}`) }, 'these settings take effect at the next start');
  };
}
