/** Checks long connections across sessions and killed servicers. See ../README.md. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { homeLayout } from '#config/home-layout.ts';
import { until } from '#test/support/command.ts';
import { fetchText } from '#test/support/http.ts';
import { type Fixture, startBackend } from '#test/support/relays/fixture.ts';
import { startClient } from '../clients.ts';
import { SESSION } from '../relay-chain.ts';
import { configureService, type Deployment, STREAM_SERVICE, WAIT_MS } from './deployment.ts';

/** The gateway's timeout for a request, and a servicer's by default. A stream must outlive both. */
const TIMEOUT_MS = 10_000;
const STREAM_BLOCKS = 2 * SESSION;
const EVENT_INTERVAL_MS = 500;
/** Long enough for blocks to be missed if the gateway waited for the servicer's return. */
const DOWNTIME_MS = 3_000;
/** The subscriptions can move to a servicer that has had its turn. */
const MAX_KILLS = 9;

const pause = () => sleep(EVENT_INTERVAL_MS);

/** The backend sends each event only when the client has the one before, so a relay that buffers them never ends. */
async function checkStream(fixture: Fixture, deployment: Deployment): Promise<void> {
  let stream: ServerResponse | undefined;
  const backendUrl = await startBackend(fixture, (request, response) => {
    if (request.url !== '/events') return void response.end();
    stream = response.writeHead(200, { 'content-type': 'text/event-stream' });
    stream.write('data: 0\n\n');
  });
  for (const index of deployment.homes.keys()) configureService(deployment, index, STREAM_SERVICE, { url: backendUrl });
  configureService(deployment, 'gateway', STREAM_SERVICE, { timeout_ms: TIMEOUT_MS, try_timeout_ms: TIMEOUT_MS });
  const { chain } = deployment;
  const url = deployment.url.replace(/\w+$/, STREAM_SERVICE);
  await until('the service of the stream', async () => (await fetch(url)).ok, WAIT_MS);

  const response = await fetch(`${url}/events`, { signal: AbortSignal.timeout(2 * WAIT_MS) });
  assert.equal(response.status, 200);
  let isOver = false;
  const sessions = chain.advanceTo((await chain.height()) + STREAM_BLOCKS, pause);
  const lifetime = Promise.all([sessions, sleep(TIMEOUT_MS + 4 * EVENT_INTERVAL_MS)]).finally(() => (isOver = true));
  // It is awaited when the stream has ended.
  lifetime.catch(() => undefined);
  let [sent, received] = ['data: 0\n\n', ''];
  let events = 1;
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    received += chunk;
    if (received !== sent) continue;
    await pause();
    if (isOver) stream!.end();
    else {
      const event = `data: ${events++}\n\n`;
      sent += event;
      stream!.write(event);
    }
  }
  assert.ok(stream!.writableEnded, 'the stream was cut off');
  await lifetime;
  assert.equal(received, sent);
  console.log(`stream: ${events} events, each before the next was sent`);
}

async function countMoves({ gatewayHome }: Deployment, cause: string): Promise<number> {
  const url = readFileSync(homeLayout(gatewayHome).partMetricsAddress('gateway'), 'utf8').trim();
  const text = await fetchText(`${url}/metrics`);
  return Number(new RegExp(`subscription_moves_total\\{[^}]*cause="${cause}"[^}]*\\} (\\d+)`).exec(text)?.[1] ?? 0);
}

/** viem and ethers must receive every head and log once and in order, without reconnecting. */
export async function checkSubscriptions(
  fixture: Fixture,
  deployment: Deployment,
  { sessions }: { readonly sessions: number },
): Promise<void> {
  const { chain, servicers, url, backendUrl } = deployment;
  const clients = startClient(fixture, [process.execPath, 'subscriptions.js', url.replace('http', 'ws'), backendUrl]);
  clients.child.stdout!.pipe(process.stdout);
  await Promise.all([
    Promise.race([once(clients.child.stdout!, 'data'), clients.exit]),
    // Three servicers share two seats, so that subscriptions must move at session changes.
    chain.changeParameter('servicers_per_session', '2'),
  ]);
  const last = (await chain.height()) + sessions * SESSION;
  await checkStream(fixture, deployment);
  const movesBefore = await countMoves(deployment, 'failure');
  // Which servicer has the subscriptions is not known, so each is killed in turn.
  for (let kills = 0; kills < servicers.length || (await countMoves(deployment, 'failure')) === movesBefore; kills++) {
    assert.ok(kills < MAX_KILLS, 'no kill hit a subscription');
    const servicer = servicers[kills % servicers.length]!;
    await servicer.end('SIGKILL');
    await sleep(DOWNTIME_MS);
    await servicer.start();
  }
  await chain.advanceTo(last, pause);
  clients.child.stdin!.end();
  assert.equal(await clients.exit, 0);
  const [session, failure] = [await countMoves(deployment, 'session'), await countMoves(deployment, 'failure')];
  console.log(`the subscriptions moved ${session} times at a session change, and ${failure} times after a kill`);
}
