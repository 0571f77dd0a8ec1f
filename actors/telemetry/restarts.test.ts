import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import { Counter } from 'prom-client';
import { defineActor } from '#runtime/actor/actor.ts';
import { sleep } from '#runtime/clock.ts';
import { defineProtocol } from '#runtime/messaging/protocol.ts';
import { mainProtocol } from '#runtime/supervision/main-protocol.ts';
import { type HostedActor, SingleThreadHost } from '#runtime/testing/single-thread.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { telemetryConfigSchema } from './config.ts';
import definition from './index.ts';

let directory = '';
let host: SingleThreadHost;
/** What the main thread keeps for telemetry. */
let kept: Uint8Array | null = null;
let work: Counter | undefined;
/** How long the worker takes to report its metrics. */
let busyMs = 0;

const main = defineActor({
  protocol: mainProtocol,
  uses: [],
  listens: [],
  start: () => ({
    tell: {},
    ask: {
      keep: ({ note }) => {
        kept = note.slice();
        return {};
      },
      status: () => ({ actors: [] }),
      actors: () => ({ actors: [] }),
      ready: () => ({ isReady: true }),
      kept: () => ({ note: kept }),
    },
    stop: () => undefined,
  }),
});
const worker = defineActor({
  protocol: defineProtocol('worker', {}),
  uses: [],
  listens: [],
  start({ metrics, clock }) {
    const collect = () => sleep(clock, busyMs);
    work = new Counter({ name: 'work_total', help: 'Work done.', registers: [metrics], collect });
    return { tell: {}, ask: {}, stop: () => undefined };
  },
});

beforeEach(async () => {
  directory = temporaryDirectory();
  kept = null;
  busyMs = 0;
  const config = telemetryConfigSchema.parse({ port: 0, cache_ms: 0, address_file: join(directory, 'url') });
  const actors = [main, worker, definition].map((one) => ({ definition: one, config })) as unknown as HostedActor[];
  host = new SingleThreadHost(actors, { seed: 1n });
  await host.start();
});
afterEach(() => host.stop());

/** Value of a series in what a scraper gets, while virtual time goes on. */
async function scrape(series: string): Promise<number> {
  const url = readFileSync(join(directory, 'url'), 'utf8').trim();
  let text: string | undefined;
  const answer = fetch(`${url}/metrics`, { headers: { connection: 'close' } }).then((response) => response.text());
  const got = answer.then((body) => {
    text = body;
  });
  while (text === undefined) await Promise.race([got, host.advance(1)]);
  const line = text.split('\n').find((one) => one.startsWith(`${series} `));
  assert.ok(line, `${series} in\n${text}`);
  return Number(line.split(' ').at(-1));
}

async function replace(...names: string[]): Promise<void> {
  for (const name of names) await host.kill(name);
  for (const name of names) await host.restart(name);
}

const WORK = 'work_total{actor="worker"}';
const SCRAPES = 'potoroo_telemetry_scrapes_total{actor="telemetry"}';

test('counters survive restarts of their actor, of telemetry, and of both between two scrapes', async () => {
  work?.inc(5);
  assert.equal(await scrape(WORK), 5);
  await replace('worker');
  assert.equal(await scrape(WORK), 5);
  work?.inc(2);
  assert.equal(await scrape(WORK), 7);
  await replace('telemetry');
  assert.equal(await scrape(WORK), 7);
  await replace('worker', 'telemetry');
  work?.inc();
  assert.equal(await scrape(WORK), 8);
  await replace('telemetry', 'worker');
  assert.equal(await scrape(WORK), 8);
  assert.equal(await scrape(SCRAPES), 7);
});

test('a scrape waits for a busy actor until collect_timeout_ms, and then omits only that actor', async () => {
  const { collect_timeout_ms } = telemetryConfigSchema.parse({});
  work?.inc(5);
  busyMs = collect_timeout_ms - 100;
  assert.equal(await scrape(WORK), 5);
  busyMs = collect_timeout_ms + 500;
  assert.equal(await scrape(SCRAPES), 2);
  assert.equal(await scrape('potoroo_actor_up{actor="worker"}'), 0);
  assert.equal(await scrape('potoroo_actor_up{actor="main"}'), 1);
});

test('an invalid checkpoint is ignored: counters start at 0, and scrapes continue', async () => {
  work?.inc(5);
  await replace('worker');
  kept = Buffer.from('garbage');
  await replace('telemetry');
  assert.equal(await scrape(WORK), 0);
  work?.inc(3);
  assert.equal(await scrape(WORK), 3);
  await replace('worker');
  assert.equal(await scrape(WORK), 3);
});

test('scrapes are served even if the main thread is unavailable', async () => {
  work?.inc(5);
  await host.kill('main');
  await replace('telemetry');
  assert.equal(await scrape(WORK), 5);
});
