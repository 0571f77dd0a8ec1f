import { type Link, SpanKind, SpanStatusCode, TraceFlags } from '@opentelemetry/api';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { resourceFromAttributes } from '@opentelemetry/resources';
import type { ReadableSpan } from '@opentelemetry/sdk-trace';
import { createAgent } from '#runtime/io/http/proxy/tunnel.ts';
import type { Span } from '#runtime/tracing/span.ts';
import type { Exporter } from './traces.ts';

const TIMEOUT_MS = 5_000;
const SCOPE = { name: 'potoroo' };

/** Sends spans to an OpenTelemetry collector. Loaded only if one is configured. @param url without /v1/traces */
export function createOtlpExporter(url: string, instance: string): Exporter {
  const exporter = new OTLPTraceExporter({
    url: `${url.replace(/\/+$/, '')}/v1/traces`,
    timeoutMillis: TIMEOUT_MS,
    httpAgentOptions: () => createAgent(new URL(url), { keepAlive: true }),
  });
  const resource = resourceFromAttributes({ 'service.name': 'potoroo', 'service.instance.id': instance });
  return (spans) =>
    new Promise((resolve, reject) => {
      const readable = spans.map((span) => ({ ...readableSpan(span), resource }));
      exporter.export(readable, ({ error }) => (error === undefined ? resolve() : reject(error)));
    });
}

function readableSpan(span: Span): Omit<ReadableSpan, 'resource'> {
  const { trace: traceId, id: spanId, parent, actor, name, start_us, end_us, error, about } = span;
  const context = (traceId: string, spanId: string) => ({ traceId, spanId, traceFlags: TraceFlags.SAMPLED });
  return {
    name: `${actor} ${name}`,
    kind: SpanKind.INTERNAL,
    spanContext: () => context(traceId, spanId),
    ...(parent !== '' && { parentSpanContext: context(traceId, parent) }),
    startTime: highResolution(start_us),
    endTime: highResolution(end_us),
    duration: highResolution(Math.max(0, end_us - start_us)),
    ended: true,
    status: error === '' ? { code: SpanStatusCode.UNSET } : { code: SpanStatusCode.ERROR, message: error },
    attributes: { 'potoroo.actor': actor, ...prefixed(about) },
    links: linksOf(span).map((link) => ({ context: context(link.trace, link.id) }) satisfies Link),
    events: [],
    instrumentationScope: SCOPE,
    droppedAttributesCount: 0,
    droppedEventsCount: 0,
    droppedLinksCount: 0,
  };
}

/** A transaction's span links to the block that contains it. */
function linksOf({ about }: Span): { trace: string; id: string }[] {
  const [trace = '', id = ''] = String(about.in ?? '').split('-');
  return id === '' ? [] : [{ trace, id }];
}

function prefixed(about: Span['about']): Record<string, string | number> {
  return Object.fromEntries(Object.entries(about).map(([name, value]) => [`potoroo.${name}`, value]));
}

function highResolution(timeUs: number): [seconds: number, nanoseconds: number] {
  const seconds = Math.floor(timeUs / 1e6);
  return [seconds, Math.round((timeUs - seconds * 1e6) * 1e3)];
}
