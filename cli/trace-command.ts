import { Command } from 'commander';
import * as z from 'zod';
import { transactionTrace } from '../actors/pocket/chain/transactions/trace.ts';
import type { HomeLayout } from '../config/home.ts';
import { CodedError } from '../runtime/errors.ts';
import { type Span, traceOf } from '../runtime/tracing/span.ts';
import { NodeClient } from './node-client.ts';
import { hashIn, homeOf, notRunning, type PlaceFlags, withNode } from './places.ts';
import { readNodeFile } from './status/look.ts';
import { print, printJson } from './terminal.ts';
import { wayLines } from './trace/way.ts';

interface Flags extends PlaceFlags {
  json: boolean;
}

const spansSchema: z.ZodType<Span[]> = z.array(
  z.object({
    ...{ trace: z.string(), id: z.string(), parent: z.string(), actor: z.string(), name: z.string() },
    ...{ start_us: z.number(), end_us: z.number(), error: z.string() },
    about: z.record(z.string(), z.union([z.string(), z.number()])),
  }),
);

export function traceCommand(): Command {
  return withNode(new Command('trace'))
    .description('The way of a transaction through the actors of a node, from its arrival to its commit, with times')
    .argument('<hash>', 'hash of the transaction, 64 hex digits')
    .option('--json', 'answer in JSON', false)
    .addHelpText(
      'after',
      `
The node has to record traces: "telemetry": {"trace_sample": 1} in its config.json. It remembers some minutes.

Examples:
  $ potoroo trace 4f1c2a… --node 1
  $ potoroo trace 4f1c2a… --home ./node --json
`,
    )
    .action(async (text: string, flags: Flags) => {
      const hash = hashIn(text);
      const spans = await wayOf(hash, metricsUrl(homeOf(flags)));
      if (flags.json) printJson({ hash, spans });
      else print(wayLines(spans));
    });
}

/** @throws NODE_NOT_RUNNING, NODE_UNREACHABLE */
function metricsUrl(home: HomeLayout): string {
  const node = readNodeFile(home);
  if (node === null) throw notRunning(home);
  if (node.metrics_url !== null) return node.metrics_url;
  throw new CodedError(
    'NODE_UNREACHABLE',
    'the node serves no metrics, and with them no traces: `potoroo status` says why',
  );
}

/** What the transaction's own trace has, and those of the blocks that held it. @throws TRACE_MISSING, the node's TRACES_OFF */
async function wayOf(hash: string, url: string): Promise<Span[]> {
  const client = new NodeClient(url);
  try {
    const read = (trace: string): Promise<Span[]> => client.ask(`/traces/${trace}`, null, spansSchema);
    const own = await read(transactionTrace(hash));
    if (own.length === 0) {
      throw new CodedError(
        'TRACE_MISSING',
        `the node has recorded nothing of ${hash}: it came long ago, to another node, or is not sampled`,
      );
    }
    const blocks = new Set(own.flatMap(({ about }) => (about.in === undefined ? [] : [traceOf(String(about.in))])));
    const others = await Promise.all([...blocks].map(read));
    return [...own, ...others.flat()].sort((a, b) => a.start_us - b.start_us);
  } finally {
    client.close();
  }
}
