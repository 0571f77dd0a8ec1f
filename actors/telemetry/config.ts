import * as z from 'zod';
import type { HttpAddress } from '#runtime/io/http/listen.ts';

/** Section `telemetry` of the configuration. */
export const telemetryConfigSchema = z.strictObject({
  host: z
    .string()
    .min(1)
    .default('127.0.0.1')
    .describe('Address to listen on. Metrics reveal details of the machine, so keep it private.'),
  port: z
    .int()
    .min(0)
    .max(65_535)
    .default(9_000)
    .describe('TCP port of /metrics. 0 picks a free port. `potoroo init` sets 9100 if that port is free.'),
  address_file: z
    .string()
    .default('')
    .describe(
      'File to which the server writes its URL once it is listening. If empty, `potoroo start` uses run/metrics.url.',
    ),
  cache_ms: z
    .int()
    .min(0)
    .max(60_000)
    .default(1_000)
    .describe(
      'How long collected metrics are cached, so that additional scrapers add no load. `/metrics?fresh` collects them anew.',
    ),
  collect_timeout_ms: z
    .int()
    .min(10)
    .max(60_000)
    .default(2_000)
    .describe(
      'How long to wait for the metrics of each actor. An actor that does not respond is omitted and counted as missing.',
    ),
  trace_sample: z
    .number()
    .min(0)
    .max(1)
    .default(0)
    .describe(
      'Fraction of blocks and transactions to trace. 0 disables tracing. Nodes with the same value sample the same ones. A node keeps the latest 50,000 spans. SIGHUP reloads it, and `potoroo debug tracing` overrides it.',
    ),
  otlp_url: z
    .union([z.literal(''), z.url({ protocol: /^https?$/ })])
    .default('')
    .describe(
      'OTLP/HTTP collector to export traces to, such as `http://127.0.0.1:4318`. ' +
        'OTEL_EXPORTER_OTLP_HEADERS adds headers. If empty, traces are available only through `potoroo trace`.',
    ),
});

export type TelemetryConfig = z.infer<typeof telemetryConfigSchema>;

/** The actor's start parameters. Only a Byron node sets the additional ones. */
export interface TelemetryStart extends TelemetryConfig, Pick<HttpAddress, 'settings'> {
  /** The address of the EKG endpoint. */
  readonly ekg?: Omit<HttpAddress, 'section'>;
}
