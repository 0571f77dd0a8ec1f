import type { Server } from 'node:http';
import { hostname } from 'node:os';
import { type Behaviour, type Context, defineActor } from '#runtime/actor/actor.ts';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { mainProtocol } from '#runtime/supervision/main-protocol.ts';
import type { TelemetryStart } from './config.ts';
import { CheckpointStore } from './io/checkpoint-store.ts';
import { createCollector } from './io/collector.ts';
import { createMetricsServer, listen, serveEkg } from './io/server.ts';
import type { Traces } from './io/traces/traces.ts';
import { telemetryMetrics, traceMetrics } from './metrics.ts';
import { type TelemetryProtocol, telemetryProtocol } from './protocol.ts';

/** Loads the saved totals before it listens, so that a scraper never sees a counter reset. */
function start(context: Context<TelemetryProtocol, TelemetryStart>): Behaviour<TelemetryProtocol> {
  const { clock, config, log } = context;
  const metrics = telemetryMetrics(context.metrics);
  const main = context.peer(mainProtocol);
  const memory = new CheckpointStore(main, log);
  const isReady = async (service: string) => (await main.ask('ready', { service })).isReady;
  let server: Server | undefined;
  let ekg: Server | undefined;
  let traces: Traces | undefined;
  return {
    tell: {},
    ask: {},
    async ready() {
      const totals = await memory.load();
      const keep = () => memory.save(totals);
      const collect = createCollector({ clock, config, metrics, totals, keep, observe: context.observe });
      traces = await openTraces(context);
      server = createMetricsServer({ collect, isReady, traces, log });
      await listen(server, config, log);
      if (config.ekg) ekg = await serveEkg(config.ekg, { collect, clock, log });
    },
    async stop() {
      traces?.stop();
      if (server) await closeHttp(server);
      if (ekg) await closeHttp(ekg);
    },
  };
}

/** Loads the tracing code only in a process that can trace. */
async function openTraces({
  clock,
  config,
  log,
  metrics,
  tracer,
}: Context<TelemetryProtocol, TelemetryStart>): Promise<Traces | undefined> {
  if (tracer === undefined) return undefined;
  const { Traces } = await import('./io/traces/traces.ts');
  const { otlp_url } = config;
  const exporter =
    otlp_url === ''
      ? null
      : (await import('./io/traces/otlp.ts')).createOtlpExporter(otlp_url, `${hostname()}-${process.pid}`);
  return new Traces({ clock, log, tracer, metrics: traceMetrics(metrics), exporter });
}

export default defineActor<TelemetryProtocol, TelemetryStart>({
  protocol: telemetryProtocol,
  uses: [mainProtocol],
  listens: [],
  observes: true,
  start,
});
