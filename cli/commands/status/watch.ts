import { setTimeout as sleep } from 'node:timers/promises';
import * as z from 'zod';
import type { HomeLayout } from '../../../runtime/files/home-layout.ts';
import { healthSchema, type NodeProbe, probeNode, readNodeFile, syncSchema } from './probe.ts';
import { subscribeToEvents } from './subscribe.ts';

/** Polling interval when no subscription is available. */
const WATCH_MS = 2_000;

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
    for await (const event of subscribeToEvents(readNodeFile(layout)?.rpc_url ?? '', 'node')) {
      const told = nodeEventSchema.safeParse(event);
      view = told.success ? toldBy(view, told.data) : await probeNode(layout);
      yield view;
    }
    await sleep(WATCH_MS);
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
