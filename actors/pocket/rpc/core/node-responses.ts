import * as z from 'zod';

const figure = (what: string) => z.number().nullable().describe(what);

const death = z.strictObject({
  time: z.string().describe('RFC 3339.'),
  code: z.string(),
  message: z.string(),
  report: z.string().nullable().describe('Name of its crash report.'),
});

/** An actor's statistics. Values are null while it is not running. */
export const actorStats = z.strictObject({
  name: z.string(),
  group: z.string(),
  phase: z.string().describe('starting, readying, running, waiting, resting, down or ended.'),
  restarts: z.int(),
  uptime_s: figure('Time since the actor last started.'),
  recovery_ms: figure('Time from the last crash until the actor was ready again.'),
  last_death: death.nullable(),
  mailbox: figure('Queued messages.'),
  delay_ms: figure('Maximum recent event loop delay.'),
  cpu: figure('CPU cores in use, averaged over the last ten seconds.'),
  memory_bytes: figure('Heap and external memory.'),
  heap_bytes: figure('V8 heap in use.'),
  external_bytes: figure('ArrayBuffers and WebAssembly memories.'),
});
export const nodeActorsResponse = z
  .strictObject({ actors: z.array(actorStats) })
  .describe('Actors of the node, in start order. Extension of V1.');

const historySample = z.strictObject({
  time_ms: z.int().describe("The node's clock, in ms since the epoch."),
  transactions_per_s: figure('As in the `node` event.'),
  block_interval_ms: figure('As in the `node` event.'),
  commit_ms: figure('As in the `node` event.'),
  mempool_transactions: figure('Transactions in the mempool.'),
  peers: figure('Connected peers.'),
  cpu: z.record(z.string(), z.number().nullable()).describe('CPU cores in use, by actor name.'),
});
export const historyResponse = z
  .strictObject({ samples: z.array(historySample) })
  .describe(
    'One sample every two seconds for the last two minutes, oldest first. Unknown values are null. Mempool, peers and CPU usage are refreshed every ten seconds unless the history was read in the last two minutes. Extension of V1.',
  );

const crash = z.strictObject({
  name: z.string(),
  actor: z.string(),
  time: z.string().describe('RFC 3339.'),
  code: z.string(),
  message: z.string(),
});
export const crashesResponse = z
  .strictObject({ crashes: z.array(crash) })
  .describe('Crash reports, newest first. Extension of V1.');

export const crashResponse = z
  .looseObject({
    time: z.string(),
    actor: z.string(),
    reason: z.looseObject({ code: z.string(), message: z.string() }),
  })
  .describe('A crash report without secrets: see docs/operate/supervision.md. Extension of V1.');

export type ActorStats = z.infer<typeof actorStats>;
export type HistorySample = z.infer<typeof historySample>;
export type CrashesResponse = z.infer<typeof crashesResponse>;
