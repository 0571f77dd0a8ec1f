import * as z from 'zod';
import { transactionTrace } from '#chain/transactions/trace.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { type Span, traceOf } from '#runtime/tracing/span.ts';
import { withClient } from '#sdk/node/node-client.ts';
import {
  type CommonFlags,
  notRunningError,
  parseHashArgument,
  resolveHome,
  withNode,
} from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { readNodeFile } from '../status/probe.ts';
import { formatTrace } from './format-trace.ts';

const spansSchema: z.ZodType<Span[]> = z.array(
  z.object({
    trace: z.string(),
    id: z.string(),
    parent: z.string(),
    actor: z.string(),
    name: z.string(),
    start_us: z.number(),
    end_us: z.number(),
    error: z.string(),
    about: z.record(z.string(), z.union([z.string(), z.number()])),
  }),
);

export function traceCommand(): Command {
  return withNode(new Command('trace'))
    .description('Show how long a transaction spent in each actor, from arrival to commit')
    .argument('<hash>', 'transaction hash, 64 hex digits')
    .jsonOption()
    .notes(`
Tracing must be enabled in config.json: "telemetry": {"trace_sample": 1}. The node keeps a few minutes of traces.
`)
    .examples('potoroo trace 4f1c2a… --node 1', 'potoroo trace 4f1c2a… --home ./node --json')
    .action(async (text: string, flags: CommonFlags) => {
      const hash = parseHashArgument(text);
      const spans = await fetchSpans(hash, metricsUrl(resolveHome(flags)));
      if (flags.json) printJson({ hash, spans });
      else print(formatTrace(spans));
    });
}

/** @throws NODE_NOT_RUNNING, NODE_UNREACHABLE */
function metricsUrl(home: HomeLayout): string {
  const node = readNodeFile(home);
  if (node === null) throw notRunningError(home);
  if (node.metrics_url !== null) return node.metrics_url;
  throw new CodedError(
    'NODE_UNREACHABLE',
    'The metrics server, which also serves traces, is not running. Run `potoroo status` for the reason.',
  );
}

/** Fetches the spans of the transaction and of the blocks that included it. @throws TRACE_MISSING, TRACES_OFF */
function fetchSpans(hash: string, url: string): Promise<Span[]> {
  return withClient(url, async (client) => {
    const read = (trace: string): Promise<Span[]> => client.requestJson(`/traces/${trace}`, null, spansSchema);
    const own = await read(transactionTrace(hash));
    if (own.length === 0) {
      throw new CodedError(
        'TRACE_MISSING',
        `The node has no trace of ${hash}. The transaction is too old, was sent to another node, or was not sampled.`,
      );
    }
    const blocks = new Set(own.flatMap(({ about }) => (about.in === undefined ? [] : [traceOf(String(about.in))])));
    const others = await Promise.all([...blocks].map(read));
    return [...own, ...others.flat()].sort((a, b) => a.start_us - b.start_us);
  });
}
