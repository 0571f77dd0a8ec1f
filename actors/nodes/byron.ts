import type { ByronConfig } from '../../config/byron.ts';
import { CodedError } from '../../runtime/errors.ts';
import type { ActorStatus, Fault, GroupSpec } from '../../runtime/supervision/child-spec.ts';
import { toHex } from '../../wasm/bytes.ts';
import { shareKernels } from '../../wasm/kernel.ts';
import type { ForgeStart } from '../byron/forge/config.ts';
import { readGenesisFile } from '../byron/genesis-file.ts';
import type { NetworkStart } from '../byron/network/config.ts';
import type { StorageStart } from '../byron/storage/config.ts';
import type { TelemetryConfig } from '../telemetry/config.ts';
import { backoffGroup, childSpec, restartIntensity } from './child-specs.ts';
import { createSupervisor, type ProcessContext } from './supervisor.ts';

export interface ByronNodeOptions extends ProcessContext {
  readonly config: ByronConfig;
  /** Settles when shutdown is requested, which aborts a start that is still waiting. */
  readonly stopping: Promise<void>;
}

/** A running Byron node. */
export interface ByronNode {
  /** Settles with the reason when the node fails permanently. */
  readonly failed: Promise<CodedError>;
  /** In start order. */
  status(): ActorStatus[];
  /** Kills one actor, which the supervisor then restarts. @throws ACTOR_UNKNOWN, ACTOR_DOWN */
  kill(actor: string, by?: Fault): Promise<void>;
  /** Restarts one actor and resolves when it is ready. @throws ACTOR_UNKNOWN */
  restart(actor: string): Promise<void>;
  /** Reopens the log with this configuration's level and reloads the topology file. */
  reload(config: ByronConfig): Promise<void>;
  stop(): Promise<void>;
}

/** Starts a Byron node. @throws the coded error of the part that failed to start, or SUPERVISOR_STOPPED */
export async function startByronNode(options: ByronNodeOptions): Promise<ByronNode> {
  const { config, stopping } = options;
  shareKernels();
  const supervisor = createSupervisor(groups(config, readGenesisText(config)), config, options);
  let isStarting = true;
  void stopping.then(() => (isStarting ? supervisor.stop() : undefined));
  try {
    await supervisor.start();
  } finally {
    isStarting = false;
  }
  return {
    failed: supervisor.failed,
    status: () => supervisor.status(),
    kill: (actor, by) => supervisor.kill(actor, by),
    restart: (actor) => supervisor.restart(actor),
    async reload({ log }) {
      await supervisor.renewLog(log.level);
      await supervisor.restart('network');
    },
    stop: () => supervisor.stop(),
  };
}

/** @throws BYRON_GENESIS */
function readGenesisText({ genesis_file: name, genesis_hash: expected }: ByronConfig): string {
  const { text, genesis } = readGenesisFile(name);
  const hash = toHex(genesis.hash);
  if (expected === undefined || hash === expected) return text;
  const message = `${name} has hash ${hash}, but ByronGenesisHash in config.json is ${expected}. One of them belongs to another network.`;
  throw new CodedError('BYRON_GENESIS', message, { file: name, hash, expected });
}

/** In start order. A telemetry failure does not stop the node. */
function groups(config: ByronConfig, genesis: string): GroupSpec[] {
  const { supervision, database, signatureShare, network, forge, telemetry } = config;
  const chain = [
    childSpec(supervision, 'byron/storage', { database, genesis, signatureShare } satisfies StorageStart),
    childSpec(supervision, 'byron/network', { network, genesis } satisfies NetworkStart),
    ...(forge === undefined ? [] : [childSpec(supervision, 'byron/forge', { ...forge, genesis } satisfies ForgeStart)]),
  ];
  const metrics = [childSpec(supervision, 'telemetry', telemetry satisfies TelemetryConfig)];
  return [
    { name: 'chain', children: chain, intensity: restartIntensity(supervision), exceeded: { action: 'escalate' } },
    backoffGroup(config, 'observation', metrics),
  ];
}
