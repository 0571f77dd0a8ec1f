import { fstatSync } from 'node:fs';
import { explainFullDisk } from '#actors/pocket/persistence/io/pruning/disk-reserve.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { loadConfig, parseConfigText, readConfigText, valueAt } from '#config/load.ts';
import type { NodeConfig } from '#config/schema.ts';
import type { NodeOptions, RunningNode } from '#nodes/pocket.ts';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';
import { protectSecret, restrictToOwner } from '#runtime/io/files/secret-access.ts';
import { findDataDirectory } from '#runtime/io/postgres/embedded/location.ts';
import { withoutPassword } from '#runtime/logging/secrets.ts';
import { programName } from '../terminal/terminal.ts';
import { warnAboutEnvironment } from './environment-warnings.ts';
import type { NodeKind } from './node-process.ts';
import { type Endpoints, readPublishedUrl } from './run-files.ts';

/**
 * A Pocket Network node.
 * @param start from nodes/pocket.ts. It is passed in because its libraries are slow to load.
 * @param overrides settings from the command line
 */
export function pocketNode(
  start: (options: NodeOptions) => Promise<RunningNode>,
  overrides: Partial<NodeConfig> = {},
): NodeKind<NodeConfig, RunningNode> {
  return {
    load: (layout) => withAddressFiles({ ...loadConfig(layout.home), ...overrides }, layout),
    start(options) {
      protectConfig(options);
      warnAboutEnvironment(options.log);
      return start(options);
    },
    endpoints: endpointsOf,
    explain: (error, { home }) => explainFullDisk(error, findDataDirectory(home)),
  };
}

function withAddressFiles(config: NodeConfig, layout: HomeLayout): NodeConfig {
  const { rpc, telemetry } = config;
  return {
    ...config,
    rpc: { ...rpc, address_file: rpc.address_file || layout.rpcAddress },
    telemetry: { ...telemetry, address_file: telemetry.address_file || layout.metricsAddress },
  };
}

/** Closes a config.json with a database password to other users. @throws KEY_FILE_PERMISSIONS if that fails */
function protectConfig({ home, config, log }: NodeOptions): void {
  const keys = (['url', 'read_url'] as const).filter(
    (key) => withoutPassword(config.database[key]) !== config.database[key],
  );
  if (keys.length === 0) return;
  const file = homeLayout(home).config;
  const { value } = parseConfigText(readConfigText(file), file);
  // A password from the environment is not in the file.
  if (keys.every((key) => valueAt(value, ['database', key]) !== config.database[key])) return;
  using opened = openForReading(file);
  if (protectSecret(opened.fd, file) === null) return;
  if (fstatSync(opened.fd).uid === process.geteuid?.()) restrictToOwner(opened.fd);
  const exposed = protectSecret(opened.fd, file);
  if (exposed !== null) throw new CodedError('KEY_FILE_PERMISSIONS', `${exposed.message} It has a database password.`);
  log.warn({ file }, 'other users could read the database password in this file; it is now private');
}

function endpointsOf(
  { home, rpcAddress, metricsAddress }: HomeLayout,
  config: NodeConfig,
  node: RunningNode,
): Endpoints {
  const rpc = readPublishedUrl(rpcAddress);
  const metrics = readPublishedUrl(metricsAddress);
  const psql = psqlUrl(node.databaseUrl, config.database.schema);
  const command = `psql ${/[!"$\\`]/.test(psql) ? shellWord(psql) : `"${psql}"`}`;
  return {
    file: { rpc_url: rpc, metrics_url: metrics, psql_url: psql },
    line: `rpc ${rpc ?? 'off'}, metrics ${metrics ?? 'off'}, ${command}`,
    text: [
      `HTTP API  ${rpc ?? 'off'}`,
      `metrics   ${metrics === null ? 'off' : `${metrics}/metrics`}`,
      `database  ${command}`,
      `state     ${programName()} status --home ${shellWord(home)}`,
    ],
  };
}

/** A URL with which psql finds the node's tables without a schema prefix. */
function psqlUrl(databaseUrl: string, schema: string): string {
  // A schema named after the user is already on the search path.
  if (URL.canParse(databaseUrl) && new URL(databaseUrl).username === schema) return databaseUrl;
  const separator = databaseUrl.includes('?') ? '&' : '?';
  return `${databaseUrl}${separator}options=-csearch_path%3D${schema}`;
}
