import { batch, signal } from '@preact/signals';
import { fetchApi } from './api.ts';
import type { ActorEvent, BlockSummary, LiveEvent, NodeEvent } from './api-types.ts';
import { refreshBlocks } from './blocks.ts';
import { type ApiError, Query } from './query.ts';
import { mergeSamples, type Sample, toSample } from './samples.ts';
import { type Outage, updateOutages } from './timeline.ts';

/** Minimum time between two refreshes of the blocks, and therefore of the views. */
const REFRESH_MS = 900;
const RECONNECT_MS = 800;
const TICK_MS = 500;
/** The node sends an event every second. A connection that is silent for this long is treated as lost. */
const SILENCE_MS = 15_000;

/** State of the subscription. When `disconnected`, `reason` says why the node refuses it; null: the node does not respond. */
export type Connection =
  | { readonly state: 'opening' | 'open' }
  | { readonly state: 'disconnected'; readonly sinceMs: number; readonly reason: string | null };

export const connection = signal<Connection>({ state: 'opening' });
/** Null until the node has named its network. */
export const networkId = signal<string | null>(null);
/** The latest `node` event. */
export const node = signal<NodeEvent | null>(null);
/** Samples of the last two minutes, oldest first. */
export const samples = signal<readonly Sample[]>([]);
/** By actor name. */
export const outages = signal<Readonly<Record<string, readonly Outage[]>>>({});
/** Recent blocks, newest first. */
export const blocks = signal<readonly BlockSummary[]>([]);
/** Incremented after each refresh of the blocks. Views reload their data when it changes. */
export const refreshCount = signal(0);
/** Current time by the node's clock, which also dates the blocks. */
export const nowMs = signal(Date.now());

/** How far the browser's clock is ahead of the node's. */
let clockOffsetMs = 0;
/** Height of the latest `block` event. */
let tip = 0;
let nextRefreshMs = 0;

const blockLoader = new Query(
  async () => {
    await new Promise((resolve) => setTimeout(resolve, nextRefreshMs - performance.now()));
    nextRefreshMs = performance.now() + REFRESH_MS;
    const fetchLatest = async (perPage: number) =>
      (await fetchApi<{ blocks: BlockSummary[] }>('v1/query/blocks', { per_page: perPage })).blocks;
    return refreshBlocks(blocks.value, tip, fetchLatest);
  },
  ({ value, error }) => {
    if (value === undefined || error !== undefined) return;
    batch(() => {
      blocks.value = value;
      refreshCount.value++;
    });
  },
);

const historyLoader = new Query(
  () => fetchApi<{ samples: Sample[] }>('v1/node/history'),
  ({ value }) => {
    samples.value = mergeSamples(samples.value, value?.samples ?? []);
  },
);

/** The page also needs the name when it gets no live events. */
const networkLoader = new Query(
  () => fetchApi<NodeEvent['health']>('v1/health'),
  ({ value }) => {
    networkId.value = value?.network_id ?? networkId.value;
  },
);

/** Follows the node for as long as the page is open. */
export function follow(): void {
  subscribe(0);
  void networkLoader.refresh();
  loadBlocks();
  setInterval(() => {
    nowMs.value = Date.now() - clockOffsetMs;
  }, TICK_MS);
  document.addEventListener('visibilitychange', loadBlocks);
}

/** A hidden tab loads nothing. */
function loadBlocks(): void {
  if (!document.hidden) void blockLoader.refresh();
}

/** @param refusals consecutive attempts that failed although the node responded */
function subscribe(refusals: number): void {
  const url = new URL('v1/subscribe?events=block,actor,node', document.baseURI);
  url.protocol = url.protocol.replace('http', 'ws');
  const socket = new WebSocket(url);
  const onLost = (): void => {
    clearTimeout(watchdog);
    socket.onclose = null;
    socket.close();
    void reconnect(connection.value.state === 'open' ? 0 : refusals);
  };
  let watchdog = setTimeout(onLost, SILENCE_MS);
  socket.onclose = onLost;
  socket.onopen = () => {
    connection.value = { state: 'open' };
    loadBlocks();
    void historyLoader.refresh();
  };
  socket.onmessage = ({ data }) => {
    clearTimeout(watchdog);
    watchdog = setTimeout(onLost, SILENCE_MS);
    onEvent(JSON.parse(data) as LiveEvent);
  };
}

const REFUSED = 'The node has reached rpc.max_subscribers, or a proxy does not forward WebSocket connections.';

async function reconnect(refusals: number): Promise<void> {
  const { value: before } = connection;
  const away =
    before.state === 'disconnected' ? before : ({ state: 'disconnected', sinceMs: nowMs.value, reason: null } as const);
  connection.value = away;
  // Browsers do not say why a WebSocket was refused. A request to a route with the same access rules does.
  const reason = await fetchApi('v1/node/actors').then(
    () => REFUSED,
    ({ isTransient: passes, message }: ApiError) => (passes ? null : message),
  );
  // After a single refusal, the node may simply have come back between the two attempts.
  connection.value = { ...away, reason: refusals > 0 ? reason : null };
  // Without live events, the page polls.
  if (reason !== null) loadBlocks();
  setTimeout(() => subscribe(reason === null ? 0 : refusals + 1), RECONNECT_MS);
}

function onEvent(event: LiveEvent): void {
  if (event.event === 'node') batch(() => onNodeEvent(event));
  if (event.event === 'actor') onActorEvent(event);
  if (event.event !== 'block') return;
  tip = event.height;
  loadBlocks();
}

function onNodeEvent(event: NodeEvent): void {
  clockOffsetMs = Date.now() - event.time_ms;
  // The list is empty when the supervisor did not respond in time.
  const actors = event.actors.length > 0 ? event.actors : (node.value?.actors ?? []);
  node.value = { ...event, actors };
  networkId.value = event.health.network_id ?? networkId.value;
  samples.value = mergeSamples(samples.value, [toSample(event)]);
  outages.value = Object.fromEntries(
    actors.map((actor) => [actor.name, updateOutages(outages.value[actor.name] ?? [], event.time_ms, actor)]),
  );
}

/** Shows a crash immediately. Its details follow with the next `node` event. */
function onActorEvent({ name, phase, restarts }: ActorEvent): void {
  if (node.value === null) return;
  const actors = node.value.actors.map((one) => (one.name === name ? { ...one, phase, restarts } : one));
  node.value = { ...node.value, actors };
}
