/** Checks that clients of a gateway do not notice a bad servicer. See ../README.md. */
import assert from 'node:assert/strict';
import type { RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '#test/support/command.ts';
import { fetchJson, postJson } from '#test/support/http.ts';
import { type Fixture, startBackend } from '#test/support/relays/fixture.ts';
import { callEthereum } from '../clients.ts';
import { configureService, type Deployment, SERVICE, WAIT_MS } from './deployment.ts';

/** Each fault, and the state that the gateway gives its servicer. */
const STATES = { refusing: 'failing', behind: 'behind', slow: 'slow' } as const;
type Fault = keyof typeof STATES;

/** Calls count once the gateway has found the fault, and after this many at the latest. */
const GRACE_CALLS = 400;
const MEASURED_CALLS = 400;
/** The calls between two looks at the gateway's states. */
const ROUND_CALLS = 20;
const CALL_INTERVAL_MS = 25;
const SLOW_MS = 3_000;
const BLOCKS_BEHIND = 100;
const MAX_NOTICED = 0.01;

/** Stands between one servicer and the Ethereum node. */
function createFaultyBackend(backendUrl: string, current: () => Fault | null): RequestListener {
  return async (request, response) => {
    const body = JSON.parse(await text(request));
    const fault = current();
    if (fault === 'refusing') return void response.writeHead(429).end('quota exceeded');
    if (fault === 'slow') await sleep(SLOW_MS);
    const json = await (await postJson(backendUrl, body)).json();
    const calls = [body].flat();
    for (const [i, answer] of [json].flat().entries()) {
      if (fault === 'behind' && calls[i].method === 'eth_blockNumber')
        answer.result = `0x${(answer.result - BLOCKS_BEHIND).toString(16)}`;
    }
    response.setHeader('content-type', 'application/json').end(JSON.stringify(json));
  };
}

/** Sends calls at a steady rate. One notices a fault if it fails, returns an old height, or is as slow as the backend. */
async function sendCalls(url: string, count: number, minHeight = 0): Promise<Promise<boolean>[]> {
  const noticed: Promise<boolean>[] = [];
  for (; noticed.length < count; await sleep(CALL_INTERVAL_MS)) {
    const startMs = performance.now();
    const isGood = (height: string): boolean => Number(height) >= minHeight && performance.now() - startMs < SLOW_MS;
    noticed.push(
      callEthereum(url, 'eth_blockNumber').then(
        (height) => !isGood(height),
        () => true,
      ),
    );
  }
  return noticed;
}

/** The gateway's state of each servicer, in the deployment's order. */
async function readStates({ url, homes }: Deployment): Promise<(string | undefined)[]> {
  type Readiness = { services: Record<string, { servicers: Record<string, { state: string }> }> };
  const { services } = await fetchJson<Readiness>(new URL('/v1/ready', url).href);
  return homes.map(({ address }) => services[SERVICE]?.servicers[address]?.state);
}

async function measure(deployment: Deployment, fault: Fault, minHeight: number): Promise<void> {
  const early: Promise<boolean>[] = [];
  while (early.length < GRACE_CALLS && (await readStates(deployment))[0] !== STATES[fault]) {
    early.push(...(await sendCalls(deployment.url, ROUND_CALLS, minHeight)));
  }
  const later = await sendCalls(deployment.url, MEASURED_CALLS, minHeight);
  const count = async (calls: Promise<boolean>[]) => (await Promise.all(calls)).filter(Boolean).length;
  const noticed = await count(later);
  console.log(
    `${fault}: ${await count(early)} of the first ${early.length} calls noticed, then ${noticed} of ${later.length}`,
  );
  assert.ok(noticed < MAX_NOTICED * later.length, `too many calls noticed a servicer that is ${fault}`);
}

/** One servicer's backend in turn refuses, lags and is slow. Once the gateway reports that, few calls may notice. */
export async function checkQuality(fixture: Fixture, deployment: Deployment): Promise<void> {
  const { url, backendUrl } = deployment;
  let fault: Fault | null = null;
  let proxied = 0;
  const proxy = createFaultyBackend(backendUrl, () => {
    proxied++;
    return fault;
  });
  const proxyUrl = await startBackend(fixture, proxy);
  await callEthereum(backendUrl, 'anvil_mine', 2 * BLOCKS_BEHIND);
  configureService(deployment, 0, SERVICE, { url: proxyUrl });
  configureService(deployment, 'gateway', SERVICE, { sync_check: true, check_interval_ms: 2_000 });
  for (const next of Object.keys(STATES) as Fault[]) {
    // Each fault hits a servicer that has its full share of the traffic.
    const isHealthy = async (): Promise<boolean> => {
      await Promise.all(await sendCalls(url, ROUND_CALLS));
      return proxied > 0 && (await readStates(deployment)).every((state) => state === 'healthy');
    };
    await until('three healthy servicers', isHealthy, WAIT_MS);
    const minHeight = Number(await callEthereum(backendUrl, 'eth_blockNumber'));
    fault = next;
    await measure(deployment, next, minHeight);
    fault = null;
  }
  configureService(deployment, 0, SERVICE, { url: backendUrl });
  configureService(deployment, 'gateway', SERVICE, {});
}
