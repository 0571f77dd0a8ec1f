/** `npm run test:e2e -- subscriptions -- [--sessions 10]`: long connections across sessions. See README.md. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { closeHttp, listenHttp } from '../../runtime/http/listen.ts';
import { until } from '../support/command.ts';
import {
  CLIENTS,
  createDeployment,
  type Deployment,
  installJavaScriptClients,
  SERVICE,
  SESSION,
  SESSION_MS,
  waitForFirstSession,
} from './deployment.ts';

const STREAM_SERVICE = '0022';
const STREAM_EVENTS = 60;
const EVENT_INTERVAL_MS = 1_000;
/** Long enough for blocks to be missed if the gateway waited for the servicer's return. */
const DOWNTIME_MS = 3_000;

const { values: flags } = parseArgs({ options: { sessions: { type: 'string', default: '10' } } });

/** Each event carries the time at which it was sent. */
const sendEvents: RequestListener = async (request, response) => {
  if (request.url !== '/events') return void response.end();
  response.writeHead(200, { 'content-type': 'text/event-stream' });
  for (let i = 0; i < STREAM_EVENTS; i++) {
    response.write(`data: ${Date.now()}\n\n`);
    await sleep(EVENT_INTERVAL_MS);
  }
  response.end();
};

async function readStream(url: string): Promise<void> {
  const response = await fetch(url);
  const delaysMs: number[] = [];
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    for (const [, sentMs] of chunk.matchAll(/data: (\d+)/g)) delaysMs.push(Date.now() - Number(sentMs));
  }
  console.log(`stream: ${delaysMs.length} events, the slowest after ${Math.max(...delaysMs)} ms`);
  assert.equal(delaysMs.length, STREAM_EVENTS);
  assert.ok(Math.max(...delaysMs) < EVENT_INTERVAL_MS, 'an event waited for the next one');
}

async function countMoves(gatewayHome: string, cause: string): Promise<number> {
  const url = readFileSync(homeLayout(gatewayHome).partMetricsAddress('gateway'), 'utf8').trim();
  const text = await (await fetch(`${url}/metrics`)).text();
  return Number(new RegExp(`subscription_moves_total\\{[^}]*cause="${cause}"[^}]*\\} (\\d+)`).exec(text)?.[1] ?? 0);
}

async function run(deployment: Deployment): Promise<void> {
  const { network, servicers, url, backendUrl, gatewayHome } = deployment;
  await waitForFirstSession(deployment);
  const clients = spawn(process.execPath, ['subscriptions.js', url.replace('http', 'ws'), backendUrl], {
    cwd: CLIENTS,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  try {
    const exited = once(clients, 'exit');
    clients.stdout.pipe(process.stdout);
    await Promise.race([once(clients.stdout, 'data'), exited]);
    const last = (await network.height(1)) + Number(flags.sessions) * SESSION;
    await readStream(`${url.replace(SERVICE, STREAM_SERVICE)}/events`);
    // Which servicer has the subscriptions is not known, so each is killed in turn.
    for (const servicer of servicers) {
      await servicer.end('SIGKILL');
      await sleep(DOWNTIME_MS);
      await servicer.start();
    }
    await until(`height ${last}`, async () => (await network.height(1)) >= last, Number(flags.sessions) * SESSION_MS);
    clients.stdin.end();
    assert.deepEqual(await exited, [0, null]);
    const [session, failure] = [await countMoves(gatewayHome, 'session'), await countMoves(gatewayHome, 'failure')];
    console.log(`the subscriptions moved ${session} times at a session change, and ${failure} times after a kill`);
    assert.ok(failure > 0, 'no kill hit a subscription');
  } finally {
    clients.kill();
  }
}

installJavaScriptClients();
const directory = mkdtempSync(join(tmpdir(), 'potoroo-subscriptions-'));
console.log(`homes and logs: ${directory}`);
const streamServer = createServer(sendEvents);
const streamUrl = await listenHttp(streamServer, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
const deployment = await createDeployment(directory, 1, {
  servicers: 3,
  params: { servicers_per_session: '2' },
  services: { [STREAM_SERVICE]: { url: streamUrl } },
});
try {
  await run(deployment);
} finally {
  await deployment.end();
  await closeHttp(streamServer);
}
rmSync(directory, { recursive: true, force: true });
