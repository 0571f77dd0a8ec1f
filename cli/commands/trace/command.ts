import * as z from 'zod';
import { getHealth } from '#api/routes/node.ts';
import { heightTraceId } from '#chain/blocks/trace.ts';
import { transactionTrace } from '#chain/transactions/trace.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { CodedError, orNull } from '#runtime/errors.ts';
import { type Span, traceOf } from '#runtime/tracing/span.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import { type CommonFlags, notRunningError, resolveHome, resolveNodeUrl, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { parseHex32 } from '../../terminal/arguments.ts';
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
    .description('Show how long a transaction or a block spent in each actor')
    .argument('<hash-or-height>', 'transaction hash of 64 hex digits, or block height')
    .jsonOption()
    .notes(`
Turn tracing on first, with \`potoroo debug tracing on\`. The node keeps a few minutes of traces.
Each step has its start (at ms), its duration (took ms), and its time in the actor's queue (waited ms).
Only the node that received a transaction from its client has the steps of the submission.
`)
    .examples('potoroo trace 4f1c2a… --node 1', 'potoroo trace 1250', 'potoroo trace 4f1c2a… --home ./node --json')
    .action(async (text: string, flags: CommonFlags) => {
      const traced: { height: number } | { hash: string } = /^\d{1,15}$/.test(text)
        ? { height: Number(text) }
        : { hash: parseHex32(text, 'expected a transaction hash of 64 hex digits, or a block height') };
      const home = resolveHome(flags);
      const spans = await withClient(metricsUrl(home), (client) =>
        'hash' in traced ? fetchTransaction(client, traced.hash) : fetchHeight(client, home, traced.height),
      );
      if (flags.json) printJson({ ...traced, spans });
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
async function fetchTransaction(client: NodeClient, hash: string): Promise<Span[]> {
  const own = await fetchSpans(client, transactionTrace(hash));
  if (own.length === 0) {
    throw new CodedError(
      'TRACE_MISSING',
      `The node has no trace of ${hash}. The transaction is too old, was sent to another node, or was not sampled.`,
    );
  }
  const blocks = new Set(own.flatMap(({ about }) => (about.in === undefined ? [] : [traceOf(String(about.in))])));
  // The block may not have been sampled.
  const others = await Promise.all([...blocks].map((trace) => orNull(fetchSpans(client, trace), 'TRACES_OFF')));
  return [...own, ...others.flatMap((spans) => spans ?? [])].sort((a, b) => a.start_us - b.start_us);
}

/** @throws TRACE_MISSING, TRACES_OFF */
async function fetchHeight(client: NodeClient, { home }: HomeLayout, height: number): Promise<Span[]> {
  const health = await withClient(resolveNodeUrl({ home }), (api) => api.call(getHealth));
  const spans = await fetchSpans(client, heightTraceId(health.network_id, BigInt(height)));
  if (spans.length > 0) return spans;
  throw new CodedError(
    'TRACE_MISSING',
    height > health.height
      ? `The node has no trace of height ${height}. It is at height ${health.height}.`
      : `The node has no trace of height ${height}. The block is too old, came before tracing was turned on, or was not sampled. A new trace takes a second to arrive.`,
  );
}

function fetchSpans(client: NodeClient, trace: string): Promise<Span[]> {
  return client.requestJson(`/traces/${trace}`, null, spansSchema);
}
