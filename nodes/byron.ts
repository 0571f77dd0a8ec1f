import type { ForgeStart } from '#actors/byron/forge/config.ts';
import { readGenesisFile } from '#actors/byron/genesis-file.ts';
import type { LegacyStart } from '#actors/byron/legacy/config.ts';
import type { NetworkStart } from '#actors/byron/network/config.ts';
import { readTopologyFile } from '#actors/byron/network/io/topology-file.ts';
import type { StorageStart } from '#actors/byron/storage/config.ts';
import type { TelemetryStart } from '#actors/telemetry/config.ts';
import type { ByronConfig } from '#config/byron.ts';
import type { CodedError } from '#runtime/errors.ts';
import type { GroupSpec } from '#runtime/supervision/child-spec.ts';
import type { AdminTarget } from './admin.ts';
import { backoffGroup, childSpec, restartIntensity } from './child-specs.ts';
import { prepareMachine } from './machine.ts';
import { createSupervisor, type ProcessContext, startUnlessStopped } from './supervisor.ts';

/** Without a ledger snapshot, as with copied chunks, storage validates the whole chain before it is ready. */
const REPLAY_TIMEOUT_MS = 6 * 3_600_000;

export interface ByronNodeOptions extends ProcessContext {
  readonly config: ByronConfig;
  /** Settles when shutdown is requested, which aborts a start that is still waiting. */
  readonly stopping: Promise<void>;
}

/** A running Byron node. */
export interface ByronNode extends AdminTarget {
  /** Settles with the reason when the node fails permanently. */
  readonly failed: Promise<CodedError>;
  /** Reopens the log with this configuration's level and reloads the topology file. */
  reload(config: ByronConfig): Promise<void>;
  stop(): Promise<void>;
  /** The actor that `stop` is waiting for. */
  awaited(): string | undefined;
}

/** Starts a Byron node. @throws the coded error of the part that failed to start, or SUPERVISOR_STOPPED */
export async function startByronNode(options: ByronNodeOptions): Promise<ByronNode> {
  const { config, stopping, log } = options;
  if (config.ignoredKeys.length > 0) log.info({ keys: config.ignoredKeys }, 'these configuration keys have no effect');
  // Fail before the database is opened, which can take minutes.
  readTopologyFile(config);
  prepareMachine(log);
  const { text } = readGenesisFile(config.genesis_file, config.requiresMagic, config.genesis_hash);
  const supervisor = createSupervisor(groups(config, text), config, options);
  await startUnlessStopped(supervisor, stopping);
  return {
    failed: supervisor.failed,
    status: () => supervisor.status(),
    kill: (actor, by) => supervisor.kill(actor, by),
    restart: (actor) => supervisor.restart(actor),
    profile: (actor, durationMs) => supervisor.profile(actor, durationMs),
    async reload({ log }) {
      await supervisor.renewLog(log.level);
      // An invalid file would keep the network actor from starting again.
      readTopologyFile(config);
      await supervisor.restart('network');
    },
    awaited: () => supervisor.living.at(-1),
    stop: () => supervisor.stop().then(() => supervisor.requireThreadsEnded()),
  };
}

/** In start order. A failure of telemetry or of a proxy's legacy side does not stop the node. */
function groups(config: ByronConfig, genesis: string): GroupSpec[] {
  const { supervision, database, signatureShare, requiresMagic, traces, network, listener, nodeId, forge, telemetry } =
    config;
  const storage: StorageStart = { database, genesis, signatureShare, requiresMagic, traces };
  const chain = [
    { ...childSpec(supervision, 'byron/storage', storage), startTimeoutMs: REPLAY_TIMEOUT_MS },
    childSpec(supervision, 'byron/network', { network, genesis, listener, nodeId, traces } satisfies NetworkStart),
    ...(forge === undefined ? [] : [childSpec(supervision, 'byron/forge', { ...forge, genesis } satisfies ForgeStart)]),
  ];
  const legacy =
    config.legacy && childSpec(supervision, 'byron/legacy', { ...config.legacy, genesis } satisfies LegacyStart);
  const metrics = [childSpec(supervision, 'telemetry', telemetry satisfies TelemetryStart)];
  return [
    { name: 'chain', children: chain, intensity: restartIntensity(supervision), exceeded: { action: 'escalate' } },
    ...(legacy === undefined ? [] : [backoffGroup(config, 'proxy', [legacy])]),
    backoffGroup(config, 'observation', metrics),
  ];
}
