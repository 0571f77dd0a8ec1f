import { createServer } from 'node:http';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { Logger } from 'pino';
import manifest from '../package.json' with { type: 'json' };
import { toErrorRecord } from '../runtime/errors.ts';
import { listenHttp } from '../runtime/io/http/listen.ts';
import { refuseDebugSignal } from '../runtime/io/process/debugger.ts';
import { createLog, type LogLevel, logTo } from '../runtime/logging/logging.ts';
import { printable } from '../runtime/logging/printable.ts';
import { Controller } from './controller.ts';
import { Cluster } from './io/cluster.ts';

interface Flags {
  namespace?: string;
  healthHost: string;
  healthPort: number;
  logLevel: LogLevel;
  json: boolean;
}

/** Only probes connect. */
const MAX_HEALTH_CONNECTIONS = 32;

async function run({ namespace, healthHost: host, healthPort: port, logLevel, json }: Flags): Promise<void> {
  refuseDebugSignal();
  const log = json ? createLog('operator', { level: logLevel }) : textLog(logLevel);
  const cluster = new Cluster(namespace);
  const controller = new Controller(cluster, log);
  const server = createServer(({ url }, response) => {
    const isUp = new Map([
      ['/healthz', controller.isLive],
      ['/readyz', controller.isReady],
    ]).get(url ?? '');
    response.writeHead(isUp === undefined ? 404 : isUp ? 200 : 503).end();
  });
  server.maxConnections = MAX_HEALTH_CONNECTIONS;
  const settings = { host: '--health-host', port: '--health-port' };
  const url = await listenHttp(server, { host, port, settings, section: '', address_file: '' });
  // The operator can stop between any two requests, so there is nothing to finish.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(0));
  log.info(`Operator ${manifest.version} manages the namespace ${cluster.namespace}. Health checks are at ${url}`);
  await controller.run();
}

function textLog(level: LogLevel): Logger {
  return logTo('operator', level, {
    write(line) {
      const { time, level, network, code, msg, stack } = JSON.parse(line);
      const text = [network, code, msg].filter((part) => part !== undefined).join(': ');
      console.error(`${time} ${level.toUpperCase().padEnd(5)} ${printable(text)}`);
      if (stack !== undefined) console.error(String(stack).split('\n').map(printable).join('\n'));
    },
  });
}

function parsePort(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError('Give a port from 0 to 65535.');
}

function parseNamespace(text: string): string {
  if (/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(text)) return text;
  throw new InvalidArgumentError('Use at most 63 lower-case letters, digits and hyphens.');
}

try {
  await new Command('potoroo-operator')
    .description('Create, scale and upgrade the PotorooNetwork resources of one Kubernetes namespace')
    .version(manifest.version)
    .option('--namespace <name>', 'namespace to manage (default: that of the current context)', parseNamespace)
    .option('--health-host <address>', 'address of /healthz and /readyz', '127.0.0.1')
    .option('--health-port <port>', 'their port; 0 picks a free one', parsePort, 8_081)
    .addOption(
      new Option('--log-level <level>', 'minimum severity to log')
        .choices(['debug', 'info', 'warn', 'error'])
        .default('info'),
    )
    .option('--json', 'log one JSON object per line', false)
    .addHelpText(
      'after',
      `
The cluster is that of $KUBECONFIG or ~/.kube/config, or else the one that the pod runs in. The operator must be able to
reach the IP addresses of pods. See docs/operate/kubernetes.md.

Example:
  $ potoroo-operator --namespace potoroo --log-level debug
`,
    )
    .action(run)
    .parseAsync();
} catch (error) {
  const { code, message } = toErrorRecord(error);
  console.error(printable(`error ${code}: ${message}`));
  process.exit(1);
}
