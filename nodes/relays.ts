import type { FishermanStart } from '#actors/pocket/fisherman/config.ts';
import { FISHERMAN_ERRORS } from '#actors/pocket/fisherman/errors.ts';
import type { GatewayStart } from '#actors/pocket/gateway/config.ts';
import { gatewayProtocol } from '#actors/pocket/gateway/protocol.ts';
import type { MinerStart } from '#actors/pocket/miner/config.ts';
import type { ServicerStart } from '#actors/pocket/servicer/config.ts';
import { servicerProtocol } from '#actors/pocket/servicer/protocol.ts';
import type { TelemetryConfig } from '#actors/telemetry/config.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import type { NodeConfig } from '#config/schema.ts';
import { CodedError } from '#runtime/errors.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';
import type { ChildSpec, GroupSpec } from '#runtime/supervision/child-spec.ts';
import type { Supervisor } from '#runtime/supervision/supervisor.ts';
import { backoffGroup, childSpec } from './child-specs.ts';
import { prepareMachine } from './machine.ts';
import { requireMemory, withMemoryNeeds } from './memory-needs.ts';
import { withReadinessOf } from './readiness.ts';
import { createRoleReloader } from './relay-reload.ts';
import { createSupervisor, type ProcessContext } from './supervisor.ts';

/**
 * With a small young generation, relays in progress survive garbage collections and are copied one by one. With a
 * thousand relays in progress, this size saves a tenth of a servicer's CPU time. It saves a gateway 6 % with 32.
 */
const YOUNG_HEAP_MB = 96;

/** A relay role. Its actors run inside a node or in a separate process. */
export type RelayRole = 'servicer' | 'gateway' | 'fisherman';

export interface RelayRoleOptions extends ProcessContext {
  readonly config: NodeConfig;
}

/** The supervision groups of the relay roles that are enabled in a node. */
export function relayGroups(config: NodeConfig, home: string): GroupSpec[] {
  return enabledRoles(config).map((role) => groupOf(role, true, config, homeLayout(home)));
}

/** The longest time for which a node's relay roles delay its shutdown. */
export function relayStopMs(config: NodeConfig, home: string): number {
  return relayGroups(config, home)
    .flatMap(({ children }) => children)
    .reduce((sum, { shutdownMs }) => sum + shutdownMs, 0);
}

/** Returns a function that applies a new configuration to the relay roles of a node. */
export function relayReloader(supervisor: Supervisor, options: RelayRoleOptions): (next: NodeConfig) => Promise<void> {
  return reloaderOf(enabledRoles(options.config), true, supervisor, options);
}

/** In start order. They stop in reverse, because each is a client of the one before it. */
export function enabledRoles(config: NodeConfig): RelayRole[] {
  return (['servicer', 'gateway', 'fisherman'] as const).filter((role) => config[role].enabled);
}

function reloaderOf(
  roles: readonly RelayRole[],
  isBesideNode: boolean,
  supervisor: Supervisor,
  { config, home, log }: RelayRoleOptions,
) {
  const toStart = (role: RelayRole, next: NodeConfig): unknown =>
    groupOf(role, isBesideNode, next, homeLayout(home)).children.find(({ name }) => name === role)?.config;
  return createRoleReloader(roles, { supervisor, config, toStart, log });
}

function withDrainTime(spec: ChildSpec, { drain_timeout_ms }: { readonly drain_timeout_ms: number }): ChildSpec {
  return { ...spec, shutdownMs: spec.shutdownMs + drain_timeout_ms };
}

function withLargeYoungHeap(spec: ChildSpec): ChildSpec {
  return { ...spec, limits: { ...spec.limits, youngHeapMb: YOUNG_HEAP_MB } };
}

/** The supervision group of a role. */
export function groupOf(role: RelayRole, isBesideNode: boolean, config: NodeConfig, layout: HomeLayout): GroupSpec {
  const { supervision, servicer, gateway } = config;
  const nodeAccess = { isBesideNode, nodeAddressFile: config.rpc.address_file || layout.rpcAddress };
  if (role === 'fisherman') {
    const { fishermanKeys: keys, reports } = layout;
    const start: FishermanStart = { fisherman: config.fisherman, ...nodeAccess, keys, reports };
    return backoffGroup(config, role, [childSpec(supervision, 'pocket/fisherman', start)]);
  }
  if (role === 'gateway') {
    const start: GatewayStart = {
      gateway,
      ...nodeAccess,
      keys: layout.gatewayKeys,
      usage: layout.usage,
      addressFile: layout.gatewayAddress,
      localServicersFile: layout.localServicers,
      chainFile: layout.urlChain,
      backends: servicer.services,
    };
    const spec = withDrainTime(childSpec(supervision, 'pocket/gateway', start), gateway);
    return backoffGroup(config, role, [isBesideNode ? spec : withLargeYoungHeap(spec)]);
  }
  const { node_url, password_file, claim_below_fee, valkey_url } = servicer;
  const common = { ...nodeAccess, keys: layout.servicerKeys };
  const miner: MinerStart = { node_url, password_file, claim_below_fee, valkey_url, ...common, logs: layout.relays };
  const servicerStart: ServicerStart = {
    servicer,
    ...common,
    addressFile: layout.relaysAddress,
    outputAddresses: config.output_addresses,
  };
  const servicerSpec = withDrainTime(childSpec(supervision, 'pocket/servicer', servicerStart), servicer);
  return backoffGroup(config, role, [childSpec(supervision, 'pocket/miner', miner), withLargeYoungHeap(servicerSpec)]);
}

/** A relay role that runs as this process. */
export interface RunningRelayRole {
  /** Resolves with the reason if the process cannot continue. */
  readonly failed: Promise<CodedError>;
  /** Applies the settings that can change at run time, and reopens the log file. */
  reload(config: NodeConfig): Promise<void>;
  /** Finishes the requests in progress first. */
  stop(): Promise<void>;
}

/** Starts a relay role without a node. @throws the coded error of the actor that failed to start */
export async function startRelayRole(role: RelayRole, options: RelayRoleOptions): Promise<RunningRelayRole> {
  const { config, home } = options;
  const layout = homeLayout(home);
  // Two fishermen would overwrite each other's samples, and be fined for reports that they cannot prove.
  if (role === 'fisherman' && config.fisherman.enabled) {
    throw new CodedError('FISHERMAN_ENABLED', FISHERMAN_ERRORS.FISHERMAN_ENABLED);
  }
  prepareMachine(options.log);
  requireMemory([role], config, thisMachine());
  const metrics: TelemetryConfig = {
    ...config.telemetry,
    port: config[role].metrics_port,
    address_file: layout.partMetricsAddress(role),
  };
  const observation = backoffGroup(config, 'observation', [childSpec(config.supervision, 'telemetry', metrics)]);
  const served = { servicer: servicerProtocol, gateway: gatewayProtocol, fisherman: undefined }[role];
  const groups = withMemoryNeeds([groupOf(role, false, config, layout), observation], config);
  const supervisor = createSupervisor(groups, config, options, served && withReadinessOf(served));
  await supervisor.start();
  const reloadRole = reloaderOf([role], false, supervisor, options);
  return {
    failed: supervisor.failed,
    async reload(next) {
      await supervisor.renewLog(next.log.level);
      await reloadRole(next);
    },
    stop: () => supervisor.stop(),
  };
}
