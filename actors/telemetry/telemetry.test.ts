import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { Behaviour, Observation, Peer } from '#runtime/actor/actor.ts';
import { hostMetrics } from '#runtime/actor/vitals/host-metrics.ts';
import type { CodedError } from '#runtime/errors.ts';
import type { MainProtocol } from '#runtime/supervision/main-protocol.ts';
import { testContext } from '#runtime/testing/context.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { type TelemetryConfig, telemetryConfigSchema } from './config.ts';
import { formatExposition } from './core/exposition.ts';
import definition from './index.ts';
import type { TelemetryProtocol } from './protocol.ts';

let running: Behaviour<TelemetryProtocol> | undefined;
afterEach(async () => {
  await running?.stop();
  running = undefined;
});

interface Started {
  readonly url: string;
  readonly own: Registry;
}

/** A main thread that keeps nothing: these tests cover one incarnation. */
const FORGETFUL_MAIN: Peer<MainProtocol> = {
  tell: () => false,
  async ask(type, body) {
    if (type === 'ready' && 'service' in body && body.service === 'down') throw new Error('the actor is restarting');
    return { note: null, isReady: 'service' in body && body.service !== '0021' } as never;
  },
  ready: true,
};

/** Starts the actor on a free port; `observe` stands for the runtime. */
async function start(
  observe: (own: Observation) => Promise<Observation[]>,
  config: Partial<TelemetryConfig> = {},
): Promise<Started> {
  const addressFile = join(temporaryDirectory(), 'telemetry.url');
  const defaults = telemetryConfigSchema.parse({ port: 0, cache_ms: 0, collect_timeout_ms: 100 });
  const context = testContext('telemetry', { ...defaults, address_file: addressFile, ...config });
  const own = context.metrics;
  running = await definition.start({
    ...context,
    peer: () => FORGETFUL_MAIN as Peer<never>,
    observe: async () => observe({ actor: 'telemetry', incarnation: 1, metrics: await own.getMetricsAsJSON() }),
  });
  await running.ready?.();
  return { url: readFileSync(addressFile, 'utf8').trim(), own };
}

const scrape = async (url: string): Promise<string> => (await fetch(`${url}/metrics`)).text();

async function observation(actor: string, fill: (registry: Registry) => void): Promise<Observation> {
  const registry = new Registry();
  fill(registry);
  return { actor, incarnation: 1, metrics: await registry.getMetricsAsJSON() };
}

function height(value: number) {
  return (registry: Registry) =>
    new Gauge({ name: 'potoroo_height', help: 'Height.', registers: [registry] }).set(value);
}

test('metrics from all threads are merged into one response, with each name described once', async () => {
  const both = [await observation('consensus', height(7)), await observation('persistence', height(6))];
  const { text, conflicts } = formatExposition(both);
  assert.equal(conflicts, 0);
  assert.equal(
    text,
    '# HELP potoroo_height Height.\n# TYPE potoroo_height gauge\n' +
      'potoroo_height{actor="consensus"} 7\npotoroo_height{actor="persistence"} 6\n',
  );
});

test('lanes have their released label values', async () => {
  const { text } = formatExposition([await observation('rpc', (registry) => hostMetrics(registry, () => 0))]);
  assert.deepEqual(text.match(/(?<=lane=")\w+/g), ['control', 'consensus', 'sync', 'bulk']);
});

test('histograms, special values, quotes and existing actor labels follow the Prometheus text format', async () => {
  const odd = await observation('a', (registry) => {
    const registers = [registry];
    new Histogram({ name: 'h', help: 'H', buckets: [1], registers }).observe(0.5);
    new Gauge({ name: 'g', help: 'two\nlines', labelNames: ['x'], registers }).set(
      { x: 'q"\\\n' },
      Number.POSITIVE_INFINITY,
    );
    new Counter({ name: 'r', help: 'R', labelNames: ['actor'], registers }).inc({ actor: 'rpc' });
  });
  const { text } = formatExposition([odd]);
  assert.match(text, /^h_bucket\{actor="a",le="1"\} 1$/m);
  assert.match(text, /^h_bucket\{actor="a",le="\+Inf"\} 1$/m);
  assert.match(text, /^h_sum\{actor="a"\} 0\.5$/m);
  assert.match(text, /^# HELP g two\\nlines$/m);
  assert.ok(text.includes('g{actor="a",x="q\\"\\\\\\n"} +Inf'));
  assert.match(text, /^r\{actor="rpc"\} 1$/m);
});

test('a metric name with two types is omitted and counted', async () => {
  const counter = await observation('b', (registry) =>
    new Counter({ name: 'potoroo_height', help: 'Height.', registers: [registry] }).inc(),
  );
  const { text, conflicts } = formatExposition([await observation('a', height(1)), counter]);
  assert.equal(conflicts, 1);
  assert.doesNotMatch(text, /actor="b"/);
});

test('the readiness probe asks the main thread, and the liveness probe asks nobody', async () => {
  const { url } = await start(() => new Promise(() => undefined));
  const queries = ['', '?ready', '?ready=0001', '?ready=0021', '?ready=down'];
  const statuses = await Promise.all(queries.map(async (query) => (await fetch(`${url}/health${query}`)).status));
  assert.deepEqual(statuses, [200, 200, 200, 503, 503]);
});

test('a scrape includes actor, process and collection metrics', async () => {
  const { url } = await start(async (own) => [own, await observation('consensus', height(3))]);
  await scrape(url);
  const response = await fetch(`${url}/metrics`);
  assert.equal(response.headers.get('content-type'), 'text/plain; version=0.0.4; charset=utf-8');
  const text = await response.text();
  assert.match(text, /^potoroo_height\{actor="consensus"\} 3$/m);
  assert.match(text, /^process_resident_memory_bytes\{actor="node"\} \d{7,}$/m);
  assert.match(text, /^process_cpu_user_seconds_total\{actor="node"\} [\d.]+$/m);
  assert.match(text, /^process_cpu_children_seconds_total\{actor="node"\} [\d.]+$/m);
  assert.match(text, /^potoroo_actor_up\{actor="consensus"\} 1$/m);
  assert.match(text, /^potoroo_telemetry_scrapes_total\{actor="telemetry"\} 2$/m);
});

test('an unresponsive actor is counted, and the others stay visible', async () => {
  let here = [await observation('consensus', height(3)), await observation('rpc', height(3))];
  const { url, own } = await start(async () => here);
  await fetch(`${url}/metrics`);
  here = here.slice(0, 1);
  const text = await scrape(url);
  assert.match(text, /actor="consensus"/);
  assert.doesNotMatch(text, /actor="rpc"/);
  const counted = await own.metrics();
  assert.match(counted, /potoroo_telemetry_missing_total\{actor="rpc"\} 1/);
  assert.match(counted, /potoroo_actor_up\{actor="rpc"\} 0/);
});

test('process metrics are still exported when an observation hangs or fails', async () => {
  let observe: () => Promise<Observation[]> = () => new Promise(() => {});
  const { url } = await start(() => observe());
  const late = await fetch(`${url}/metrics`);
  assert.equal(late.status, 200);
  assert.match(await late.text(), /process_resident_memory_bytes/);
  observe = () => Promise.reject(new Error('down'));
  assert.match(await scrape(url), /process_resident_memory_bytes/);
});

test('scrapes within the cache period share one collection', async () => {
  let collections = 0;
  const { url } = await start(
    async () => {
      collections++;
      return [];
    },
    { cache_ms: 60_000 },
  );
  await Promise.all(Array.from({ length: 20 }, () => scrape(url)));
  assert.equal(collections, 1);
});

test('a fresh scrape takes neither the cache nor a collection in progress, and renews the cache', async () => {
  let [value, collections] = [1, 0];
  let whileCollecting = async (): Promise<void> => undefined;
  const { url, own } = await start(
    async () => {
      collections++;
      const seen = await observation('consensus', height(value));
      await whileCollecting();
      return [seen];
    },
    { cache_ms: 60_000, collect_timeout_ms: 60_000 },
  );
  const read = async (query = '') =>
    /^potoroo_height\S* (\d+)/m.exec(await (await fetch(`${url}/metrics${query}`)).text())![1];
  const countScrapes = async () =>
    (await own.getSingleMetric('potoroo_telemetry_scrapes_total')!.get()).values[0]!.value;
  let later: Promise<unknown>[] = [];
  whileCollecting = async () => {
    whileCollecting = async () => undefined;
    value = 2;
    later = [read('?fresh'), read('?fresh')];
    while ((await countScrapes()) < 3) await setImmediate();
  };
  assert.equal(await read(), '1');
  assert.deepEqual([await Promise.all(later), collections], [['2', '2'], 2]);
  value = 3;
  assert.deepEqual([await read(), await read('?fresh'), await read()], ['2', '3', '3']);
});

test('/health responds, and other paths and methods get a coded error', async () => {
  const { url } = await start(async () => []);
  assert.deepEqual(await fetch(`${url}/health`).then((response) => response.json()), { live: true });
  const unknown = await fetch(`${url}/x`);
  assert.deepEqual([unknown.status, ((await unknown.json()) as { code: string }).code], [404, 'ROUTE_NOT_FOUND']);
  const posted = await fetch(`${url}/metrics`, { method: 'POST', body: 'x' });
  assert.deepEqual([posted.status, ((await posted.json()) as { code: string }).code], [405, 'METHOD_NOT_ALLOWED']);
});

test('rejected clients that never close their connections do not lock out a scraper', async (t) => {
  const { url } = await start(async () => []);
  for (let i = 0; i < 40; i++) {
    const socket = connect({ host: '127.0.0.1', port: Number(new URL(url).port), allowHalfOpen: true });
    t.after(() => socket.destroy());
    socket.resume().write('not HTTP\r\n\r\n');
    await new Promise((resolve) => socket.once('end', resolve).once('error', resolve));
  }
  assert.equal((await fetch(`${url}/health`)).status, 200);
});

test('the error for a busy port names the port and the configuration key', async () => {
  const other = createServer();
  const port = await listenOnFreePort(other);
  await assert.rejects(
    start(async () => [], { port }),
    (error: CodedError) => error.code === 'PORT_BUSY' && error.message.includes('telemetry.port'),
  );
  await new Promise((resolve) => other.close(resolve));
});
