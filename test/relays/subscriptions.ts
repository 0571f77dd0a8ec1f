/** `npm run test:e2e -- subscriptions -- [--sessions 10]`: long connections across sessions. See README.md. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { until } from '../support/command.ts';
import { startBackend } from '../support/relays/fixture.ts';
import { runScenario } from '../support/scenario.ts';
import { installJavaScriptClients, startClient } from './clients.ts';
import { createDeployment, SERVICE, SESSION, SESSION_MS, waitForFirstSession } from './deployment.ts';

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

installJavaScriptClients();
await runScenario('subscriptions', async (fixture) => {
  const deployment = await createDeployment(fixture, {
    servicers: 3,
    params: { servicers_per_session: '2' },
    services: { [STREAM_SERVICE]: { url: await startBackend(fixture, sendEvents) } },
  });
  const { network, servicers, url, backendUrl, gatewayHome } = deployment;
  await waitForFirstSession(deployment);
  const clients = startClient(fixture, [process.execPath, 'subscriptions.js', url.replace('http', 'ws'), backendUrl]);
  clients.child.stdout!.pipe(process.stdout);
  await Promise.race([once(clients.child.stdout!, 'data'), clients.exit]);
  const last = (await network.height(1)) + Number(flags.sessions) * SESSION;
  await readStream(`${url.replace(SERVICE, STREAM_SERVICE)}/events`);
  // Which servicer has the subscriptions is not known, so each is killed in turn.
  for (const servicer of servicers) {
    await servicer.end('SIGKILL');
    await sleep(DOWNTIME_MS);
    await servicer.start();
  }
  await until(`height ${last}`, async () => (await network.height(1)) >= last, Number(flags.sessions) * SESSION_MS);
  clients.child.stdin!.end();
  assert.equal(await clients.exit, 0);
  const [session, failure] = [await countMoves(gatewayHome, 'session'), await countMoves(gatewayHome, 'failure')];
  console.log(`the subscriptions moved ${session} times at a session change, and ${failure} times after a kill`);
  assert.ok(failure > 0, 'no kill hit a subscription');
});
