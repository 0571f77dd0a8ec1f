import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { ForgeStart } from '#actors/byron/forge/config.ts';
import type { LegacyConfig } from '#actors/byron/legacy/config.ts';
import { type NetworkConfig, type NetworkStart, networkConfigSchema } from '#actors/byron/network/config.ts';
import type { TraceName } from '#actors/byron/traces.ts';
import { type TelemetryStart, telemetryConfigSchema } from '#actors/telemetry/config.ts';
import { CodedError } from '#runtime/errors.ts';
import { readByronConfigFile } from './byron/file.ts';
import { type Logging, readLogging } from './byron/logging.ts';
import type { ByronConfigFile } from './byron/schema.ts';
import type { HomeLayout } from './home-layout.ts';
import type { NodeConfig } from './schema.ts';

const PROMETHEUS = { host: '127.0.0.1', port: 12_798 };

/** cardano-node's command-line flags. They override the file, and their paths are relative to the working directory. */
export interface ByronOverrides {
  readonly config?: string;
  readonly topology?: string;
  readonly genesisFile?: string;
  readonly databasePath?: string;
  readonly socketPath?: string;
  readonly hostAddr?: string;
  readonly port?: number;
  readonly signingKey?: string;
  readonly delegationCertificate?: string;
}

/** The start parameters of a Byron node's actors. All paths are absolute. */
export interface ByronConfig {
  readonly genesis_file: string;
  /** Undefined accepts any genesis file. */
  readonly genesis_hash: string | undefined;
  /** Whether addresses carry the network magic. If undefined, they do except on mainnet. */
  readonly requiresMagic: boolean | undefined;
  readonly database: string;
  readonly signatureShare: number;
  readonly log: NodeConfig['log'];
  readonly traces: readonly TraceName[];
  readonly supervision: NodeConfig['supervision'];
  readonly network: NetworkConfig;
  readonly listener: NonNullable<NetworkStart['listener']>;
  readonly nodeId: number | undefined;
  readonly telemetry: TelemetryStart;
  /** Undefined if the node does not forge. */
  readonly forge: Omit<ForgeStart, 'genesis'> | undefined;
  /** Set only for a proxy. */
  readonly legacy?: LegacyConfig;
  /** The keys of the file that have no effect. */
  readonly ignoredKeys: readonly string[];
}

/** Resolves a path from a flag, or else from the file, or else the default. An empty path stays empty. */
type PathResolver = (flag: string | undefined, setting: string | undefined, standard: string) => string;

/** @throws HOME_MISSING, CONFIG_UNREADABLE, CONFIG_INVALID */
export function loadByronConfig(layout: HomeLayout, flags: ByronOverrides = {}): ByronConfig {
  const name = flags.config === undefined ? findConfigFile(layout) : resolve(flags.config);
  const { settings: file, ignored } = readByronConfigFile(name);
  const path: PathResolver = (flag, setting, standard) => {
    if (flag !== undefined) return flag && resolve(flag);
    return setting === undefined ? resolve(layout.home, standard) : setting && resolve(dirname(name), setting);
  };
  /** A file that the node only reads may also lie beside the configuration file. */
  const input: PathResolver = (flag, setting, standard) =>
    path(flag, setting ?? (existsSync(join(layout.home, standard)) ? undefined : standard), standard);

  const homeDatabase = resolve(layout.home, 'db');
  // Earlier releases ignored DatabasePath, so a home of theirs has its chain in db whatever the key says.
  const keepsHomeDatabase =
    flags.config === undefined &&
    path(undefined, file.DatabasePath, 'db') !== homeDatabase &&
    existsSync(join(homeDatabase, 'protocolMagicId'));
  const databasePath = keepsHomeDatabase ? undefined : file.DatabasePath;

  const { network, forge } = file;
  const logging = readLogging(file);
  const isForging = (forge ?? flags.signingKey ?? flags.delegationCertificate) !== undefined;
  return {
    genesis_file: input(flags.genesisFile, file.ByronGenesisFile ?? file.GenesisFile, 'genesis.json'),
    // Beside ByronGenesisFile, the older keys describe the Shelley genesis.
    genesis_hash: file.ByronGenesisHash ?? (file.ByronGenesisFile === undefined ? file.GenesisHash : undefined),
    requiresMagic: file.RequiresNetworkMagic,
    database: path(flags.databasePath, file.database ?? databasePath, 'db'),
    signatureShare: Math.min(1, file.PBftSignatureThreshold),
    log: { ...file.log, file: path(undefined, file.log.file, ''), level: logging.level },
    traces: logging.traces,
    supervision: file.supervision,
    network: networkConfigSchema.parse({
      ...network,
      host: flags.hostAddr ?? network.host,
      port: flags.port ?? network.port,
      socket: path(flags.socketPath, network.socket ?? file.SocketPath, 'node.socket'),
      topology_file: input(flags.topology, network.topology_file, 'topology.json'),
      peer_sharing: network.peer_sharing ?? file.PeerSharing,
      max_connections: network.max_connections ?? file.AcceptedConnectionsLimit?.hardLimit,
      known_peers: network.known_peers ?? file.TargetNumberOfKnownPeers,
      established_peers: network.established_peers ?? file.TargetNumberOfEstablishedPeers,
      active_peers: network.active_peers ?? file.TargetNumberOfActivePeers,
    }),
    listener: {
      address_file: join(layout.run, 'network.url'),
      settings: {
        host: flags.hostAddr === undefined ? 'network.host' : '--host-addr',
        port: flags.port === undefined ? 'network.port' : '--port',
      },
    },
    nodeId: file.NodeId,
    telemetry: telemetryOf(file, logging, layout),
    forge: isForging
      ? {
          key_file: input(flags.signingKey, forge?.key_file, 'keys/delegate.json'),
          certificate_file: input(flags.delegationCertificate, forge?.certificate_file, 'keys/certificate.json'),
          record_file: path(undefined, forge?.record_file, 'forge/record'),
          version: [
            file['LastKnownBlockVersion-Major'],
            file['LastKnownBlockVersion-Minor'],
            file['LastKnownBlockVersion-Alt'],
          ],
          application: { name: file.ApplicationName, version: file.ApplicationVersion },
          endEpoch: file.TestShelleyHardForkAtEpoch,
        }
      : undefined,
    ignoredKeys: keepsHomeDatabase ? [...ignored, 'DatabasePath'] : ignored,
  };
}

/** @throws HOME_MISSING */
function findConfigFile({ home, config }: HomeLayout): string {
  // This throws for a home that cannot be read, so that it is not reported as missing.
  const found = [config, join(home, 'config.yaml')].find((name) => statSync(name, { throwIfNoEntry: false }));
  if (found !== undefined) return found;
  const message = `${home} has no config.json: create a home with \`potoroo byron init\`, or name a file with --config`;
  throw new CodedError('HOME_MISSING', message, { home });
}

function telemetryOf(
  { hasPrometheus, hasEKG }: ByronConfigFile,
  { prometheus }: Logging,
  { run, metricsAddress }: HomeLayout,
): TelemetryStart {
  const named = (key: string) => ({ host: key, port: key });
  const isBackend = hasPrometheus === undefined && prometheus !== undefined;
  return {
    ...telemetryConfigSchema.parse({ ...(hasPrometheus ?? prometheus ?? PROMETHEUS), address_file: metricsAddress }),
    settings: named(isBackend ? 'the PrometheusSimple backend in TraceOptions, or set hasPrometheus' : 'hasPrometheus'),
    ...(hasEKG && { ekg: { ...hasEKG, address_file: join(run, 'ekg.url'), settings: named('hasEKG') } }),
  };
}
