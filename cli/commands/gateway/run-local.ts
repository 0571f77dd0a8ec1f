import { existsSync, rmSync } from 'node:fs';
import { isatty } from 'node:tty';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import type { NodeConfig } from '#config/schema.ts';
import { type LocalnetLayout, localnetLayout } from '#local-network/files.ts';
import { watchLogSize } from '#local-network/log-file.ts';
import { parseServices } from '#local-network/setup/backend-urls.ts';
import { type RunningLocalGateway, startLocalGateway } from '#nodes/local-gateway.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { acquireLock } from '#runtime/io/files/file-lock.ts';
import { version } from '#runtime/io/process/version.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { warnAboutEnvironment } from '../../process/environment-warnings.ts';
import { type NodeKind, runNodeProcess } from '../../process/node-process.ts';
import { readPublishedUrl } from '../../process/run-files.ts';
import { displayPath, print, usageError } from '../../terminal/terminal.ts';
import { listOutdatedEntries, parseAllowedMethods, writeAllowedMethods } from './allowed-methods.ts';
import { checkChains } from './check-chains.ts';
import { logFileOf, prepareDirectory, SERVICE, writeStatusFile } from './local-directory.ts';
import { formatIntroduction } from './local-introduction.ts';
import { formatUnusedFiles } from './unused-files.ts';

export interface LocalFlags {
  readonly dir: string;
  readonly port?: number;
  readonly allowMethods?: string;
}

/** Runs the gateway in this process until it is stopped. @throws USAGE, GATEWAY_CHAINS_DIFFER, HOME_IN_USE, and as prepareDirectory */
export async function runLocalGateway(
  urls: readonly string[],
  { dir, port, allowMethods }: LocalFlags,
): Promise<never> {
  const layout = localnetLayout(dir);
  const home = homeLayout(layout.home(1));
  const allowed = allowMethods === undefined ? undefined : parseAllowedMethods(allowMethods);
  const backends = urls.length === 0 ? undefined : parseServices({ [SERVICE]: urls })[SERVICE];
  if (backends === undefined && !(existsSync(home.config) && SERVICE in loadConfig(home.home).servicer.services)) {
    throw usageError('The first start needs at least one URL, such as http://127.0.0.1:8545.');
  }
  const isOneChain = await checkChains(home.home, SERVICE, backends);
  process.once('exit', acquireLock(layout.lock, `the gateway in ${layout.directory}`));
  const outdated = allowed === undefined && backends ? listOutdatedEntries(home.home, SERVICE, backends) : [];
  await prepareDirectory(layout, { backends, port, note: print });
  if (allowed !== undefined || outdated.length > 0) writeAllowedMethods(home.home, SERVICE, allowed ?? []);
  if (outdated.length > 0) {
    const option = `--allow-methods ${shellWord(outdated.join())}`;
    print(`service ${SERVICE}: a URL is new, so restricted methods are refused again. To allow them, add ${option}`);
  }
  print([`potoroo: starting a gateway in ${displayPath(layout.directory)}`, ...formatUnusedFiles(layout)]);
  // The gateway stores the chain again, so a start can move all URLs to another.
  if (isOneChain) rmSync(home.urlChain, { force: true });
  watchLogSize(logFileOf(home.home));
  stopWithTerminal();
  return runNodeProcess({ home: home.home, version: version() }, localGateway(layout));
}

/** SIGHUP reloads the configuration. If it comes from a terminal that was closed, nobody could press Ctrl-C any more. */
function stopWithTerminal(): void {
  const { fd } = process.stdout;
  if (isatty(fd)) process.on('SIGHUP', () => isatty(fd) || process.kill(process.pid, 'SIGTERM'));
}

function localGateway(layout: LocalnetLayout): NodeKind<NodeConfig, RunningLocalGateway> {
  return {
    load({ home, metricsAddress }) {
      const config = loadConfig(home);
      const { log, telemetry } = config;
      return {
        ...config,
        log: { ...log, file: log.file || logFileOf(home) },
        telemetry: { ...telemetry, address_file: telemetry.address_file || metricsAddress },
      };
    },
    start(options) {
      warnAboutEnvironment(options.log);
      return startLocalGateway(options);
    },
    endpoints(_home, { telemetry }) {
      const metrics = readPublishedUrl(telemetry.address_file);
      writeStatusFile(layout, metrics, true);
      process.once('exit', () => attempt(() => writeStatusFile(layout, metrics, false)));
      return { file: { rpc_url: null, metrics_url: metrics }, line: '', text: [] };
    },
    introduce: async (home, config) => print(await formatIntroduction(home, config)),
  };
}
