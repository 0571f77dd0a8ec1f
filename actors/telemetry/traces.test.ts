import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import type { Peer } from '#runtime/actor/actor.ts';
import { systemClock } from '#runtime/clock.ts';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { testContext } from '#runtime/testing/context.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import type { Recorded, Span } from '#runtime/tracing/span.ts';
import { telemetryConfigSchema } from './config.ts';
import telemetry from './index.ts';
import { createOtlpExporter } from './io/traces/otlp.ts';
import { Traces } from './io/traces/traces.ts';
import { traceMetrics } from './metrics.ts';

const TRACE = 'ab'.repeat(16);
const SPAN: Span = {
  trace: TRACE,
  id: '1111111111111111',
  parent: '2222222222222222',
  actor: 'utility',
  name: 'proposed',
  start_us: 1_700_000_000_000_500,
  end_us: 1_700_000_000_002_500,
  error: 'OOPS',
  about: { height: 7, in: `${'cd'.repeat(16)}-3333333333333333` },
};

test('spans are exported in OpenTelemetry format, and a failing collector loses only those spans', async (t) => {
  const bodies: string[] = [];
  const server = createServer(async (request, response) => {
    bodies.push(`${request.url} ${await text(request)}`);
    // The exporter does not retry after a 400.
    response.writeHead(bodies.length === 1 ? 200 : 400).end('{}');
    server.emit('answered');
  });
  const port = await listenOnFreePort(server);
  const metrics = traceMetrics(new Registry());
  let recorded: Recorded = { spans: [SPAN], dropped: 0 };
  const traces = new Traces({
    clock: systemClock,
    log: pino({ level: 'silent' }),
    metrics,
    tracer: { isOn: () => true, note: () => undefined, collect: async () => recorded },
    exporter: createOtlpExporter(`http://127.0.0.1:${port}/`, 'me'),
  });
  t.after(() => {
    traces.stop();
    server.close();
  });
  await once(server, 'answered');
  const [path, json] = [bodies[0]!.split(' ', 1)[0], JSON.parse(bodies[0]!.slice(bodies[0]!.indexOf(' ')))];
  assert.equal(path, '/v1/traces');
  const { resource, scopeSpans } = json.resourceSpans[0];
  assert.ok(resource.attributes.some(({ key }: { key: string }) => key === 'service.name'));
  const [span] = scopeSpans[0].spans;
  assert.deepEqual(
    [span.traceId, span.spanId, span.parentSpanId, span.name, span.startTimeUnixNano, span.endTimeUnixNano],
    [TRACE, SPAN.id, SPAN.parent, 'utility proposed', '1700000000000500000', '1700000000002500000'],
  );
  assert.deepEqual([span.links[0].spanId, span.status.message], ['3333333333333333', 'OOPS']);
  assert.deepEqual(traces.spansOf(TRACE)[0], SPAN);
  recorded = { spans: [SPAN], dropped: 3 };
  await once(server, 'answered');
  while ((await metrics.lost.get()).values.length < 2) await new Promise(setImmediate);
  const lost = (await metrics.lost.get()).values.map(({ labels, value }) => [labels.reason, value]);
  assert.deepEqual(lost, [
    ['thread_full', 3],
    ['collector', 1],
  ]);
});

test('the actor sends its spans to the collector at otlp_url', async (t) => {
  const collector = createServer();
  t.after(() => closeHttp(collector));
  const otlp_url = `http://127.0.0.1:${await listenOnFreePort(collector)}/otlp`;
  const arrival = once(collector, 'request');
  const spans = [SPAN];
  const actor = await telemetry.start({
    ...testContext('telemetry', telemetryConfigSchema.parse({ port: 0, otlp_url })),
    peer: () => ({ ask: async () => ({ note: null }) }) as unknown as Peer<never>,
    tracer: { isOn: () => true, note: () => undefined, collect: async () => ({ spans: spans.splice(0), dropped: 0 }) },
  });
  t.after(() => actor.stop());
  await actor.ready?.();
  const [request, response] = await arrival;
  assert.equal(request.url, '/otlp/v1/traces');
  assert.ok((await text(request)).includes(TRACE));
  await once(response.end('{}'), 'finish');
});
