import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import type { RunningProcess } from '#test/support/running-command.ts';
import type { Processes, Server } from '../relays/servers.ts';
import { SEQUENTIAL } from '../relays/workloads.ts';

const NGINX = '/usr/sbin/nginx';
const POLL_MS = 10;

export interface Proxy extends Server {
  /** From the start of its command to the first result. */
  readonly firstAnswerMs: number;
  end(): Promise<unknown>;
}

/** Runs `gateway local` of a checkout with its defaults, so with failover and block tracking. */
export async function startGateway(
  processes: Processes,
  checkout: string,
  urls: string[],
  directory: string,
): Promise<Proxy> {
  const [port] = await chooseAdditionalPorts([], 1);
  const command = [
    join(checkout, 'bin', 'potoroo'),
    'gateway',
    'local',
    ...urls,
    '--dir',
    directory,
    '--port',
    `${port}`,
  ];
  return awaitAnswer(port!, () => processes.run(process.execPath, ...command));
}

/** One worker with persistent connections, failover and no access log. Undefined if nginx is not installed. */
export async function startNginx(processes: Processes, urls: string[]): Promise<Proxy | undefined> {
  if (!existsSync(NGINX)) return undefined;
  const [directory, [port]] = [temporaryDirectory(), await chooseAdditionalPorts([], 1)];
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`);
  writeFileSync(
    join(directory, 'conf'),
    `daemon off; pid pid; error_log stderr; events { worker_connections 4096; }
    http {
      access_log off; keepalive_requests 1000000000; ${paths.join(' ')}
      upstream nodes {
        ${urls.map((url) => `server ${new URL(url).host};`).join(' ')} keepalive 64; keepalive_requests 1000000000;
      }
      server {
        listen 127.0.0.1:${port};
        location / {
          proxy_pass http://nodes; proxy_http_version 1.1; proxy_set_header Connection "";
          proxy_buffers 8 64k; proxy_next_upstream error timeout non_idempotent;
        }
      }
    }`,
  );
  return awaitAnswer(port!, () => processes.run(NGINX, '-p', directory, '-c', 'conf'));
}

async function awaitAnswer(port: number, start: () => RunningProcess): Promise<Proxy> {
  const [url, begunMs, child] = [`http://127.0.0.1:${port}`, performance.now(), start()];
  const isAnswered = () =>
    SEQUENTIAL.prepare(url, 1)
      .run()
      .then(Boolean, () => false);
  for (; !(await isAnswered()); await sleep(POLL_MS)) child.assertRunning();
  return { url, pid: child.pid, firstAnswerMs: Math.round(performance.now() - begunMs), end: () => child.end() };
}
