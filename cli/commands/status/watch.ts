import { setTimeout as sleep } from 'node:timers/promises';
import { readEventStream } from '#api/client/event-stream.ts';
import { liveEvent, type NodeEvent } from '#api/routes/events.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { type NodeProbe, probeNode, readNodeFile } from './probe.ts';

/** Polling interval when no subscription is available. */
const WATCH_MS = 2_000;
/** A node sends an event every second. After this much silence it is polled instead. */
const SILENCE_MS = 5_000;

/** Yields the state of the node forever: from its event stream if possible, else by polling. */
export async function* watch(layout: HomeLayout): AsyncGenerator<NodeProbe> {
  for (;;) {
    let view = await probeNode(layout);
    yield view;
    for await (const event of nodeEvents(readNodeFile(layout)?.rpc_url)) {
      const parsed = liveEvent.safeParse(event).data;
      view = parsed?.event === 'node' ? applyEvent(view, parsed) : await probeNode(layout);
      yield view;
    }
    await sleep(WATCH_MS);
  }
}

/** Ends when the node stops, goes silent or refuses to subscribe, as a restricted node does. */
async function* nodeEvents(url: string | null | undefined): AsyncGenerator<unknown> {
  if (!url) return;
  using client = new NodeClient(url, { retries: 0 });
  try {
    for await (const { data } of readEventStream(client, 'events=node', { silenceMs: SILENCE_MS })) {
      if (data !== undefined) yield data;
    }
  } catch {
    // The next probe reports the cause.
  }
}

function applyEvent(view: NodeProbe, { health, consensus, memory_bytes, actors }: NodeEvent): NodeProbe {
  return {
    ...view,
    health,
    silence: '',
    sync: consensus?.sync ?? null,
    rssBytes: memory_bytes,
    actors: actors.map(({ name, restarts, last_death: death }) => ({
      name,
      restarts,
      lastDeath: death && { at_ms: Date.parse(death.time), code: death.code },
    })),
  };
}
