import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import { readEventStream } from '../../../actors/pocket/api/client/event-stream.ts';
import type { HomeLayout } from '../../../runtime/files/home-layout.ts';
import { NodeClient } from '../../client/node-client.ts';
import { healthSchema, type NodeProbe, probeNode, readNodeFile, syncSchema } from './probe.ts';

/** Polling interval when no subscription is available. */
const WATCH_MS = 2_000;
/** A node sends an event every second. After this much silence it is polled instead. */
const SILENCE_MS = 5_000;

const nodeEventSchema = z.object({
  event: z.literal('node'),
  health: healthSchema,
  consensus: syncSchema.nullable(),
  memory_bytes: z.number(),
  actors: z.array(
    z.object({
      name: z.string(),
      restarts: z.int(),
      last_death: z.object({ time: z.string(), code: z.string() }).nullable(),
    }),
  ),
});
type NodeEvent = z.infer<typeof nodeEventSchema>;

/** Yields the state of the node forever: from its event stream if possible, else by polling. */
export async function* watch(layout: HomeLayout): AsyncGenerator<NodeProbe> {
  for (;;) {
    let view = await probeNode(layout);
    yield view;
    for await (const event of nodeEvents(readNodeFile(layout)?.rpc_url)) {
      const told = nodeEventSchema.safeParse(event);
      view = told.success ? toldBy(view, told.data) : await probeNode(layout);
      yield view;
    }
    await sleep(WATCH_MS);
  }
}

/** Ends when the node stops, goes silent or refuses the subscription, as older versions and nodes with restricted events do. */
async function* nodeEvents(url: string | null | undefined): AsyncGenerator<unknown> {
  if (!url) return;
  const client = new NodeClient(url);
  try {
    for await (const { data } of readEventStream(client, 'events=node', { silenceMs: SILENCE_MS })) {
      if (data !== undefined) yield data;
    }
  } catch {
    // The next probe reports the cause.
  } finally {
    client.close();
  }
}

function toldBy(view: NodeProbe, { health, consensus, memory_bytes, actors }: NodeEvent): NodeProbe {
  return {
    ...view,
    ...{ health, silence: '', sync: consensus?.sync ?? null, rssBytes: memory_bytes },
    actors: actors.map(({ name, restarts, last_death: death }) => ({
      ...{ name, restarts },
      lastDeath: death && { at_ms: Date.parse(death.time), code: death.code },
    })),
  };
}
