import { closeSync, openSync } from 'node:fs';
import { type HomeLayout, homeLayout } from '../../actors/home-layout.ts';
import type { NodeOptions, RunningNode } from '../../actors/nodes/pocket.ts';
import { explainFullDisk } from '../../actors/pocket/persistence/io/pruning/disk-reserve.ts';
import { loadConfig, parseConfigText, readConfigText, valueAt } from '../../config/load.ts';
import type { NodeConfig } from '../../config/schema.ts';
import { shellWord } from '../../runtime/formats/shell.ts';
import { protectSecret } from '../../runtime/io/files/secret-access.ts';
import { findDataDirectory } from '../../runtime/io/postgres/embedded/location.ts';
import { withoutPassword } from '../../runtime/logging/secrets.ts';
import { programName } from '../terminal/terminal.ts';
import { warnAboutEnvironment } from './environment-warnings.ts';
import type { NodeKind } from './node-process.ts';
import { type Endpoints, readPublishedUrl } from './run-files.ts';

/**
 * A Pocket Network node.
 * @param start from actors/nodes/pocket.ts. It is passed in because its libraries are slow to load.
 * @param overrides settings from the command line
 */
export function pocketNode(
  start: (options: NodeOptions) => Promise<RunningNode>,
  overrides: Partial<NodeConfig> = {},
): NodeKind<NodeConfig, RunningNode> {
  return {
    load: (layout) => withAddressFiles({ ...loadConfig(layout.home), ...overrides }, layout),
    start(options) {
      warnIfExposed(options);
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

function warnIfExposed({ home, config, log }: NodeOptions): void {
  const { url } = config.database;
  const file = homeLayout(home).config;
  if (withoutPassword(url) === url) return;
  // A password from the environment is not in the file.
  if (valueAt(parseConfigText(readConfigText(file), file).value, ['database', 'url']) !== url) return;
  const fd = openSync(file, 'r');
  try {
    if (protectSecret(fd, file) === null) return;
    log.warn({ file }, 'database.url contains a password and other users can read the file; run chmod 600 on it');
  } finally {
    closeSync(fd);
  }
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
