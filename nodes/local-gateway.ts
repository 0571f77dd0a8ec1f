import { gatewayProtocol } from '#actors/pocket/gateway/protocol.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeConfig } from '#config/schema.ts';
import type { CodedError } from '#runtime/errors.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';
import type { AdminTarget } from './admin.ts';
import { backoffGroup, childSpec } from './child-specs.ts';
import { requireMemory, withMemoryNeeds } from './memory-needs.ts';
import { withReadinessOf } from './readiness.ts';
import { createRoleReloader } from './relay-reload.ts';
import { groupOf, type RelayRoleOptions } from './relays.ts';
import { createSupervisor, startUnlessStopped } from './supervisor.ts';

export interface LocalGatewayOptions extends RelayRoleOptions {
  /** Resolves when a shutdown is requested. */
  readonly stopping: Promise<void>;
}

/** The process of `potoroo gateway local`. */
export interface RunningLocalGateway extends AdminTarget {
  /** Resolves with the reason if the process cannot continue. */
  readonly failed: Promise<CodedError>;
  /** The longest time that `stop` waits for the requests in progress. */
  readonly drainMs: number;
  /** Applies the URLs and the settings that can change at run time, and reopens the log file. */
  reload(config: NodeConfig): Promise<void>;
  stop(): Promise<void>;
  /** The actor that `stop` is waiting for. */
  awaited(): string | undefined;
}

/** Starts the actors gateway and telemetry. @throws the coded error of the one that failed to start */
export async function startLocalGateway(options: LocalGatewayOptions): Promise<RunningLocalGateway> {
  const { config, home, log } = options;
  requireMemory(['gateway'], config, thisMachine());
  const gatewayOf = (current: NodeConfig) => groupOf('gateway', false, current, homeLayout(home));
  const observation = backoffGroup(config, 'observation', [
    childSpec(config.supervision, 'telemetry', config.telemetry),
  ]);
  const groups = withMemoryNeeds([gatewayOf(config), observation], config);
  const supervisor = createSupervisor(groups, config, options, withReadinessOf(gatewayProtocol));
  await startUnlessStopped(supervisor, options.stopping);
  return {
    failed: supervisor.failed,
    drainMs: config.gateway.drain_timeout_ms,
    status: () => supervisor.status(),
    kill: (actor, by) => supervisor.kill(actor, by),
    restart: (actor) => supervisor.restart(actor),
    profile: (actor, durationMs) => supervisor.profile(actor, durationMs),
    async reload(next) {
      await supervisor.renewLog(next.log.level);
      // The URLs are in the section `servicer`.
      const toStart = (_role: unknown, applied: NodeConfig): unknown =>
        gatewayOf({ ...applied, servicer: next.servicer }).children[0]!.config;
      await createRoleReloader(['gateway'], { supervisor, config, toStart, log })(next);
    },
    awaited: () => supervisor.living.at(-1),
    async stop() {
      await supervisor.stop();
      supervisor.requireThreadsEnded();
    },
  };
}
