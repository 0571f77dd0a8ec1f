/** Checks that clients of a gateway do not notice a bad servicer, and their filters lose no event. See README.md. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { callOf, post } from '../../actors/pocket/gateway/testing/three-servicers.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { until } from '../support/command.ts';
import { type Fixture, startBackend } from '../support/relays/fixture.ts';
import { runScenario } from '../support/scenario.ts';
import { installJavaScriptClients, startClient } from './clients.ts';
import { createDeployment, type Deployment, SERVICE } from './deployment.ts';

const FAULTS = ['refusing', 'behind', 'slow'] as const;
type Fault = (typeof FAULTS)[number] | 'none';

/** Each fault lasts for the grace time and then the measured time. */
const GRACE_MS = 10_000;
const MEASURED_MS = 15_000;
const CALL_INTERVAL_MS = 25;
const SLOW_MS = 3_000;
const BLOCKS_BEHIND = 100;
const MAX_NOTICED = 0.01;
const JSON_TYPE = { 'content-type': 'application/json' };
/** A contract that emits an empty log whenever it is called. */
const EMITTER = { address: `0x${'e'.repeat(40)}`, code: '0x60006000a0' };

/** Stands between one servicer and the Ethereum node. */
function createFaultyBackend(backendUrl: string, current: () => Fault): RequestListener {
  return async (request, response) => {
    const body = await text(request);
    const fault = current();
    if (fault === 'refusing') return void response.writeHead(429).end('quota exceeded');
    if (fault === 'slow') await sleep(SLOW_MS);
    const { json } = await post(backendUrl, null, { body, headers: JSON_TYPE });
    const calls = [JSON.parse(body)].flat();
    for (const [i, answer] of [json].flat().entries()) {
      if (fault === 'behind' && calls[i].method === 'eth_blockNumber')
        answer.result = `0x${(answer.result - BLOCKS_BEHIND).toString(16)}`;
    }
    response.writeHead(200, JSON_TYPE).end(JSON.stringify(json));
  };
}

async function call(url: string, method: string, ...params: unknown[]) {
  return (await post(url, callOf(method, params), { headers: JSON_TYPE })).json.result;
}

function editConfig(home: string, section: 'gateway' | 'servicer', service: object): void {
  const file = homeLayout(home).config;
  const config = JSON.parse(readFileSync(file, 'utf8'));
  config[section].services = { [SERVICE]: service };
  writeFileSync(file, JSON.stringify(config));
}

/** A call notices a fault if it fails, returns an old height, or takes as long as the slow backend. */
async function measure(
  url: string,
  minHeight: number,
  durationMs: number,
): Promise<{ calls: number; noticed: number }> {
  const results: Promise<boolean>[] = [];
  for (const endMs = performance.now() + durationMs; performance.now() < endMs; await sleep(CALL_INTERVAL_MS)) {
    const startMs = performance.now();
    const isGood = (height: string): boolean => Number(height) >= minHeight && performance.now() - startMs < SLOW_MS;
    results.push(call(url, 'eth_blockNumber').then(isGood, () => false));
  }
  return { calls: results.length, noticed: (await Promise.all(results)).filter((isGood) => !isGood).length };
}

async function waitUntilHealthy({ url }: Deployment): Promise<void> {
  const isHealthy = async (): Promise<boolean> => {
    await measure(url, 0, 1_000);
    const report = await (await fetch(new URL('/v1/ready', url))).text();
    return report.match(/"healthy"/g)?.length === 3;
  };
  await until('three healthy servicers', isHealthy, 120_000);
}

async function checkFaults(deployment: Deployment, setFault: (fault: Fault) => void): Promise<void> {
  const { url, backendUrl } = deployment;
  for (const fault of FAULTS) {
    // Each fault hits a servicer that has its full share of the traffic.
    await waitUntilHealthy(deployment);
    const minHeight = Number(await call(backendUrl, 'eth_blockNumber'));
    setFault(fault);
    const [first, rest] = await Promise.all([
      measure(url, minHeight, GRACE_MS),
      sleep(GRACE_MS).then(() => measure(url, minHeight, MEASURED_MS)),
    ]);
    setFault('none');
    console.log(
      `${fault}: ${first.noticed} of ${first.calls} calls noticed in the first 10 s, and ${rest.noticed} of ${rest.calls} afterwards`,
    );
    assert.ok(rest.noticed < MAX_NOTICED * rest.calls);
  }
}

async function checkFilters(fixture: Fixture, { url, backendUrl, servicers }: Deployment): Promise<void> {
  await call(backendUrl, 'anvil_setCode', EMITTER.address, EMITTER.code);
  const [from] = await call(backendUrl, 'eth_accounts');
  const watcher = startClient(fixture, [process.execPath, 'filters.js', url, EMITTER.address], 'pipe');
  await watcher.waitForOutput(/watching/);
  await sleep(3_000);
  const sent: string[] = [];
  for (; sent.length < 50; await sleep(500)) {
    if (sent.length === 20) await servicers[1]!.end('SIGKILL');
    sent.push(await call(backendUrl, 'eth_sendTransaction', { from, to: EMITTER.address }));
  }
  await sleep(5_000);
  watcher.child.stdin!.end();
  await watcher.exit;
  assert.deepEqual(JSON.parse(watcher.stdout), { viem: sent, ethers: sent, errors: [] });
  console.log(`filters: viem and ethers each saw ${sent.length} of ${sent.length} events, once and in order`);
}

installJavaScriptClients();
await runScenario('quality', async (fixture) => {
  const deployment = await createDeployment(fixture, { servicers: 3 });
  let fault: Fault = 'none';
  const url = await startBackend(
    fixture,
    createFaultyBackend(deployment.backendUrl, () => fault),
  );
  await call(deployment.backendUrl, 'anvil_mine', 2 * BLOCKS_BEHIND);
  editConfig(deployment.homes[0]!.home, 'servicer', { url });
  deployment.servicers[0]!.reload();
  editConfig(deployment.gatewayHome, 'gateway', { sync_check: true });
  deployment.gateway.reload();
  await checkFaults(deployment, (next) => {
    fault = next;
  });
  await checkFilters(fixture, deployment);
});
