import * as z from 'zod';
import { openEnum } from './fields.ts';
import { defineRoute } from './route.ts';

/** Routes for the node's operator. They need `rpc.page` and `rpc.diagnostics`, and other web sites cannot read them. */

const figure = (what: string) => z.number().nullable().describe(what);

const death = z
  .object({
    time: z.string().describe('RFC 3339.'),
    code: z.string(),
    message: z.string(),
    report: z.string().nullable().describe('Name of its crash report.'),
  })
  .meta({ title: 'ActorDeath' });

/** An actor's statistics. Values are null while it is not running. */
export const actorStats = z
  .object({
    name: z.string(),
    group: z.string(),
    phase: z.string().describe('starting, readying, running, waiting, resting, down or ended.'),
    restarts: z.int(),
    uptime_s: figure('Time since the actor last started.'),
    recovery_ms: figure('Time from the last crash until the actor was ready again.'),
    last_death: death.nullable(),
    outages: z
      .array(
        z
          .object({
            time: z.string().describe('When the actor died, RFC 3339.'),
            code: z.string(),
            recovery_ms: figure('Time until it was ready again. Null while it is down.'),
          })
          .meta({ title: 'ActorOutage' }),
      )
      .optional()
      .describe('The last 20 times that it was down, oldest first. Absent before the first.'),
    mailbox: figure('Queued messages.'),
    delay_ms: figure('Maximum recent event loop delay.'),
    cpu: figure('CPU cores in use, averaged over the last ten seconds.'),
    memory_bytes: figure('Heap and external memory.'),
    heap_bytes: figure('V8 heap in use.'),
    live_heap_bytes: figure('V8 heap after its last full garbage collection. Steady growth is a leak.'),
    external_bytes: figure('ArrayBuffers and WebAssembly memories.'),
  })
  .meta({ title: 'ActorStats' });
export type ActorStats = z.infer<typeof actorStats>;

export const listNodeActors = defineRoute({
  operationId: 'listNodeActors',
  method: 'GET',
  path: '/v1/node/actors',
  summary: 'Get the status of each actor. Extension of V1.',
  response: z.object({ actors: z.array(actorStats) }).describe('Actors of the node, in start order. Extension of V1.'),
  errors: [403, 503],
});

const historySample = z.object({
  time_ms: z.int().describe("The node's clock, in ms since the epoch."),
  transactions_per_s: figure('As in the `node` event.'),
  block_interval_ms: figure('As in the `node` event.'),
  commit_ms: figure('As in the `node` event.'),
  mempool_transactions: figure('Transactions in the mempool.'),
  peers: figure('Connected peers.'),
  cpu: z.record(z.string(), z.number().nullable()).describe('CPU cores in use, by actor name.'),
});
export type HistorySample = z.infer<typeof historySample>;

export const getNodeHistory = defineRoute({
  operationId: 'getNodeHistory',
  method: 'GET',
  path: '/v1/node/history',
  summary: "Get the node's recent figures. Extension of V1.",
  response: z
    .object({ samples: z.array(historySample) })
    .describe(
      'One sample every two seconds for the last two minutes, oldest first. Unknown values are null. Mempool, peers and CPU usage are refreshed every ten seconds unless the history was read in the last two minutes. Extension of V1.',
    ),
  errors: [403, 503],
});

const crash = z
  .object({
    name: z.string(),
    actor: z.string(),
    time: z.string().describe('RFC 3339.'),
    code: z.string(),
    message: z.string(),
  })
  .meta({ title: 'CrashSummary' });

export const listCrashes = defineRoute({
  operationId: 'listCrashes',
  method: 'GET',
  path: '/v1/node/crashes',
  summary: 'List stored crash reports. Extension of V1.',
  response: z.object({ crashes: z.array(crash) }).describe('Crash reports, newest first. Extension of V1.'),
  errors: [403, 503],
});

export const getCrash = defineRoute({
  operationId: 'getCrash',
  method: 'GET',
  path: '/v1/node/crashes/:name',
  summary: 'Get a crash report, with secrets redacted. Extension of V1.',
  request: z.object({ name: z.string() }),
  response: z
    .looseObject({
      time: z.string(),
      actor: z.string(),
      reason: z.looseObject({ code: z.string(), message: z.string() }),
    })
    .describe('A crash report without secrets: see docs/reference/node.md. Extension of V1.'),
  errors: [403, 404, 503],
});

const address = z.string().regex(/^[0-9a-f]{40}$/);
const messageId = z.string().regex(/^[0-9a-f]{64}$/);

const treeBroadcast = z
  .object({
    id: messageId.describe('SHA-256 of the message'),
    author: address,
    height: z.int().describe("This node's height when the broadcast began"),
    size: z.int().describe('Bytes'),
    announced_ms: z.number().describe('When this node sent or received the announcement, since the epoch'),
    parent: address.nullable().describe('Null for the author'),
    children: z.array(address),
    neighbours: z.array(address),
    source: openEnum(['self', 'parent', 'neighbour', 'author'])
      .meta({ title: 'BroadcastSource' })
      .nullable()
      .describe('Who delivered the message: `neighbour` and `author` are repairs. Null until it arrives'),
    from: address.nullable().describe('The validator that delivered the first copy'),
    elapsed_ms: z.number().nullable().describe('Time from the announcement to the first copy'),
    copies_received: z.int(),
    copies_sent: z.int(),
    requests: z.int().describe('Repair requests that this node made'),
  })
  .meta({ title: 'TreeBroadcast' });
export type TreeBroadcast = z.infer<typeof treeBroadcast>;

const treeResponse = z
  .object({
    id: messageId,
    complete: z.boolean().describe('False if the node cannot reconstruct the plan, and lists only its own branch'),
    nodes: z.array(z.object({ address, parent: address.nullable() })).describe('The root first'),
  })
  .meta({ title: 'BroadcastTree' });

export const listTreeBroadcasts = defineRoute({
  operationId: 'listTreeBroadcasts',
  method: 'GET',
  path: '/v1/node/broadcasts',
  summary: "List this node's part in recent tree broadcasts. Extension of V1.",
  request: z.strictObject({
    id: z
      .string()
      .regex(/^[0-9a-f]{64}$/i)
      .optional()
      .describe('The message whose tree is returned. Default: the latest'),
  }),
  response: z.object({
    address: z.string().describe("This node's validator address"),
    mode: openEnum(['auto', 'always', 'off']).describe('The setting p2p.tree'),
    broadcasts: z.array(treeBroadcast).describe('The last 64 tree broadcasts, oldest first'),
    tree: treeResponse.nullable().describe('The planned tree of one message. Null if the message is not listed'),
  }),
  errors: [400, 403, 503],
});

export type TreeBroadcasts = z.infer<typeof listTreeBroadcasts.response>;

/** True if the message came by a repair request instead of down the tree. */
export function isRepair({ source }: Pick<TreeBroadcast, 'source'>): boolean {
  return source === 'neighbour' || source === 'author';
}
